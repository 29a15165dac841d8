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
      writeFileSync(old, '<testsuites/>')
      t.like(await prepareOutputs(disk, [], { [invalid]: file, [valid]: old }), { file })
      t.deepEqual(readdirSync(root), [])
    }))

test('a check that cannot start leaves no old report', async (t) => {
  const { io, files } = memoryIo({ 'suite/notes.txt': '', old: '<testsuites/>' })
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

for (const [option, text] of [
  ['--junit', '<?xml version="1.0"?>\n<project/>'],
  ['--html', '<!doctype html>\n<html><title>Home</title></html>'],
] as const)
  test(`${option} keeps a file in its own language that is not a report`, async (t) => {
    const { io, files, stderr } = memoryIo({ mine: text })
    t.is(await main(['check', 'run.ndjson', option, 'mine'], io), 2)
    t.regex(stderr(), /mine: the file exists and is not a report/)
    t.is(files.get('mine'), text)
  })

for (const [args, code, remaining] of [
  ['run --require Typo --junit old --html mine', 2, ['mine']],
  ['run --typo --junit=old', 2, ['mine']],
  ['run --junit old --html', 2, ['mine']],
  ['old --typo --junit old', 2, ['mine', 'old']],
  ['run --junit old --help', 0, ['mine', 'old']],
] as const)
  test(`check ${args} keeps ${remaining.join(' and ')}`, async (t) => {
    const { io, files } = memoryIo({ mine: 'notes', old: '<testsuites/>' })
    t.is(await main(['check', ...args.split(' ')], io), code)
    t.deepEqual([...files.keys()], [...remaining])
  })

test('the extension of a trace protects an empty file, but not an old report', async (t) => {
  const { io, files } = memoryIo({ 'old.json': '<testsuites/>', 's1.json': '' })
  t.like(await prepareOutputs(io, [], { junit: 'old.json', html: 's1.json' }), { file: 's1.json' })
  t.deepEqual([...files.keys()], ['s1.json'])
})
