/** Tests that the number of reads does not affect the cost of a line, however the reads are logged. */
import test from 'ava'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import { optionsNamed } from '../../../src/raft/Server.ts'
import { defaultConfig, type SimulationConfig } from '../../../src/sim/Config.ts'
import { headerOf, simulate } from '../../../src/sim/Simulation.ts'
import { isSend, namesOf, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import { kindOf } from '../../../src/mapping/Correspondence.ts'
import { nightlyOr, slowTest, sweep, sweepSize } from '../../Sweep.ts'
import { ANNOUNCED, append, replicate } from '../principles/TraceLines.ts'
import { type HeaderAndLines, without } from '../runs/Removals.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

/** Far below the defaults, so that a cost that grows with the reads shows in a short run. */
const LIMITS = { states: 60, perLine: 600 }

const ROUNDS = ['LeaderNoOp', 'ReadIndex']

const WORKLOADS: Readonly<Record<string, Partial<SimulationConfig>>> = {
  'reads and writes': { options: optionsNamed(ROUNDS), reads: 50 },
  // Every heartbeat of such a run is the same, except for its round.
  'only reads': { options: optionsNamed(ROUNDS), reads: 200, requests: 0 },
  leases: { options: optionsNamed([...ROUNDS, 'LeaseRead', 'PreVote', 'CheckQuorum']), reads: 50 },
}

const simulateWith = (workload: Partial<SimulationConfig>): HeaderAndLines => {
  const steps = sweepSize(nightlyOr(2000, 800), 600)
  const config = { ...defaultConfig, servers: 3, voters: 3, crash: 0, steps, ...workload }
  const complete = ['changes', 'steps', 'received'] as const
  const header = { ...headerOf(config, { name: 'reads' }), complete, order: 'real-time' } as const
  return [header, ...Array.from(simulate(config), ({ line }) => line)]
}

const simulations = new Map<Partial<SimulationConfig>, HeaderAndLines>()

const simulated = (workload: Partial<SimulationConfig>): HeaderAndLines => {
  const run = simulations.get(workload) ?? simulateWith(workload)
  simulations.set(workload, run)
  return run
}

type Rewrite = (line: TraceLine) => readonly TraceLine[]

const named: Rewrite = (line) => {
  const inputs = namesOf(line).filter((name) => kindOf(name) !== 'internal')
  const action = inputs.find((name) => name !== 'LeaderContactLapsed') ?? inputs[0]
  return [{ ...without(line, 'actions'), ...(action && { action }) }]
}

const unnamed: Rewrite = (line) =>
  named(line).map((each) =>
    /^(BeginReadRound|ServeLeaseRead)$/.test(each.action ?? '') ? without(each, 'action') : each,
  )

/** Logs each read on lines of its own, as in docs/reference/trace-format.md#reads. */
const apart =
  (rewrite: Rewrite): Rewrite =>
  ({ reads: { begun = [], served = [] } = {}, ...line }) => [
    ...begun.map((id) => ({ server: line.server, reads: { begun: [id] } })),
    ...rewrite(line),
    ...served.map((id) => ({ server: line.server, reads: { served: [id] } })),
  ]

const LINES: Readonly<Record<string, Rewrite>> = {
  'with BeginReadRound': named,
  'without an action': unnamed,
  'on lines of their own': apart(unnamed),
  'on lines of their own, with BeginReadRound': apart(named),
  'without an action or sends': (line) =>
    unnamed(line).map((each) => (namesOf(each).some(isSend) ? each : without(each, 'sent'))),
}

/** The fields to keep. `round` is the readRound of a message. */
const FIELDS = [
  [],
  ['readIndex'],
  ['readRound'],
  ['round'],
  ['readIndex', 'round'],
  ['leaseWindow'],
]

const keeping = (fields: readonly string[]) => {
  const variables = ['readRound', 'readIndex', 'readAcks', 'leaseWindow']
  const inState = variables.filter((name) => !fields.includes(name))
  const inMessage = fields.includes('round') ? [] : ['readRound']
  return ({ state, message, sent, ...line }: TraceLine): TraceLine => ({
    ...line,
    ...(state && { state: without(state, ...inState) }),
    ...(message && { message: without(message, ...inMessage) }),
    ...(sent && { sent: sent.map((each) => without(each, ...inMessage)) }),
  })
}

const CASES = Object.entries(WORKLOADS).flatMap(([workload, config]) =>
  Object.entries(LINES).flatMap(([style, rewrite]) =>
    FIELDS.filter((fields) => workload === 'leases' || !fields.includes('leaseWindow')).map(
      (fields) => ({ workload, config, style, rewrite, fields }),
    ),
  ),
)

for (const { workload, config, style, rewrite, fields } of sweep(CASES, 3))
  test(`a long run with ${workload} passes if reads are logged ${style} and [${fields.join()}]`, async (t) => {
    const [header, ...lines] = simulated(config)
    const run = await checkedRunOf([header, ...lines.flatMap(rewrite).map(keeping(fields))], LIMITS)
    t.deepEqual(failuresOf(run), [])
    t.is(run.conformance?.stop?.reason, undefined)
  })

for (const [style, rewrite] of sweep(Object.entries({ named, unnamed }), 1))
  test(`a long run with ${style} read rounds passes with one file per server`, async (t) => {
    const [header, ...lines] = simulated(WORKLOADS['only reads'] ?? {})
    const logged = lines.flatMap(rewrite).map(keeping(['readIndex']))
    const sources = header.servers.map((id) => {
      const own = [without(header, 'order'), ...logged.filter(({ server }) => server === id)]
      return textSource(id, own.map((line) => JSON.stringify(line)).join('\n'))
    })
    const runs = await checkRuns(sources, LIMITS)
    t.like(runs._tag === 'Right' && (await runs.right[0]?.check()), {
      right: { verdict: 'passed' },
    })
  })

const HEADER = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  options: ['ReadIndex'],
  complete: ['received'],
}

const ids = (count: number): readonly string[] => Array.from({ length: count }, (_, k) => `r${k}`)
const begin = (id: string): TraceLine => ({ server: 's1', reads: { begun: [id] } })
const serve = (id: string): TraceLine => ({ server: 's1', reads: { served: [id] } })
const LEADING = { currentTerm: 1, role: 'Leader', lastLogIndex: 2, commitIndex: 2 } as const

const heartbeat = (fields: object = {}) =>
  replicate({ ...append('s2', [2, 1], [], 2), ...fields }, LEADING)

const burst = (readRound: number) => [
  HEADER,
  ...ANNOUNCED,
  ...heartbeat({ readRound: 0 }),
  ...ids(200).map(begin),
  ...heartbeat({ readRound }),
  ...ids(200).map(serve),
]

for (const rounds of [1, 77, 200])
  test(`200 reads that arrive between two steps can be in ${rounds} rounds`, async (t) => {
    t.is((await checkedRunOf(burst(rounds), LIMITS)).conformance?.conformance, 'conforms')
  })

test('200 reads cannot explain more than 200 rounds', async (t) => {
  const [failure = ''] = failuresOf(await checkedRunOf(burst(201), LIMITS))
  t.regex(failure, /^AppendEntriesRequest\.readRound-higher/)
})

test('a trace may omit readRound until it has begun many rounds', async (t) => {
  const trace = [HEADER, ...ANNOUNCED, ...ids(30).map(begin), ...heartbeat({ readRound: 20 })]
  t.deepEqual(failuresOf(await checkedRunOf(trace)), [])
})

const echoing = (readRound: number) =>
  heartbeat().map((line) => ({
    ...line,
    sent: line.sent?.map((m) => (m.source === 's2' ? { ...m, readRound } : m)),
  }))

test('a trace may give readRound only in its responses', async (t) => {
  const trace = [HEADER, ...ANNOUNCED, ...echoing(0), ...ids(12).map(begin), ...echoing(7)]
  t.deepEqual(failuresOf(await checkedRunOf(trace)), [])
})

test('lines that show neither reads nor sends may each begin a round', async (t) => {
  const silent = Array.from({ length: 30 }, () => ({ server: 's1', state: LEADING }))
  const trace = [HEADER, ...ANNOUNCED, ...echoing(0), ...silent, ...echoing(20)]
  t.deepEqual(failuresOf(await checkedRunOf(trace)), [])
})

test('the entry of a read that goes through the log may first show in a request', async (t) => {
  const request = append('s2', [2, 1], [{ term: 1, value: 'read' }], 2)
  const trace = [HEADER, ...ANNOUNCED, begin('r'), ...replicate(request), serve('r')]
  t.deepEqual(failuresOf(await checkedRunOf(trace)), [])
})

slowTest('an unconfirmed read after 1,000 good ones is reported', async (t) => {
  const good = ids(1000).flatMap((id) => [begin(id), ...heartbeat(), serve(id)])
  const trace = [HEADER, ...ANNOUNCED, ...good, begin('last'), serve('last')]
  t.deepEqual(failuresOf(await checkedRunOf(trace, LIMITS)), [
    `ServeRead.unconfirmed at ${trace.length}`,
  ])
})
