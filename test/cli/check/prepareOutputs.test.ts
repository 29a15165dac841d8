import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { prepareOutputs } from '../../../src/cli/check/prepareOutputs.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'

const disk = nodeIo()

for (const [invalid, valid] of [
  ['cause', 'junit'],
  ['junit', 'html'],
  ['html', 'junit'],
] as const)
  test(`an unwritable --${invalid} is a problem, and the old --${valid} report is removed`, (t) =>
    withTemporaryDirectory(async (root) => {
      const file = join(root, 'missing/out')
      const old = join(root, 'old')
      writeFileSync(old, '<?xml')
      t.like(await prepareOutputs(disk, [], { [invalid]: file, [valid]: old }), { file })
      t.deepEqual(readdirSync(root), [])
    }))

test('a check that cannot start leaves no old report', async (t) => {
  const { io, files } = memoryIo({ 'suite/notes.txt': '', old: '<?xml' })
  t.is(await main(['check', 'suite', '--junit', 'old'], io), 2)
  t.false(files.has('old'))
})

test('a file that a trace in a directory links to is not removed', async (t) => {
  const realPath = (path: string) => Promise.resolve(path === 'suite/a.ndjson' ? 'out' : path)
  const { io, files, stderr } = memoryIo({ 'suite/a.ndjson': '', out: '' }, { realPath })
  t.is(await main(['check', 'suite', '--junit', 'out'], io), 2)
  t.regex(stderr(), /an input and --junit name the same file/)
  t.true(files.has('out'))
})
