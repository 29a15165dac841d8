/** Tests `fuzz` on etcd-io/raft with log writes that stay pending across elections. Requires Go. */
import { join } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import { createClient } from '../../../src/fuzz/Client.ts'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import { runGallery } from '../../../src/fuzz/gallery/GalleryRun.ts'
import { MAX_LINE_LENGTH } from '../../../src/trace/Read.ts'
import type { FuzzOutput } from '../../../test/cli/fuzz/fuzzOn.ts'
import {
  compileGo,
  runJson,
  withRecorder,
} from '../../../test/integrations/recorders/suites/Tools.ts'
import { commandLine, SOURCES, TIMEOUT_SECONDS } from '../runner/Tools.ts'

/** The gallery tests, which are also the names of the bugs that the adapter can inject. */
const BUGS = ['NewTermReleasesAcknowledgment', 'AcknowledgmentGetsNewTerm']

const directory = await withRecorder(join(SOURCES, 'etcd'), 'etcd-pending', '--recorder=etcd')
const program = await compileGo(directory, 'program', 'pending')

const galleryVerdicts = async (bug: string): Promise<readonly string[]> => {
  const adapter = commandLine([program, `-bug=${bug}`])
  const client = createClient(() => spawnAdapter(adapter, MAX_LINE_LENGTH), {
    initTimeout: TIMEOUT_SECONDS,
    responseTimeout: TIMEOUT_SECONDS,
  })
  const tests = gallery.filter(({ name }) => BUGS.includes(name))
  const results = await runGallery(client, tests, false).finally(client.close)
  return E.isLeft(results) ? [results.left.message] : results.right.bugs.map((it) => it.verdict)
}

test('the gallery finds an acknowledgment that a new term releases or relabels', async (t) => {
  t.deepEqual(await galleryVerdicts(''), ['not affected', 'not affected'])
  for (const [k, bug] of BUGS.entries()) t.is((await galleryVerdicts(bug))[k], 'affected', bug)
})

test('late acknowledgments and partial syncs pass without accepted names', async (t) => {
  const seconds = String(TIMEOUT_SECONDS)
  const flags = [
    '--only',
    'search',
    '--runs',
    '8',
    '--init-timeout',
    seconds,
    '--response-timeout',
    seconds,
  ]
  const output = (await runJson([
    'fuzz',
    '--adapter',
    commandLine([program]),
    ...flags,
  ])) as FuzzOutput
  t.is(output.verdict, 'passed')
  for (const name of ['acknowledged-late', 'write-partly-completed'])
    t.true(JSON.stringify(output).includes(`"${name}"`), name)
})
