/** Runs the example of a differential test, as it is and with mistakes. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import process from 'node:process'
import test from 'ava'
import { transformSync } from 'esbuild'
import { replaceOnce } from '../oracles/Variant.ts'

const example = readFileSync('examples/differential.ts', 'utf8')

const run = (source: string) => {
  const input = transformSync(source, { loader: 'ts' }).code
  return spawnSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8' })
}

test('the differential test passes a correct follower', (t) => {
  t.like(run(example), { status: 0, stderr: '' })
})

for (const [bug, passage, replacement] of [
  ['accepts a stale leader', 'm.term < currentTerm || ', ''],
  ['ignores prevLogTerm', '?.term === m.prevLogTerm', ' !== undefined'],
  ['keeps a conflicting entry', '?.term === term', ' !== undefined'],
  ['keeps the entries after a conflict', '...m.entries]', '...m.entries, ...log.slice(lastNew)]'],
  ['checks only the first entry', 'm.entries.every', 'm.entries.slice(0, 1).every'],
  ['truncates its log after a delayed request', 'hasAll ? log : ', ''],
  [
    'commits unchecked entries',
    'leaderCommit, lastNew',
    'leaderCommit, hasAll ? log.length : lastNew',
  ],
  ['lowers its commitIndex', 'Math.max(commitIndex', 'Math.max(0'],
] as const)
  test(`the differential test fails a follower that ${bug}`, (t) => {
    t.regex(run(replaceOnce(example, passage, replacement)).stderr, /to be strictly deep-equal/)
  })

test('the differential test fails if the core ignores every command', (t) => {
  const ignored = replaceOnce(example, "'ClientRequest', value", "'ClientRequest', value: 1")
  const withNoOps = replaceOnce(ignored, 'Voters: ids', "Voters: ids, options: ['LeaderNoOp']")
  for (const text of [ignored, withNoOps]) t.regex(run(text).stderr, /nothing was replicated to s1/)
})
