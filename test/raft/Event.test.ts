import { readFileSync } from 'node:fs'
import test from 'ava'
import { actionsFor } from '../../src/conform/reducer/Events.ts'
import type { Event } from '../../src/raft/Event.ts'
import { eventActions } from '../../src/raft/step.ts'
import { isValidEvent } from '../../src/raft/Validation.ts'
import { messageTypes } from '../../src/trace/Variables.ts'
import { aFollower, aLeader, appendResponse, threeServers } from './Fixtures.ts'
import { on } from './Stepping.ts'

const PAYLOADS: { readonly [E in Event as E['_tag']]: Omit<E, '_tag'> } = {
  ElectionTimeout: {},
  LeaderContactTimeout: {},
  QuorumContactTimeout: {},
  TransferTimeout: {},
  HeartbeatTimeout: {},
  LeaseTimeout: {},
  ApplyEntries: {},
  TakeSnapshot: {},
  RegisterClient: {},
  WriteCompleted: {},
  Read: {},
  ClientRequest: { value: 'x' },
  SessionRequest: { clientId: 1, sequenceNum: 1, value: 'y' },
  Batch: { events: [{ _tag: 'ClientRequest', value: 'z' }, { _tag: 'WriteCompleted' }] },
  Receive: { message: appendResponse({}) },
  TransferLeadership: { to: 's2' },
  ChangeConfiguration: { newVoters: ['s1', 's2'] },
  AddLearner: { server: 's3' },
  RemoveLearner: { server: 's3' },
  StartRound: { server: 's3' },
  AddServer: { server: 's3' },
  RemoveServer: { server: 's3' },
}

/** Fields that would make an event invalid if they were its own. */
const INVALID = {
  value: 7,
  clientId: 0,
  sequenceNum: 0,
  events: [{ _tag: 'ClientRequest' }],
  message: appendResponse({ dest: 's3' }),
  newVoters: [],
  server: 'not an id',
}

const withFields = (event: Event, fields: object): Event =>
  event._tag === 'Batch'
    ? { ...fields, ...event, events: event.events.map((each) => ({ ...fields, ...each })) }
    : { ...fields, ...event }

const resultsOf = (event: Event) => ({
  isValid: isValidEvent(threeServers(), 's1', event),
  actions: eventActions('s1', event),
  referenceActions: actionsFor('s1', { event }),
  follower: on(aFollower({}), event),
  leader: on(aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }), event),
})

for (const [_tag, payload] of Object.entries(PAYLOADS))
  test(`the fields of other events have no effect on ${_tag}`, (t) => {
    const event = { _tag, ...payload } as Event
    const expected = resultsOf(event)
    t.true(expected.isValid)
    for (const fields of [...Object.values(PAYLOADS), INVALID])
      t.deepEqual(resultsOf(withFields(event, fields)), expected)
  })

test('Event.Possible in spec/proof/Step/Cluster.lean lists every type of event and message', (t) => {
  const model = readFileSync('spec/proof/Step/Cluster.lean', 'utf8')
  const listAfter = (start: string): readonly string[] =>
    JSON.parse(new RegExp(`${start}\\s+(\\[[^\\]]*\\])`).exec(model)?.[1] ?? '[]') as string[]
  const tags = [...listAfter('tag : e._tag ∈'), ...listAfter('def batchableTags :=')]
  t.deepEqual(tags.toSorted(), Object.keys(PAYLOADS).toSorted())
  t.deepEqual(listAfter('type ∈').toSorted(), messageTypes.toSorted())
})
