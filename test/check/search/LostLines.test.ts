/** Tests traces that lost lines in a crash. The recovered state constrains the lost steps. */
import test from 'ava'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { isFullRun, sweepSize } from '../../Sweep.ts'
import { ELECTED } from '../principles/TraceLines.ts'
import { createTraceChecker } from '../TestTraces.ts'
import { membershipRun, runWithLostLines } from '../PartialRuns.ts'

test('a trace that lost the last lines before each crash does not deviate', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const seen = { conforms: 0, inconclusive: 0, deviates: 0, needed: 0 }
  for (let seed = 0; seed < sweepSize(48, 3); seed++) {
    const trace = runWithLostLines(membershipRun(seed, seed % 2 === 0 ? 'ordered' : undefined))
    const { conformance } = check(trace)
    t.not(conformance, 'deviates', `seed ${String(seed)}`)
    seen[conformance]++
    const { logMayLoseTail, ...strictHeader } = trace.header
    if (logMayLoseTail && check({ ...trace, header: strictHeader }).conformance === 'deviates')
      seen.needed++
  }
  if (isFullRun) t.true(seen.needed > 0 && seen.conforms > seen.inconclusive, JSON.stringify(seen))
})

const header: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  logMayLoseTail: true,
}
const campaigns: TraceLine = { server: 's1', action: 'Timeout', state: { currentTerm: 1 } }
const restarts = (state: ObservedState): TraceLine => ({
  server: 's1',
  action: 'Restart',
  state,
})
const disk = { currentTerm: 1, votedFor: 's1', lastLogIndex: 0, lastLogTerm: 0 } as const

test('logMayLoseTail allows a restart to recover the term and vote of an unlogged election', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const verdictOn = (of: TraceHeader) =>
    check({ header: of, lines: [campaigns, restarts({ ...disk, currentTerm: 2 })] }).conformance
  t.is(verdictOn(header), 'conforms')
  t.is(verdictOn({ ...header, logMayLoseTail: false }), 'deviates')
})

test('a restart that forgets a vote deviates even if lines may have been lost', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const lines = [campaigns, restarts({ ...disk, votedFor: null })]
  t.like(check({ header, lines }), { checked: { divergence: { line: 3 } } })
})

test('a Restart line that omits persistent state is inconclusive if lines may have been lost', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  t.like(check({ header, lines: [campaigns, restarts({ currentTerm: 1 })] }), {
    conformance: 'inconclusive',
    checked: {
      stop: {
        server: 's1',
        line: 3,
        reason:
          'this Restart line omits votedFor, so the steps lost in the crash cannot be reconstructed',
      },
    },
  })
})

test('a Restart line waits for the logs of other servers only if steps were lost before it', async (t) => {
  const checker = createChecker(createSpecCache(await raftSpecification())(header), header)
  checker.advance({ line: campaigns, number: 2 })
  t.is(checker.readiness(restarts(disk)), 'Ready')
  t.is(checker.readiness(restarts({ ...disk, currentTerm: 2 })), 'Open')
})

test("a leader's wrong restart in a later term deviates, although it could have lost any number of entries", async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const lines = [...ELECTED, restarts({ ...disk, currentTerm: 2, votedFor: 's3' })]
  t.like(check({ header, lines }), { checked: { divergence: { line: 5 } } })
})
