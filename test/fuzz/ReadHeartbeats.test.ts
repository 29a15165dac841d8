/** Replays the golden traces of reads on a Raft that does not report which read a heartbeat is for. */
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { randomTraces } from '../../src/cli/generate/Traces.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import { recordedSchedule, replayPlan } from '../../src/fuzz/RecordedSchedule.ts'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import { without } from '../check/runs/Removals.ts'
import { fuzzOn, type Responder, traceOf } from '../cli/fuzz/fuzzOn.ts'
import { specIo } from '../cli/specIo.ts'
import { goldenTracesFor, readGolden, reportingCore } from './GoldenReplay.ts'
import { runOn } from './Runs.ts'

interface Exchange {
  readonly event?: { readonly action: string; readonly message?: { readonly note?: number } }
  readonly state?: ObservedState
  readonly sent?: readonly ObservedMessage[]
}

/**
 * Returns the core with its read rounds hidden in notes. Only the heartbeats that a read or the timer causes
 * carry the round, as in a Raft with separate heartbeats.
 */
const hidingRounds = (mutant: string | undefined, network?: 'ordered'): Responder => {
  const core = reportingCore({ rules: mutants.find(({ name }) => name === mutant)?.replaces ?? {} })
  return (line) => {
    const { event } = JSON.parse(line) as Exchange
    if (event === undefined) return JSON.stringify({ ...JSON.parse(core(line)), network })
    const message = event.message && { ...event.message, readRound: event.message.note ?? 0 }
    const response = JSON.parse(core(JSON.stringify({ event: { ...event, message } }))) as Exchange
    if (response.state === undefined) return JSON.stringify(response)
    const carriesRound = /^(BeginReadRound|AppendEntries|HandleAppendEntriesRequest)$/
    return JSON.stringify({
      ...response,
      state: without(response.state, 'readRound', 'readIndex', 'readAcks'),
      sent: response.sent?.map(({ readRound = 0, ...rest }) =>
        readRound > 0 && carriesRound.test(event.action) ? { ...rest, note: readRound } : rest,
      ),
    })
  }
}

const CAUGHT: readonly (readonly [mutant: string, trace: string, network?: 'ordered'])[] = [
  ['StaleTermResponseConfirmsRead', 'reelected-leader-read'],
  ['StaleTermReadRoundEchoed', 'reelected-leader-read'],
  ['StaleTermReadRoundEchoed', 'rejected-heartbeat-read', 'ordered'],
  ['StaleRoundResponseConfirmsRead', 'overlapping-reads', 'ordered'],
  ['ReadAcksKeptForNextRound', 'read-among-five', 'ordered'],
]

for (const [mutant, trace, network] of CAUGHT)
  for (const name of [trace, `${trace}-no-op`])
    test(`${name} catches ${mutant} before it causes a stale read`, async (t) => {
      const { failure } = await runOn(
        hidingRounds(mutant, network),
        readGolden(`reads/${name}`).plan,
      )
      t.is(failure && failureName(failure), 'ServeRead.unconfirmed')
    })

const traces = goldenTracesFor(['ReadIndex', 'LeaderNoOp']).filter(({ name }) =>
  name.startsWith('reads/'),
)

for (const { name, plan } of traces)
  test(`a correct Raft follows ${name}, and serves a read`, async (t) => {
    const run = await runOn(hidingRounds(undefined), { ...plan, mode: 'schedule' })
    t.like(run, { failure: undefined, skipped: 0 })
    t.false(run.results?.conformance?.coverage.actionsNeverTaken.includes('ServeRead'))
  })

test('a leader that sends only on request is asked for exactly the heartbeats of the trace', async (t) => {
  const options = ['ReadIndex', 'LeaderNoOp', 'Pipelining', 'ConflictHint'] as const
  const generated = await randomTraces(
    specIo({}).io,
    { servers: 3, options, seed: 1, steps: 400 },
    1,
  )
  if (E.isLeft(generated)) throw new Error(generated.left.message)
  for (const { header, lines } of generated.right) {
    const run = await runOn(reportingCore({ grain: 'rule', options }), replayPlan(header, lines))
    t.like(run, { failure: undefined, skipped: 0 })
  }
})

test('a heartbeat whose line has no arguments is still requested with them', async (t) => {
  const { header, lines } = readGolden('reads/overlapping-reads')
  const edited = lines.map((line) =>
    line.action === 'AppendEntries' && line.sent?.[0]?.readRound ? without(line, 'args') : line,
  )
  const core = reportingCore({ grain: 'rule', options: ['ReadIndex'] })
  t.like(await runOn(core, replayPlan(header, edited)), { failure: undefined, skipped: 0 })
})

test('a message that served a read is not said to be ignored, and its saved run replays', async (t) => {
  const faulty = () => hidingRounds('StaleRoundResponseConfirmsRead')
  const { plan, header, lines } = readGolden('reads/overlapping-reads')
  const { stdout } = await fuzzOn(faulty(), ['run.ndjson'], traceOf(header, ...lines))
  t.regex(stdout, /s2 responded, but had not heard from the leader since the read began/)
  t.notRegex(stdout, /"lost"/)
  const run = await runOn(faulty(), plan)
  const again = await runOn(faulty(), { ...plan, schedule: recordedSchedule(run.lines) })
  t.deepEqual(again.failure, run.failure)
})

test('the advice to report a message as lost is not given under a safety violation', async (t) => {
  const reportWith = async (digest: string) => {
    const core = reportingCore({})
    let previous = {}
    const ignoresHeartbeats: Responder = (line) => {
      const isIgnored =
        line.includes('"HandleAppendEntriesRequest"') && line.includes('"readRound":1')
      if (isIgnored) return JSON.stringify({ ...previous, sent: [], digest })
      const response = { ...(JSON.parse(core(line)) as Exchange), digest: 'same' }
      if (line.includes('"server":"s2"')) previous = { state: response.state }
      return response.state ? JSON.stringify(response) : core(line)
    }
    const { header, lines } = readGolden('reads/overlapping-reads')
    const flags = ['run.ndjson', '--fail-fast']
    return (await fuzzOn(ignoresHeartbeats, flags, traceOf(header, ...lines))).stdout
  }
  t.regex(await reportWith('same'), /s2 ignored the message.*"lost"/)
  const unsafe = await reportWith('different')
  t.regex(unsafe, /violates StateMachineDigest/)
  t.notRegex(unsafe, /"lost"/)
})
