/** Tests leaders that never log commitIndex, although their requests carry it as leaderCommit. */
import test from 'ava'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { createTraceChecker, validTrace } from '../testTraces.ts'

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
  for (let seed = 1; seed <= 10; seed++) {
    const trace = validTrace(seed)
    const lines = trace.lines.map(withoutCommit)
    carried += lines.filter(carriesCommit).length
    t.deepEqual(check({ ...trace, lines }), { conformance: 'conforms' }, `seed ${seed}`)
  }
  t.true(carried > 0)
})

test('a leaderCommit that the leader cannot have reached deviates even if commitIndex is not logged', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const trace = validTrace(1)
  const at = trace.lines.findIndex(carriesCommit)
  const lines = trace.lines.map(withoutCommit).map((line, k) => {
    const { message } = line
    return k === at && message !== undefined && 'leaderCommit' in message
      ? { ...line, message: { ...message, leaderCommit: (message.leaderCommit ?? 0) + 1 } }
      : line
  })
  t.like(check({ ...trace, lines }), { checked: { divergence: { event: at + 1 } } })
})
