import test from 'ava'
import { shortfalls } from '../../scripts/Coverage.ts'

/** Returns the summary of a file with 100 branches, of which `covered` were taken. */
const withBranches = (covered: number) => ({
  lines: { total: 10, covered: 10 },
  functions: { total: 10, covered: 10 },
  branches: { total: 100, covered },
})

test('the core must be fully covered', (t) => {
  t.deepEqual(shortfalls({ 'src/raft/Log.ts': withBranches(100) }, ['raft']), [])
  t.deepEqual(shortfalls({ 'src/raft/Log.ts': withBranches(99) }, ['raft']), [
    'src/raft: 99 of 100 branches covered, expected 100%',
  ])
})

test('every other directory needs 90% over all of its files', (t) => {
  const summary = {
    'src/sim/A.ts': withBranches(80),
    'src/sim/scenario/B.ts': withBranches(100),
    'src/cli/C.ts': withBranches(89),
  }
  t.deepEqual(shortfalls(summary, ['sim', 'cli']), [
    'src/cli: 89 of 100 branches covered, expected 90%',
  ])
})

test('a directory without coverage data fails', (t) => {
  t.is(shortfalls({}, ['sim']).length, 3)
})
