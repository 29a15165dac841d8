/** Tests that a read needs responses from a quorum if the trace shows them all and has no lease. */
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { FORMAT, type TraceLine, VERSION } from '../../../src/trace/RaftTrace.ts'
import {
  accepted,
  act,
  ANNOUNCED,
  append,
  campaign,
  elect,
  entry,
  FIRST_REQUEST,
  propose,
  receive,
  rejected,
  replicate,
  send,
  type TraceLines,
  TWO_ENTRIES,
  vote,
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

const REAL_TIME = { order: 'real-time' }
const heartbeat = append('s2', [2, 1], [], 2)
const response = accepted(heartbeat, 2)
const RESPONDED = [send(heartbeat), receive(heartbeat, [response])]
const DELAYED = [...RESPONDED, begin('r1'), receive(response), serve('r1')]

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
  'after a response that was sent before it began': [DELAYED, REAL_TIME],
  'after such a response from a follower that has since rejected a heartbeat': [
    [
      ...RESPONDED,
      campaign(voteRequest('s2', 's3', 2, [2, 1])),
      begin('r1'),
      send(heartbeat),
      receive(heartbeat, [rejected(heartbeat, 2)]),
      receive(response),
      serve('r1'),
    ],
    REAL_TIME,
  ],
  'after such a response from a follower that has since received a vote request': [
    [
      ...RESPONDED,
      begin('r1'),
      receive(FIRST_REQUEST, [vote(FIRST_REQUEST, true)]),
      receive(response),
      serve('r1'),
    ],
    REAL_TIME,
  ],
}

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
      receive(heartbeat, [response]),
      receive(response),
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

for (const [name, [lines, header]] of Object.entries(CONFIRMED))
  test(`a read that is served ${name} conforms`, async (t) => {
    for (const order of ['causal', 'real-time'])
      t.deepEqual(failuresOf(await checkedRunOf(traceOf([lines, { ...header, order }]))), [], order)
  })

test('only real-time order shows that a response was sent before a read began', async (t) => {
  t.deepEqual(failuresOf(await checkedRunOf(traceOf([DELAYED]))), [])
})

test('a trace that has to be reordered is no longer in real-time order', async (t) => {
  const request = append('s3', [0, 0], [], 2)
  const [early, sent] = [receive(request, [accepted(request, 0)]), send(request)]
  const lines = [begin('r1'), ...fromS2, serve('r1'), early, sent]
  const run = await checkedRunOf(traceOf([lines, REAL_TIME]))
  t.truthy(run.reorderedAt)
  t.is(run.conformance?.conformance, 'conforms')
})

test('a sole voter needs no response', async (t) => {
  const elected = act('s1', 'Timeout', { role: 'Leader' })
  const run = await checkedRunOf([{ ...HEADER, servers: ['s1'] }, elected, atOnce()])
  t.is(run.conformance?.conformance, 'conforms')
})

const textOf = (lines: readonly object[]): string =>
  lines.map((line) => JSON.stringify(line)).join('\n')

const reportOf = async (each: Case) => (await checkTrace(textOf(traceOf(each)))).explanation

test('the report names the servers that responded', async (t) => {
  t.regex(
    await reportOf([[...LEARNER_ADDED, begin('r1'), ...fromS3, serve('r1')], WITH_LEARNER]),
    /s1 served read r1 before a quorum of voters confirmed it: only s3 confirmed it after/,
  )
  t.regex(
    await reportOf([DELAYED, REAL_TIME]),
    /: s2 responded, but had not heard from the leader since the read began at line 15/,
  )
})

const READ_INDEX = { options: ['ReadIndex'] }

test('the report leads with the read, not with the readIndex that shows it', async (t) => {
  const early = act('s1', 'BeginReadRound', { readIndex: 0 })
  t.regex(
    await reportOf([[{ ...early, reads: { begun: ['r1'], served: ['r1'] } }], READ_INDEX]),
    /^.*ServeRead\.unconfirmed\)\n {2}s1 served read r1 before a quorum/,
  )
  t.regex(
    await reportOf([[early], READ_INDEX]),
    /^.*\n {2}s1 served a read that was confirmed only by \{s1\}, which is not a majority/,
  )
})

test('accepting a readIndex deviation does not accept a read that no quorum confirmed', async (t) => {
  const early = {
    ...act('s1', 'BeginReadRound', { readIndex: 0 }),
    reads: { begun: ['r1'], served: ['r1'] },
  }
  const accept = ['BeginReadRound.readIndex-lower']
  const trace = traceOf([[early], { ...READ_INDEX, accept }])
  const { verdict, explanation } = await checkTrace(textOf(trace))
  t.is(verdict, 'failed')
  t.regex(explanation, /deviates \(unexplained: ServeRead\.unconfirmed\)/)
})

test('accepting a readIndex deviation does not accept a read that joins a round in progress', async (t) => {
  const request = { ...heartbeat, readRound: 1 }
  const outdated = { ...response, readRound: 1 }
  const beginRound = (read: string, sent: NonNullable<TraceLine['sent']>): TraceLine => ({
    ...act('s1', 'BeginReadRound', { readIndex: 2 }),
    reads: { begun: [read] },
    sent,
  })
  const lines = [
    beginRound('r1', [request]),
    receive(request, [outdated]),
    beginRound('r2', []),
    { ...receive(outdated), state: { readIndex: 0 }, reads: { served: ['r1', 'r2'] } },
  ]
  const verdictWith = async (...accept: readonly string[]) =>
    (await checkTrace(textOf(traceOf([lines, { ...READ_INDEX, ...REAL_TIME, accept }])))).verdict
  const readIndex = 'HandleAppendEntriesResponse.readIndex-lower'
  t.is(await verdictWith(readIndex), 'failed')
  t.is(await verdictWith('ServeRead.unconfirmed'), 'failed')
  t.not(await verdictWith(readIndex, 'ServeRead.unconfirmed'), 'failed')
})

test('a served read counts as ServeRead', async (t) => {
  const run = await checkedRunOf(traceOf([[begin('r1'), ...fromS2, serve('r1')], READ_INDEX]))
  t.is(run.conformance?.coverage.actions['ServeRead'], 1)
})

const checkPerServer = (header: object, lines: TraceLines) => {
  const fileOf = (id: string) =>
    textOf([{ ...HEADER, ...header }, ...lines.filter(({ server }) => server === id)])
  return checkTrace(Object.fromEntries(HEADER.servers.map((id) => [`${id}.ndjson`, fileOf(id)])))
}

test('an unconfirmed read is found in per-server files', async (t) => {
  const { explanation } = await checkPerServer({}, [
    ...ANNOUNCED,
    begin('r1'),
    serve('r1'),
    ...fromS2,
  ])
  t.regex(
    explanation,
    /^s1\.ndjson:11: conformance: deviates \(unexplained: ServeRead\.unconfirmed\)/,
  )
})

test('an unconfirmed read fails even if the files can be merged in too many ways', async (t) => {
  const round = (id: string) => ({ ...act('s1', 'BeginReadRound'), reads: { begun: [id] } })
  const confirmed = ['r1', 'r2', 'r3', 'r4', 'r5', 'r6'].flatMap((id) => [
    round(id),
    ...fromS2,
    ...fromS3,
    serve(id),
  ])
  const lines = [...ANNOUNCED, ...confirmed, round('last'), serve('last')]
  const { explanation } = await checkPerServer(READ_INDEX, lines)
  t.regex(explanation, /^s1\.ndjson:\d+: conformance: deviates \(unexplained: ServeRead\.unconf/)
})

test('an unconfirmed read is reported with the state before its line', async (t) => {
  const appends: TraceLine = { ...atOnce(), action: 'ClientRequest', args: { v: 'new' } }
  const { conformance } = await checkedRunOf([HEADER, ...ANNOUNCED, appends])
  const { name, divergence } = conformance?.deviations.at(-1) ?? {}
  t.is(name, 'ServeRead.unconfirmed')
  t.notRegex(new Map(divergence?.before).get('log') ?? 'new', /new/)
})
