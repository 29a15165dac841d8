/** Tests leaders that never log commitIndex, although their requests carry it as leaderCommit. */
import test from 'ava'
import { FORMAT, type TraceHeader, type TraceLine, VERSION } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { firstSeed } from '../../firstSeed.ts'
import { sweepSize } from '../../Sweep.ts'
import { createTraceChecker, validTrace } from '../TestTraces.ts'

/**
 * Returns the line with at most one action and without sends, arguments, commitIndex or
 * lastApplied.
 */
const withoutCommit = ({ sent: _, args: __, actions, state, ...line }: TraceLine): TraceLine => {
  const { commitIndex: ___, lastApplied: ____, ...others } = state ?? {}
  const named = (actions ?? []).filter((name) => name !== 'LeaderContactLapsed')
  const action = named.find((name) => name.startsWith('Handle')) ?? named[0]
  return { ...line, ...(action !== undefined && { action }), state: others }
}

const carriesCommit = ({ message }: TraceLine): boolean =>
  message !== undefined && 'leaderCommit' in message && (message.leaderCommit ?? 0) > 0

test('simulated runs conform when sends and commitIndex are not logged', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  let carried = 0
  for (let seed = 1; seed <= sweepSize(10, 2); seed++) {
    const trace = validTrace(seed)
    const lines = trace.lines.map(withoutCommit)
    carried += lines.filter(carriesCommit).length
    t.deepEqual(check({ ...trace, lines }), { conformance: 'conforms' }, `seed ${seed}`)
  }
  t.true(carried > 0)
})

test('a leaderCommit that the leader cannot have reached deviates even if commitIndex is not logged', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const trace = validTrace(firstSeed((seed) => validTrace(seed).lines.some(carriesCommit)))
  const at = trace.lines.findIndex(carriesCommit)
  const lines = trace.lines.map(withoutCommit).map((line, k) => {
    const { message } = line
    return k === at && message !== undefined && 'leaderCommit' in message
      ? { ...line, message: { ...message, leaderCommit: (message.leaderCommit ?? 0) + 1 } }
      : line
  })
  t.like(check({ ...trace, lines }), { checked: { divergence: { event: at + 1 } } })
})

test('an unlisted commit is considered even if a possible snapshot already implies it', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const request = { type: 'AppendEntriesRequest', dest: 's2', leaderCommit: 1 } as const
  const log = [{ term: 1, value: 'x' }]
  const leader = { currentTerm: 1, votedFor: 's1', commitIndex: 0, lastApplied: 0, log }
  const progress = { nextIndex: { s2: 2 }, matchIndex: { s2: 1 }, snapshotOffset: { s2: 0 } }
  const header: TraceHeader = {
    format: FORMAT,
    version: VERSION,
    servers: ['s1', 's2'],
    options: ['Compaction'],
    initial: {
      s1: { ...leader, ...progress, role: 'Leader' },
      s2: { ...leader, role: 'Follower' },
    },
  }
  const lines: readonly TraceLine[] = [
    { server: 's1' },
    { server: 's1', actions: ['AppendEntries'], sent: [request] },
    { server: 's1', action: 'Restart', state: { lastApplied: 0 } },
  ]
  t.deepEqual(check({ header, lines }), { conformance: 'conforms' })
})
