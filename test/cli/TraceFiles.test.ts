import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { expandDirectories } from '../../src/cli/TraceFiles.ts'
import { memoryIo } from './memoryIo.ts'

test('a directory stands for each trace under it exactly once', (t) =>
  withTemporaryDirectory(async (root) => {
    const traces = ['suite/a/b/s1.ndjson', 'suite/run2/s1.ndjson', 'suite/run10/s1.ndjson']
    const stray = ['suite/notes.txt', 'suite/run2/._s1.ndjson', 'outside.ndjson']
    for (const file of [...traces, ...stray, 'other/s1.ndjson']) {
      mkdirSync(dirname(join(root, file)), { recursive: true })
      writeFileSync(join(root, file), '')
    }
    mkdirSync(join(root, 'suite/run2/leaders/1-s1'), { recursive: true })
    const links = {
      'suite/latest': 'suite/run10',
      'suite/up': '.',
      'suite/dangling': 'missing',
      'suite/linked': 'other',
      'other/back': 'suite',
    }
    for (const [link, target] of Object.entries(links))
      symlinkSync(join(root, target), join(root, link), 'junction')
    t.deepEqual(
      await expandDirectories(nodeIo(), [`${root}/suite/`]),
      E.right([...traces, 'suite/linked/s1.ndjson'].map((file) => `${root}/${file}`)),
    )
  }))

test('a directory without traces is a problem', async (t) => {
  const { io } = memoryIo({ 'suite/run1/notes.txt': '' })
  t.like(await expandDirectories(io, ['suite']), { left: { file: 'suite' } })
})

test('a subdirectory that cannot be read is a problem', async (t) => {
  const { io } = memoryIo({ 'suite/1/s1.ndjson': '', 'suite/2/s1.ndjson': '' })
  const denied = E.left({ file: 'suite/2', message: 'permission denied' })
  const listDirectory = (path: string) =>
    path === 'suite/2' ? Promise.resolve(denied) : io.listDirectory(path)
  t.deepEqual(await expandDirectories({ ...io, listDirectory }, ['suite']), denied)
})
