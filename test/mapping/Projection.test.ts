import test from 'ava'
import * as fc from 'fast-check'
import type { ClusterState } from '../../src/mapping/Projection.ts'
import { serverVariables } from '../../src/mapping/Projection.ts'
import { mappingOf } from '../../src/mapping/ReadValue.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { toEntries } from '../../src/raft/Log.ts'
import { show } from '../../src/tla/Embedding.ts'
import { projected } from './SmallModel.ts'
import { cluster, message } from './Clusters.ts'

/** Serializes a value as JSON with sorted keys. */
const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  )

/** Normalizes a cluster so that message order and the internal structure of logs are ignored. */
const comparable = ({ servers, network }: ClusterState) => ({
  servers: Object.values(servers).map((s) => ({ ...s, log: toEntries(s.log) })),
  network: network.map(canonical).toSorted(),
})

test('a cluster survives a round trip through TLA+ values', async (t) => {
  const { projection } = projected()
  await fc.assert(
    fc.property(cluster, (c) => {
      t.deepEqual(comparable(projection.gamma(projection.alpha(c))), comparable(c))
    }),
  )
  t.pass()
})

test('the TLA+ state of a cluster survives a round trip through the core representation', async (t) => {
  const { projection } = projected()
  await fc.assert(
    fc.property(cluster, (c) => {
      const state = projection.alpha(c)
      t.deepEqual(
        Object.entries(projection.alpha(projection.gamma(state))).map(([name, v]) => [
          name,
          show(v),
        ]),
        Object.entries(state).map(([name, v]) => [name, show(v)]),
      )
    }),
  )
  t.pass()
})

test('a similar state of the server changes the result of neither direction', async (t) => {
  const { projection } = projected()
  const fields = Object.keys(initialServer(constantsOf(['s1']), 's1'))
  await fc.assert(
    fc.property(cluster, cluster, fc.subarray(fields), (one, other, changed) => {
      const values = projection.alphaServer(one.servers['s1'] as Server)
      const similar = { values, server: projection.gammaServer('s1', values) }
      const changes = Object.entries(other.servers['s1'] as Server).filter(([name]) =>
        changed.includes(name),
      )
      const server = { ...similar.server, ...Object.fromEntries(changes) }
      const expected = projection.alphaServer(server)
      const actual = projection.alphaServer(server, similar)
      t.deepEqual(
        serverVariables.filter((name) => actual[name] !== expected[name]),
        [],
      )
      t.deepEqual(
        projection.gammaServer('s1', expected, similar),
        projection.gammaServer('s1', expected),
      )
    }),
  )
})

test('a message survives a round trip through its TLA+ value', async (t) => {
  const { projection } = projected()
  await fc.assert(
    fc.property(message, (m) => {
      t.deepEqual(projection.gammaMessage(projection.alphaMessage(m)), m)
    }),
  )
  t.pass()
})

test('the initial server state maps to the values in Init', (t) => {
  const { projection } = projected()
  const values = projection.alphaServer(initialServer(constantsOf(['s1', 's2', 's3']), 's1'))
  t.deepEqual(
    serverVariables.map((name) => `${name} = ${show(values[name])}`),
    [
      'currentTerm = 0',
      'votedFor = Nil',
      'log = <<>>',
      'stored = <<>>',
      'snapshot = [lastIncludedIndex |-> 0, lastIncludedTerm |-> 0, configuration |-> [voters |-> {"s1", "s2", "s3"}, newVoters |-> {}, learners |-> {}], machine |-> [state |-> Nil, sessions |-> <<>>]]',
      'role = "Follower"',
      'commitIndex = 0',
      'lastApplied = 0',
      'machine = [state |-> Nil, sessions |-> <<>>]',
      'incoming = [term |-> 0, lastIncludedIndex |-> 0, data |-> <<>>]',
      'heardFromLeader = FALSE',
      'votesGranted = {}',
      'leadershipTransfer = FALSE',
      'nextIndex = [s2 |-> 1, s3 |-> 1]',
      'matchIndex = [s2 |-> 0, s3 |-> 0]',
      'snapshotOffset = [s2 |-> 0, s3 |-> 0]',
      'roundEnd = [s2 |-> 0, s3 |-> 0]',
      'transferTarget = Nil',
      'readRound = 0',
      'readIndex = 0',
      'readAcks = {}',
      'leaseWindow = "Closed"',
    ],
  )
})

test('an empty network maps to the empty bag', (t) => {
  const { projection, interner } = projected()
  t.is(projection.alphaNetwork([]), interner.empty)
  t.deepEqual(projection.gammaNetwork(interner.empty), [])
})

test('gammaMessage rejects a record with a missing or unknown type', (t) => {
  const { projection, interner } = projected()
  const term = ['term', 1] as const
  t.throws(() => projection.gammaMessage(interner.record([term])), { message: /field type/ })
  t.throws(
    () => projection.gammaMessage(interner.record([['type', interner.string('Gossip')], term])),
    { message: /unknown message type Gossip/ },
  )
})

test('gammaMessage rejects a record with an extra field', (t) => {
  const { projection, interner } = projected()
  const alpha = projection.alphaMessage({
    type: 'RequestVoteResponse',
    source: 's1',
    dest: 's2',
    term: 1,
    voteGranted: true,
  })
  const { domain, images } = mappingOf(alpha)
  const wider = interner.fn(interner.set([...domain, interner.string('lease')]), [...images, 7])
  t.throws(() => projection.gammaMessage(wider), { message: /expected a record with the fields/ })
})

test('alphaServer rejects a server ID that is not in the model', (t) => {
  const { projection } = projected()
  t.throws(
    () =>
      projection.alphaServer({
        ...initialServer(constantsOf(['s1', 's2', 's3']), 's1'),
        votedFor: 's9',
      }),
    {
      message: /the model has no such server/,
    },
  )
})
