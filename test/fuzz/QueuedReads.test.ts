/** Tests a read that a new leader queues until it has committed an entry from its term. */
import test from 'ava'
import { elect, replicateUntil } from '../../src/fuzz/crashes/Steering.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import { give } from '../../src/fuzz/ForbiddenRequests.ts'
import { hasNoInput } from '../../src/fuzz/Transcript.ts'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import { without } from '../check/runs/Removals.ts'
import { coreAdapter } from './coreAdapter.ts'
import { replayOf, runOn, scriptOf } from './Runs.ts'

const OPTIONS = ['LeaderNoOp', 'ReadIndex'] as const

/** The ID that the core's adapter gives to the first read of s1 in term 2. */
const READ = 's1.2.1'

const parse = (response: string) =>
  JSON.parse(response) as { state: ObservedState; sent: ObservedMessage[] }

/** Returns an adapter in which s1 queues a read, and acts on it in the step of its first commit. */
const queuing = (
  atCommit: 'begins a round' | 'serves the read',
  show = (state: object) => state,
) => {
  const core = coreAdapter({ grain: 'step', reportsReads: true, show })
  let state: ObservedState = {}
  const queue: string[] = []
  return (line: string): string => {
    if (!line.includes('"server":"s1"')) return core(line)
    if (line.includes('BeginReadRound')) {
      queue.push(line)
      return JSON.stringify({ state, sent: [], reads: { begun: [READ] } })
    }
    const step = parse(core(line))
    state = step.state
    const request = state.commitIndex === 0 ? undefined : queue.pop()
    if (request === undefined) return JSON.stringify(step)
    if (atCommit === 'serves the read')
      return JSON.stringify({ ...step, reads: { served: [READ] } })
    const round = parse(core(request))
    return JSON.stringify({ state: round.state, sent: [...step.sent, ...round.sent] })
  }
}

/** Reelects s1, and requests a read while the acknowledgment of its no-op is in flight. */
const earlyRead = scriptOf(OPTIONS, function* (view) {
  const pair = ['s1', 's2']
  yield* elect(view, 's1', pair)
  yield { server: 's1', action: 'Restart' }
  yield* elect(view, 's1', pair)
  yield* replicateUntil(view, 's1', pair, () => view.statusOf('s2').end[1] === 2)
  yield* give(view, { server: 's1', action: 'BeginReadRound', isForbidden: true })
  yield* replicateUntil(view, 's1', pair, () => view.latest('s1')?.reads?.served?.length === 1)
})

test('a queued read is followed until it is served, and the run replays exactly', async (t) => {
  const { failure, lines } = await runOn(queuing('begins a round'), earlyRead)
  t.is(failure, undefined)
  t.deepEqual(lines.at(-1)?.reads?.served, [READ])
  t.deepEqual(lines.find(({ action }) => action === 'BeginReadRound')?.note, { queued: true })
  const replay = await runOn(queuing('begins a round'), replayOf(OPTIONS, lines))
  t.deepEqual([replay.skipped, replay.lines], [0, lines])
})

test('a queued read must not be served on an acknowledgment from before it began', async (t) => {
  const { failure } = await runOn(queuing('serves the read'), earlyRead)
  t.is(failure && failureName(failure), 'ServeRead.unconfirmed')
})

test('a queued read is followed if its leader numbers its rounds only in messages', async (t) => {
  const respond = queuing('begins a round', (state) => without(state, 'readRound'))
  const { failure, lines } = await runOn(respond, earlyRead)
  t.is(failure, undefined)
  t.deepEqual(lines.at(-1)?.reads?.served, [READ])
})

test('a leader may crash just after it has begun the round for a queued read', async (t) => {
  const { lines } = await runOn(queuing('begins a round'), earlyRead)
  const end = lines.findIndex(({ action }) => action === 'BeginReadRound')
  const crashing = lines
    .slice(0, end)
    .map((line, k) => (k === end - 1 ? { ...line, note: { crash: 9 } } : line))
  const respond = queuing('begins a round')
  const crashesLast = (line: string): string => {
    const response = respond(line.replace(',"crash":9', ''))
    if (!line.includes('"crash"')) return response
    const { state } = parse(respond('{"event":{"server":"s1","action":"Restart"}}'))
    return JSON.stringify({ state, sent: parse(response).sent })
  }
  t.like(await runOn(crashesLast, replayOf(OPTIONS, crashing)), { failure: undefined, skipped: 0 })
})

test('the round for a queued read may first show in a later heartbeat', async (t) => {
  const respond = queuing('begins a round', (state) =>
    without(state, 'readRound', 'readIndex', 'readAcks', 'leaseWindow'),
  )
  // This adapter omits a readRound of 0, and sends nothing in the step of its first commit.
  const sendsLater = (line: string): string => {
    const response = respond(line.replace(/"type":"AppendEntries\w+"/, '"readRound":0,$&'))
    const isCommit =
      line.includes('HandleAppendEntriesResponse') && response.includes('"commitIndex":2')
    return isCommit
      ? JSON.stringify({ ...parse(response), sent: [] })
      : response.replaceAll(',"readRound":0', '')
  }
  const { failure, lines } = await runOn(sendsLater, earlyRead)
  t.is(failure, undefined)
  t.is(lines[lines.findIndex(hasNoInput) + 1]?.action, 'AppendEntries')
})
