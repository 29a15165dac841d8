/** A logger that crashes with its server loses lines; what was on disk then shows whether they fit. */
import test from 'ava'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { raftMachines } from '../../../src/check/RaftMachine.ts'
import { checking } from '../corrupted.ts'
import { changingRun, losingRun } from '../partsOfRuns.ts'

test('a trace that has lost the tails of its logs does not diverge', async (t) => {
  const check = checking(await raftSpecification())
  const seen = { conforms: 0, undecided: 0, needed: 0 }
  for (let seed = 0; seed < 48; seed++) {
    const trace = losingRun(changingRun(seed, seed % 2 === 0 ? 'ordered' : undefined))
    const { verdict } = check(trace)
    if (verdict === 'diverges') return t.fail(`seed ${String(seed)}`)
    seen[verdict]++
    const { logMayLoseTail, ...whole } = trace.header
    if (logMayLoseTail && check({ ...trace, header: whole }).verdict === 'diverges') seen.needed++
  }
  t.true(seen.needed > 0 && seen.conforms > seen.undecided, JSON.stringify(seen))
})

const header: TraceHeader = {
  ...{ format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], logMayLoseTail: true },
}
const stands: TraceLine = { server: 's1', action: 'Timeout', state: { currentTerm: 1 } }
const restarts = (state: ObservedState): TraceLine => ({
  ...{ server: 's1', action: 'Restart', state },
})
const disk = { currentTerm: 1, votedFor: 's1', lastLogIndex: 0, lastLogTerm: 0 } as const

test('an election that nobody logged shows in the term and the vote on disk', async (t) => {
  const check = checking(await raftSpecification())
  const verdictOn = (of: TraceHeader) =>
    check({ header: of, lines: [stands, restarts({ ...disk, currentTerm: 2 })] }).verdict
  t.is(verdictOn(header), 'conforms')
  t.is(verdictOn({ ...header, logMayLoseTail: false }), 'diverges')
})

test('a vote that a restart forgot was forgotten, whatever was lost', async (t) => {
  const check = checking(await raftSpecification())
  const lines = [stands, restarts({ ...disk, votedFor: null })]
  t.like(check({ header, lines }), { verdict: 'diverges', divergence: { line: 3 } })
})

test('a restart that does not tell what was on disk leaves open what was lost', async (t) => {
  const check = checking(await raftSpecification())
  t.like(check({ header, lines: [stands, restarts({ currentTerm: 1 })] }), {
    ...{ verdict: 'undecided', server: 's1', line: 3 },
    limit: 'what a Restart line without votedFor tells of steps lost before it',
  })
})

test('a restart waits for the logs of others only if steps were lost before it', async (t) => {
  const checker = createChecker(raftMachines(await raftSpecification())(header), header)
  checker.line(stands, 2)
  t.is(checker.readiness(restarts(disk)), 'Ready')
  t.is(checker.readiness(restarts({ ...disk, currentTerm: 2 })), 'Open')
})
