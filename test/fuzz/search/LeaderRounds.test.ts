/** Tests that leader rounds give their inputs at the moments at which bugs show. */
import test from 'ava'
import { createChooser, type FaultMix } from '../../../src/fuzz/search/Choices.ts'
import { leaderRounds } from '../../../src/fuzz/search/LeaderRounds.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { coreAdapter, type CoreAdapterOptions } from '../coreAdapter.ts'
import { runOn, scriptOf } from '../Runs.ts'

/** Between exchanges, the current leader gets only commands. */
const MIX: FaultMix = {
  load: 0,
  loss: 0,
  reordering: 0.9,
  duplication: 0,
  shortening: 0,
  impatience: 1,
  partition: 0,
  asymmetry: 0,
  isolation: 0,
  crash: 0,
  batchSize: 1,
  weights: { timeout: 0, restart: 0, command: 1, snapshot: 0, change: 0, read: 0 },
}

const MAX_SEEDS = 10

/** Returns true if a run has a wanted line. `before` is the previous line of the same server. */
const reaches = async (
  options: readonly OptionName[],
  config: Partial<CoreAdapterOptions>,
  isWanted: (line: TraceLine, before?: TraceLine) => boolean,
  mix = MIX,
): Promise<boolean> => {
  for (let seed = 0; seed < MAX_SEEDS; seed++) {
    const plan = scriptOf(options, (view) =>
      leaderRounds(createChooser(view, seed, mix, new Map())),
    )
    const { lines } = await runOn(coreAdapter({ grain: 'step', ...config }), plan)
    const latest = new Map<string, TraceLine>()
    for (const line of lines) {
      if (isWanted(line, latest.get(line.server))) return true
      latest.set(line.server, line)
    }
  }
  return false
}

test('reads interrupt a leader’s exchanges, and are served', async (t) => {
  const isWanted = ({ state = {} }: TraceLine, before?: TraceLine) =>
    (before?.state?.readIndex ?? 0) > 0 && state.readIndex === 0 && (state.readRound ?? 0) > 1
  t.true(await reaches(['ReadIndex'], {}, isWanted))
})

test('a transfer interrupts an exchange', async (t) => {
  t.true(await reaches(['LeadershipTransfer'], {}, ({ action }) => action === 'TransferLeadership'))
})

test('a follower handles a message before it has applied its committed entries', async (t) => {
  const isWanted = ({ message }: TraceLine, before?: TraceLine) => {
    const { commitIndex = 0, lastApplied = 0 } = before?.state ?? {}
    return message !== undefined && lastApplied < commitIndex
  }
  const options = ['SingleServerChanges', 'ConfigurationAppliedLate'] as const
  t.true(await reaches(options, { waitsFor: ['ApplyEntry'] }, isWanted))
})

test('with one timer, a voter times out just before its candidate, and grants its pre-vote', async (t) => {
  const actions: TraceLine['action'][] = []
  const isWanted = ({ action, sent = [], state }: TraceLine) => {
    actions.push(action)
    return (
      actions.slice(-3).join() === 'BecomePreCandidate,BecomePreCandidate,HandlePreVoteRequest' &&
      state?.role === 'PreCandidate' &&
      (state.commitIndex ?? 0) > 0 &&
      sent.some(({ voteGranted }) => voteGranted)
    )
  }
  t.true(await reaches(['PreVote'], { hasOneTimer: true }, isWanted))
})

for (const way of ['Restart', 'HandleTimeoutNowRequest'])
  test(`a follower that has just granted a lease is asked for its vote after ${way}`, async (t) => {
    const lines: TraceLine[] = []
    const isWanted = (line: TraceLine) => {
      const [leader, last] = lines.slice(-2)
      lines.push(line)
      return (
        line.action === 'HandleRequestVoteRequest' &&
        last?.action === way &&
        leader?.state?.leaseWindow !== 'Closed' &&
        leader?.state?.readAcks?.includes(line.server) === true
      )
    }
    const options = ['CheckQuorum', 'LeadershipTransfer', 'ReadIndex', 'LeaseRead'] as const
    const mix = { ...MIX, impatience: 0, weights: { ...MIX.weights, read: 1 } }
    t.true(await reaches(options, {}, isWanted, mix))
  })

test('with PreVote, a candidate hears from the winner of its election', async (t) => {
  const loses = ({ message }: TraceLine, before?: TraceLine): boolean =>
    message?.type === 'AppendEntriesRequest' &&
    before?.state?.role === 'Candidate' &&
    before.state.currentTerm === message.term
  t.true(await reaches(['PreVote', 'CheckQuorum'], {}, loses))
})
