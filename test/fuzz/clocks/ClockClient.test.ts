import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { createClient } from '../../../src/fuzz/Client.ts'
import { withClocks } from '../../../src/fuzz/clocks/ClockClient.ts'
import {
  asRequested,
  createTranscript,
  hasNoInput,
  headerOf,
} from '../../../src/fuzz/Transcript.ts'
import type { AdapterInput } from '../../../src/trace/Adapter.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import { inMemoryAdapter } from '../coreAdapter.ts'

const CLUSTER = { servers: ['s1', 's2', 's3'], options: [] }
const READY = { ready: true, does: [], can: ['clock'] } as const
const IDLE = { refused: 'idle' }

const step = (role: string, currentTerm: number, sent: readonly object[] = [], fields = {}) => ({
  state: { role, currentTerm, ...fields },
  sent,
})
const to = (type: string, term: number, ...dests: readonly string[]) =>
  dests.map((dest) => ({ type, term, dest }))
const votes = (term: number) => to('RequestVoteRequest', term, 's2', 's3')
const heartbeats = (...dests: readonly string[]) => to('AppendEntriesRequest', 1, ...dests)

const receive = (fields: Required<Pick<ObservedMessage, 'type'>> & ObservedMessage) => ({
  action: `Handle${fields.type}` as const,
  received: { message: { source: 's2', term: 1, ...fields, dest: 's1' } },
})

/** Returns a function that gives s1 an input, answers its events from a script, and describes the outcome. */
const serverWith = async (state?: object) => {
  let script: object[] = [READY]
  let events: string[] = []
  const respond = (line: string): string => {
    const { event } = JSON.parse(line) as { event?: { action: string; args?: { j?: string } } }
    if (event) events.push([event.action, event.args?.j].join(' ').trim())
    return JSON.stringify(script.shift() ?? IDLE)
  }
  const limits = { initTimeout: 1, responseTimeout: 1 }
  const client = withClocks(createClient(() => inMemoryAdapter(respond), limits))
  const { observe } = createTranscript(headerOf(CLUSTER), READY)
  const give = async (given: Omit<AdapterInput, 'server'>, ...responses: readonly object[]) => {
    ;[script, events] = [[...responses], []]
    const input = { server: 's1', ...given }
    const response = E.toUnion(await client.send(input))
    const lines = 'state' in response ? observe(input, response) : []
    return { events, response, lines, actions: lines.map(({ action }) => action) }
  }
  await client.begin(CLUSTER)
  if (state) await give({ action: 'ClientRequest' }, state)
  return give
}

test('an election timeout passes time until the server campaigns, and each step gets a line', async (t) => {
  const give = await serverWith()
  const { events, lines, actions } = await give(
    { action: 'Timeout' },
    step('Follower', 0, [], { lastApplied: 0 }),
    step('Candidate', 1, votes(1)),
  )
  t.deepEqual(events, ['PassTime', 'PassTime'])
  t.deepEqual(actions, [undefined, 'Timeout'])
  // A replay gives the input once, even if the run ended at its first line.
  t.deepEqual(lines.map(hasNoInput), [false, true])
  t.is(lines.map(asRequested)[0]?.action, 'Timeout')
})

test('a candidate that only repeats its requests has not timed out', async (t) => {
  const give = await serverWith(step('Candidate', 1))
  const repeated = step('Candidate', 1, votes(1))
  const { actions } = await give({ action: 'Timeout' }, repeated, step('Candidate', 2, votes(2)))
  t.deepEqual(actions, ['RequestVote', 'Timeout'])
})

test('an idle server has its calls fail, and lacks the timer if it stays idle', async (t) => {
  const { events, response } = await (await serverWith())({ action: 'Timeout' })
  t.deepEqual(events, ['PassTime', 'FailCalls s2', 'FailCalls s3', 'PassTime'])
  t.deepEqual(response, { refused: 'no timer for Timeout fired in 60 s' })
})

test('no further call fails once the first failure has ended the wait', async (t) => {
  const give = await serverWith()
  const { events } = await give({ action: 'Timeout' }, IDLE, step('Candidate', 1, votes(1)))
  t.deepEqual(events, ['PassTime', 'FailCalls s2'])
})

test('a heartbeat fails only the calls to a follower that the leader skips, and the next one is brief', async (t) => {
  const give = await serverWith(step('Leader', 1))
  const [toS2, toS3] = [step('Leader', 1, heartbeats('s2')), step('Leader', 1, heartbeats('s3'))]
  t.like(await give({ action: 'AppendEntries' }, toS2, toS2, toS3), {
    events: ['PassTime', 'PassTime', 'FailCalls s3'],
    response: { disturbance: undefined },
  })
  t.deepEqual((await give({ action: 'AppendEntries' }, toS2, toS3)).events, ['PassTime'])
})

test('a leader may step down and campaign instead of sending a heartbeat', async (t) => {
  const give = await serverWith(step('Leader', 1))
  t.like(await give({ action: 'AppendEntries' }, step('Candidate', 2, votes(2))), {
    actions: ['QuorumContactLapsed', 'Timeout'],
    response: { disturbance: 's1 started an election while time passed' },
  })
})

test('a crash interrupts the first step that time causes', async (t) => {
  const give = await serverWith()
  const { events, lines } = await give({ action: 'Timeout', crash: 1 }, step('Follower', 1))
  t.deepEqual(events, ['PassTime'])
  t.deepEqual(lines[0]?.actions, ['Timeout', 'Restart'])
})

for (const [action, role, before, after] of [
  ['LeaderContactLapsed', 'Follower', { heardFromLeader: true }, { heardFromLeader: false }],
  ['QuorumContactLapsed', 'Leader', {}, { role: 'Follower' }],
  ['LeaseLapsed', 'Leader', { leaseWindow: 'Open' }, { leaseWindow: 'Closed' }],
  ['AbortTransfer', 'Leader', { transferTarget: 's2' }, { transferTarget: null }],
] as const)
  test(`${action} passes time until the state shows it`, async (t) => {
    const give = await serverWith(step(role, 1, [], before))
    const { events, actions } = await give(
      { action },
      step(role, 1, [], before),
      step(role, 1, [], after),
    )
    t.deepEqual(events, ['PassTime', 'PassTime'])
    t.deepEqual(actions, [undefined, action])
  })

test('only the response that completes a quorum waits for the leader to commit', async (t) => {
  const leader = (commitIndex: number) => step('Leader', 1, [], { commitIndex, lastLogIndex: 1 })
  const give = await serverWith(step('Candidate', 1, [], { lastLogIndex: 0 }))
  const vote = receive({ type: 'RequestVoteResponse', voteGranted: true })
  t.deepEqual((await give(vote, step('Candidate', 1), leader(0))).actions, [vote.action, undefined])
  const ack = (source: string) =>
    receive({ type: 'AppendEntriesResponse', source, success: true, matchIndex: 1 })
  t.deepEqual((await give(ack('s2'), leader(0), leader(0), leader(1))).events.slice(1), [
    'PassTime',
    'PassTime',
  ])
  t.is((await give(ack('s3'), leader(0))).events.length, 1)
})

test('a response that the server acts on a little later has one line', async (t) => {
  const give = await serverWith(step('Leader', 1))
  const response = receive({ type: 'AppendEntriesResponse', term: 2, success: false })
  const { lines } = await give(response, step('Leader', 1), step('Follower', 2))
  t.like(lines, [{ action: response.action, state: { currentTerm: 2 } }])
  t.is(lines.length, 1)
})

test('an election that follows a message at once has a line of its own', async (t) => {
  const give = await serverWith(step('Leader', 1))
  const request = receive({ type: 'RequestVoteRequest', term: 2 })
  const sent = [...to('RequestVoteResponse', 2, 's2'), ...votes(3)]
  const { lines, actions } = await give(request, step('Candidate', 3, sent))
  t.deepEqual(actions, [request.action, 'Timeout'])
  t.deepEqual(
    lines.map((line) => line.sent?.length),
    [1, 2],
  )
})

test('a lost message disturbs the run, and a reported bug ends it', async (t) => {
  const give = await serverWith()
  const request = receive({ type: 'RequestVoteRequest' })
  t.like((await give(request, { lost: 'late' })).response, {
    disturbance: 'a message was lost: late',
  })
  const { response } = await give(
    { action: 'Timeout' },
    { bug: { name: 'deadlock', why: 'stuck' } },
  )
  t.like(response, { kind: 'crash', name: 'deadlock', message: 'stuck' })
})
