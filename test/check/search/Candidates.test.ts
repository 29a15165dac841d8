/** Tests that the work for a partially logged message does not grow with the length of the run. */
import test from 'ava'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

type Fields = Readonly<Record<string, unknown>>
type Line = Fields & { readonly message?: Fields; readonly sent?: readonly Fields[] }

const header = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2'],
  options: ['ConflictHint', 'Pipelining'],
}

const receive = (message: Fields, state: Fields, ...sent: readonly Fields[]): Line => ({
  server: message['dest'],
  action: `Handle${String(message['type'])}`,
  message,
  state,
  sent,
})

const fromLeader = { source: 's1', dest: 's2', term: 1 }
const toLeader = { source: 's2', dest: 's1', term: 1 }
const voteRequest = { type: 'RequestVoteRequest', ...fromLeader, lastLogIndex: 0, lastLogTerm: 0 }
const vote = { type: 'RequestVoteResponse', ...toLeader, voteGranted: true }
const election: readonly Line[] = [
  { server: 's1', action: 'Timeout', state: { currentTerm: 1 }, sent: [voteRequest] },
  receive(voteRequest, { votedFor: 's1' }, vote),
  receive(vote, { role: 'Leader' }),
]

const request = (prevLogIndex: number, count: number, leaderCommit: number): Fields => ({
  type: 'AppendEntriesRequest',
  ...fromLeader,
  prevLogIndex,
  prevLogTerm: Math.min(prevLogIndex, 1),
  entries: Array.from({ length: count }, () => ({ term: 1, value: 'x' })),
  leaderCommit,
})

const response = (matchIndex: number, conflictIndex = 0): Fields => ({
  type: 'AppendEntriesResponse',
  ...toLeader,
  success: conflictIndex === 0,
  matchIndex,
  conflictTerm: 0,
  conflictIndex,
})

const send = (message: Fields): Line => ({ server: 's1', action: 'AppendEntries', sent: [message] })

/** Replicates two entries after index `n`. The first request is lost, so the second is rejected. */
const round = (n: number): readonly Line[] => {
  const command = { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [] }
  const [second, retry] = [request(n + 1, 1, n), request(n, 2, n)]
  const [rejection, acknowledgment] = [response(0, n + 1), response(n + 2)]
  return [
    command,
    send(request(n, 1, n)),
    command,
    send(second),
    receive(second, { lastLogIndex: n }, rejection),
    receive(rejection, { commitIndex: n, nextIndex: { s2: n + 1 } }),
    send(retry),
    receive(retry, { lastLogIndex: n + 2, commitIndex: n }, acknowledgment),
    receive(acknowledgment, { commitIndex: n + 2 }),
  ]
}

const ROUNDS = 60
const run = [...election, ...Array.from({ length: ROUNDS }, (_, k) => round(2 * k)).flat()]

const without = (fields: Fields, names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name)))

/** Removes the named fields from a line and from its messages. */
const omit = (line: Line, names: readonly string[]): Fields =>
  without(
    {
      ...line,
      message: line.message && without(line.message, names),
      sent: line.sent?.map((message) => without(message, names)),
    },
    names,
  )

/** A line would exceed this limit if it tried one message from every round. */
const perLine = ROUNDS

for (const names of [
  ['message'],
  ['conflictTerm', 'conflictIndex'],
  ['conflictTerm', 'conflictIndex', 'matchIndex'],
  ['sent', 'leaderCommit'],
])
  test(`a line without ${names.join(', ')} tries only a few of the earlier messages`, async (t) => {
    const lines = run.map((line) => omit(line, names))
    const { conformance } = await checkedRunOf([header, ...lines], { perLine })
    t.like(conformance, { deviations: [], stop: undefined })
  })

for (const names of [['message'], ['matchIndex']])
  test(`on an ordered network, a line without ${names.join(', ')} tries only a few messages`, async (t) => {
    const lines = [{ ...header, network: 'ordered' }, ...run.map((line) => omit(line, names))]
    const { conformance } = await checkedRunOf(lines, { perLine })
    t.like(conformance, { deviations: [], stop: undefined })
  })

test('a line without its message can receive a request from long ago', async (t) => {
  const late = omit(receive(request(2, 1, 2), {}, response(3)), ['message'])
  t.like(await checkedRunOf([header, ...run, late], { perLine }), { verdict: 'passed' })
})

test('a response that fits no request is blamed on its sender', async (t) => {
  const wrong = omit(receive(request(2, 1, 2), {}, response(2 * ROUNDS + 1)), ['message'])
  const checked = await checkedRunOf([header, ...run, wrong])
  t.deepEqual(failuresOf(checked), [`AppendEntriesResponse.matchIndex-higher at ${run.length + 2}`])
})
