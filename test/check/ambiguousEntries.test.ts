/** A line that may fail only because of an ambiguous entry is not retried with benign deviations. */
import test from 'ava'
import { checkedRunOf, findingsOf } from './TestTraces.ts'

const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const election = [
  { server: 's1', action: 'Timeout' },
  { server: 's2', action: 'HandleRequestVoteRequest' },
  { server: 's1', actions: ['HandleRequestVoteResponse', 'BecomeLeader'] },
]

const receives = (fields: object) => ({
  server: 's2',
  message: { type: 'AppendEntriesRequest', source: 's1', term: 1, ...fields },
})

test('a command without an index is not mistaken for a later entry with that command', async (t) => {
  const before = [
    { ...header, options: [] },
    ...election,
    { server: 's1', action: 'ClientRequest' },
    { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
  ]
  const entries = [{ term: 1, value: 'x' }]
  const indexed = await checkedRunOf([...before, receives({ entries, prevLogIndex: 0 })])
  t.is(indexed.conformance?.conformance, 'conforms')

  // A retry would match the second entry, and wrongly report that the leader has moved nextIndex.
  const unindexed = await checkedRunOf([...before, receives({ entries })])
  t.deepEqual(findingsOf(unindexed).benign, [])
  t.regex(unindexed.conformance?.stop?.reason ?? '', /a command without its term or index/)
})

test("a request with no known send is inconclusive while the leader's possible logs conflict", async (t) => {
  const runWith = (append: object) =>
    checkedRunOf([
      { ...header, options: ['ClientSessions'] },
      ...election,
      append,
      receives({ entries: [], prevLogIndex: 1 }),
    ])
  const known = await runWith({ server: 's1', action: 'ClientRequest' })
  t.deepEqual(findingsOf(known).benign, ['next-index-moved at 6'])

  // The new entry could be a client command or a session registration.
  const ambiguous = await runWith({ server: 's1', state: { logLength: 1 } })
  t.deepEqual(findingsOf(ambiguous).benign, [])
  t.regex(
    ambiguous.conformance?.stop?.reason ?? '',
    /entries that a leader appended but did not log/,
  )
})
