import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import type { BatchableEvent } from '../../src/raft/Event.ts'
import {
  aFollower,
  aLeader,
  appendRequest,
  entries,
  threeServers,
  voteRequest,
} from './Fixtures.ts'
import { actions, on, receive } from './Stepping.ts'

const constants = threeServers({ ClientSessions: true, AsynchronousStorage: true })
const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1, stored: [[]] })
const request = (value: string): BatchableEvent => ({ _tag: 'ClientRequest', value })

const batchable = fc.constantFrom<BatchableEvent>(
  request('a'),
  request('b'),
  { _tag: 'RegisterClient' },
  { _tag: 'SessionRequest', clientId: 1, sequenceNum: 2, value: 'c' },
  { _tag: 'WriteCompleted' },
)

testProp(
  'apart from sending, a batch does the same as its events one at a time',
  [fc.array(batchable, { maxLength: 8 })],
  (t, events) => {
    let server = leader
    const steps = events.map((event) => {
      const outcome = on(server, event, constants)
      server = outcome.server
      return outcome
    })
    const local = (outcomes: typeof steps) => [
      outcomes.flatMap(({ labels }) => labels).filter(({ action }) => action !== 'AppendEntries'),
      outcomes.flatMap(({ effects }) => effects).filter(({ _tag }) => _tag !== 'Send'),
    ]
    const batch = on(leader, { _tag: 'Batch', events }, constants)
    t.deepEqual(batch.server, server)
    t.deepEqual(local([batch]), local(steps))
  },
)

test('a leader sends each follower one request for a batch', (t) => {
  const { effects } = on(leader, { _tag: 'Batch', events: ['1.1', '2.1'].map(request) }, constants)
  t.deepEqual(
    effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : [])),
    ['s2', 's3'].map((dest) => appendRequest({ source: 's1', dest, entries: entries(1, 1) })),
  )
})

test('a follower ignores a batch of commands, and a read', (t) => {
  for (const event of [{ _tag: 'Batch', events: [request('a')] }, { _tag: 'Read' }] as const)
    t.deepEqual(on(aFollower(), event), { server: aFollower(), effects: [], labels: [] })
})

test('a server handles a message from an unknown id only if the membership can change', (t) => {
  const from = (source: string, options: Parameters<typeof threeServers>[0]) =>
    actions(on(aFollower(), receive(voteRequest({ source })), threeServers(options)))
  const handled = ['UpdateTerm', 'HandleRequestVoteRequest']
  t.deepEqual(from('s9', {}), [])
  t.deepEqual(from('s9', { JointConsensus: true }), handled)
  t.deepEqual(from('s9', { SingleServerChanges: true }), handled)
  t.deepEqual(from('s1', { JointConsensus: true }), [])
})
