/** Tests a Restart line that shows the leader of a new term. */
import test from 'ava'
import type { OptionName } from '../../../src/raft/Constants.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkedRunOf, failuresOf, findingsOf } from '../TestTraces.ts'

const HEADER = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] } as const
const NO_FINDINGS = { violations: [], unexplained: [], benign: [] }
const LEASES = ['CheckQuorum', 'ReadIndex', 'LeaseRead'] as const
const COMMAND = { term: 1, value: 'x' }

const restart = (state?: ObservedState): TraceLine => ({
  server: 's1',
  action: 'Restart',
  state: { role: 'Leader', currentTerm: 2, votedFor: 's1', log: [COMMAND], ...state },
})

/** Checks a line after the sole voter s1 has committed a command in term 1. */
const afterCommit = (line: TraceLine, header: Partial<TraceHeader> = {}) =>
  checkedRunOf([
    { ...HEADER, initialVoters: ['s1'], ...header },
    { server: 's1', state: { role: 'Leader', currentTerm: 1, votedFor: 's1', log: [] } },
    {
      server: 's1',
      action: 'ClientRequest',
      state: { role: 'Leader', currentTerm: 1, log: [COMMAND], commitIndex: 1 },
    },
    line,
  ])

const OPTION_SETS: readonly (readonly OptionName[])[] = [
  [],
  ['PreVote'],
  LEASES,
  ['PreVote', ...LEASES],
]

for (const options of OPTION_SETS)
  test(`a sole voter may elect itself as it restarts, with [${options.join(', ')}]`, async (t) => {
    const run = await afterCommit(restart(), { options })
    t.deepEqual(findingsOf(run), NO_FINDINGS)
    t.is(run.conformance?.conformance, 'conforms')
  })

test('the first line of a sole voter may be a restart that elects it and commits a no-op', async (t) => {
  const line = restart({ currentTerm: 1, log: [{ term: 1, value: null }], commitIndex: 1 })
  const run = await checkedRunOf([{ ...HEADER, servers: ['s1'], options: ['LeaderNoOp'] }, line])
  t.deepEqual(findingsOf(run), NO_FINDINGS)
})

test('a restart fails if it makes a leader without a quorum', async (t) => {
  for (const options of OPTION_SETS) {
    const run = await checkedRunOf([{ ...HEADER, options }, restart({ currentTerm: 1, log: [] })])
    t.deepEqual(failuresOf(run), ['Restart.currentTerm-higher at 2'])
  }
})

const FAULTS: Readonly<Record<string, ObservedState>> = {
  'voted for another server': { votedFor: 's2' },
  'lacks a committed entry': { log: [] },
}

for (const [fault, state] of Object.entries(FAULTS))
  test(`a restart fails if it makes a leader that ${fault}`, async (t) => {
    for (const options of OPTION_SETS)
      t.regex(failuresOf(await afterCommit(restart(state), { options })).join(), / at 4$/)
  })

test('a restart fails if it starts a new term without making a leader', async (t) => {
  const run = await afterCommit(restart({ role: 'Follower' }))
  t.deepEqual(failuresOf(run), ['Restart.currentTerm-higher at 4'])
})

test('a sole voter may append its no-op after only some writes of an interrupted step', async (t) => {
  const noOp = (term: number) => ({ term, value: null })
  const failuresWith = async (...log: NonNullable<ObservedState['log']>) =>
    failuresOf(
      await checkedRunOf([
        { ...HEADER, servers: ['s1'], options: ['LeaderNoOp'] },
        restart({ currentTerm: 1, log: [noOp(1)], commitIndex: 1 }),
        {
          server: 's1',
          actions: ['ClientRequest', 'ClientRequest', 'Restart'],
          interrupted: true,
          sent: [],
          state: restart({ log, commitIndex: log.length }).state,
        },
      ]),
    )
  t.deepEqual(await failuresWith(noOp(1), COMMAND, noOp(2)), [])
  t.regex((await failuresWith(noOp(2))).join(), /^Restart\.log-.* at 3$/)
})
