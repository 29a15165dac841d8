import test from 'ava'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3', 's4'] }

const unexplained = async (options: readonly string[], lines: readonly object[]) =>
  failuresOf(await checkedRunOf([{ ...header, options }, ...lines]))

const vote = (source: string, term: number, state: object) => ({
  server: 's1',
  action: 'HandleRequestVoteResponse',
  state,
  message: { source, term, voteGranted: true },
})

test('writes stay pending after a deviating line', async (t) => {
  const state = { role: 'Leader', log: [{ term: 1, value: 'x' }], durableIndex: 0 }
  const lines = [
    { server: 's1', action: 'Timeout' },
    ...['s2', 's3'].map((server) => ({ server, action: 'HandleRequestVoteRequest' })),
    vote('s2', 1, {}),
    vote('s3', 1, { role: 'Leader' }),
    { server: 's1', action: 'ClientRequest', state: { ...state, votedFor: null } },
    { server: 's1', action: 'AppendEntries', state },
  ]
  t.is((await unexplained(['AsynchronousStorage'], lines)).length, 1)
})

test('writes stay pending after a deviating line that omits durableIndex', async (t) => {
  const state = { role: 'Leader', log: [{ term: 1, value: 'x' }] }
  const lines = [
    { server: 's1', action: 'Timeout' },
    ...['s2', 's3'].map((server) => ({ server, action: 'HandleRequestVoteRequest' })),
    vote('s2', 1, {}),
    vote('s3', 1, { role: 'Leader' }),
    { server: 's1', action: 'ClientRequest', state: { ...state, votedFor: null } },
    { server: 's1', action: 'CompleteWrite', state },
  ]
  t.is((await unexplained(['AsynchronousStorage'], lines)).length, 1)
})

test('a candidate that deviates into a new election keeps none of its votes', async (t) => {
  const campaign = (currentTerm: number) => ({
    server: 's1',
    action: 'BecomePreCandidate',
    state: { role: 'Candidate', currentTerm, votedFor: 's1' },
  })
  const lines = [
    campaign(1),
    { server: 's2', action: 'HandleRequestVoteRequest' },
    vote('s2', 1, { votesGranted: ['s1', 's2'] }),
    campaign(2),
    { server: 's1', action: 'RequestVote', state: { votesGranted: ['s1'] } },
  ]
  const names = await unexplained(['PreVote'], lines)
  t.false(
    names.some((name) => name.endsWith('at 6')),
    names.join(),
  )
})

test('a logged entry is kept if the logged configuration contradicts it', async (t) => {
  const log = [
    { term: 1, configuration: { voters: ['s1', 's2', 's3'], newVoters: [], learners: [] } },
  ]
  const configuration = { voters: header.servers }
  const lines = [
    { server: 's1', action: 'Timeout' },
    { server: 's1', action: 'Restart', state: { log, configuration } },
    { server: 's1', action: 'Restart', state: { log } },
  ]
  const names = await unexplained(['SingleServerChanges'], lines)
  t.is(names.length, 1, names.join())
})
