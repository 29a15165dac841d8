/** Tests that a read needs responses from a quorum if the trace shows them all and has no lease. */
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { FORMAT, type TraceLine, VERSION } from '../../../src/trace/RaftTrace.ts'
import {
  accepted,
  act,
  ANNOUNCED,
  append,
  elect,
  entry,
  propose,
  receive,
  replicate,
  send,
  type TraceLines,
  TWO_ENTRIES,
  voteRequest,
} from '../principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const HEADER = {
  format: FORMAT,
  version: VERSION,
  servers: ['s1', 's2', 's3'],
  options: [],
  complete: ['received'],
}

const mark = (reads: NonNullable<TraceLine['reads']>, server = 's1'): TraceLine => ({
  ...(server === 's1' ? { state: { role: 'Leader' } } : {}),
  server,
  reads,
  sent: [],
})
const begin = (...begun: readonly string[]) => mark({ begun })
const serve = (...served: readonly string[]) => mark({ served })
const atOnce = (server?: string) => mark({ begun: ['r1'], served: ['r1'] }, server)

const fromS2 = replicate(append('s2', [2, 1], [], 2))
const fromS3 = replicate(append('s3', [0, 0], [], 2))
const change = (action: 'AddLearner' | 'ChangeConfiguration', args: object): TraceLine => ({
  ...act('s1', action),
  args,
})

const WITH_LEARNER = { options: ['SingleServerChanges'], initialVoters: ['s1', 's2'] }
const LEARNER_ADDED = [change('AddLearner', { j: 's3' })]
const JOINT = { options: ['JointConsensus'] }
const LEAVING_S2 = [change('ChangeConfiguration', { newVoters: ['s1', 's3'] })]

type Case = readonly [lines: TraceLines, header?: object]

const UNCONFIRMED: Readonly<Record<string, Case>> = {
  'in one step': [[atOnce()]],
  'after responses that precede it': [[...fromS2, begin('r1'), serve('r1')]],
  'with the round of an earlier read': [[begin('r1'), ...fromS2, begin('r2'), serve('r1', 'r2')]],
  'after a response from a learner': [
    [...LEARNER_ADDED, begin('r1'), ...fromS3, serve('r1')],
    WITH_LEARNER,
  ],
  'after a response from only the old voters': [
    [...LEAVING_S2, begin('r1'), ...fromS2, serve('r1')],
    JOINT,
  ],
  'while the leader steps down': [
    [
      begin('r1'),
      { ...act('s1', 'QuorumContactLapsed', { role: 'Follower' }), reads: { served: ['r1'] } },
    ],
    { options: ['CheckQuorum'] },
  ],
  'by a follower in one step': [[atOnce('s2')]],
}

const heartbeat = append('s2', [2, 1], [], 2)

const fromNewLeader = (...args: Parameters<typeof append>) => ({
  ...append(...args),
  source: 's2',
  term: 2,
})

const CONFIRMED: Readonly<Record<string, Case>> = {
  'from the log, as a new leader commits it': [
    [
      { ...propose('s1'), reads: { begun: ['r1'] } },
      ...replicate(append('s2', [2, 1], [entry(1)], 2)).slice(0, -1),
      ...elect(voteRequest('s2', 's3', 2, [3, 1])),
      propose('s2'),
      ...replicate(fromNewLeader('s3', [0, 0], [...TWO_ENTRIES, entry(1), entry(2)], 2), {
        commitIndex: 4,
      }),
      send(fromNewLeader('s1', [3, 1], [entry(2)], 4)),
      {
        server: 's1',
        message: fromNewLeader('s1', [3, 1], [entry(2)], 4),
        state: { role: 'Follower', commitIndex: 4 },
        reads: { served: ['r1'] },
      },
    ],
  ],
  'after a round': [[begin('r1'), ...fromS2, serve('r1')]],
  'in a batch whose heartbeats are already built': [
    [
      begin('r1'),
      send(heartbeat),
      begin('r2'),
      receive(heartbeat, [accepted(heartbeat, 2)]),
      receive(accepted(heartbeat, 2)),
      serve('r1', 'r2'),
    ],
  ],
  'through the log': [
    [begin('r1'), propose('s1'), ...replicate(append('s2', [2, 1], [entry(1)], 2)), serve('r1')],
  ],
  'after responses from both sets of voters': [
    [...LEAVING_S2, begin('r1'), ...fromS3, serve('r1')],
    JOINT,
  ],
  'after responses from the voters that it began with': [
    [begin('r1'), ...LEAVING_S2, ...fromS2, serve('r1')],
    JOINT,
  ],
  'by a follower that can have asked the leader': [
    [mark({ begun: ['r1'] }, 's2'), mark({ served: ['r1'] }, 's2')],
  ],
  'under a lease': [[atOnce()], { options: ['ReadIndex', 'LeaseRead', 'CheckQuorum'] }],
  'with undeclared options': [[atOnce()], { options: undefined }],
  'with responses that may be unlogged': [[atOnce()], { complete: [] }],
}

const traceOf = ([lines, header]: Case) => [{ ...HEADER, ...header }, ...ANNOUNCED, ...lines]

for (const [name, each] of Object.entries(UNCONFIRMED))
  test(`a read that is served ${name} deviates`, async (t) => {
    const trace = traceOf(each)
    t.deepEqual(failuresOf(await checkedRunOf(trace)), [`ServeRead.unconfirmed at ${trace.length}`])
  })

for (const [name, each] of Object.entries(CONFIRMED))
  test(`a read that is served ${name} conforms`, async (t) => {
    t.deepEqual(failuresOf(await checkedRunOf(traceOf(each))), [])
  })

test('a sole voter needs no response', async (t) => {
  const elected = act('s1', 'Timeout', { role: 'Leader' })
  const run = await checkedRunOf([{ ...HEADER, servers: ['s1'] }, elected, atOnce()])
  t.is(run.conformance?.conformance, 'conforms')
})

test('the report names the servers that responded', async (t) => {
  const trace = traceOf([[...LEARNER_ADDED, begin('r1'), ...fromS3, serve('r1')], WITH_LEARNER])
  const { explanation } = await checkTrace(trace.map((line) => JSON.stringify(line)).join('\n'))
  t.regex(
    explanation,
    /s1 served read r1 before a quorum of voters confirmed it: only s3 responded/,
  )
})

test('an unconfirmed read is found in per-server files', async (t) => {
  const lines = [...ANNOUNCED, begin('r1'), serve('r1'), ...fromS2]
  const textOf = (id: string) =>
    [HEADER, ...lines.filter(({ server }) => server === id)]
      .map((line) => JSON.stringify(line))
      .join('\n')
  const files = Object.fromEntries(HEADER.servers.map((id) => [`${id}.ndjson`, textOf(id)]))
  const { explanation } = await checkTrace(files)
  t.regex(
    explanation,
    /^s1\.ndjson:11: conformance: deviates \(unexplained: ServeRead\.unconfirmed\)/,
  )
})
