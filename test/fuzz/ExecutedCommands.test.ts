/** Tests the comparison of `executed` with the session rules, on a single server. */
import test from 'ava'
import { recordedSchedule } from '../../src/fuzz/RecordedSchedule.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import { isSessionRequest, toEntries } from '../../src/raft/Log.ts'
import type { Session } from '../../src/raft/StateMachine.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { coreAdapter } from './coreAdapter.ts'
import { runOn } from './Runs.ts'

type Input = Omit<TraceLine, 'server'>

const ELECT: Input = { action: 'Timeout' }
const REGISTER: Input = { action: 'RegisterClient' }
const request = (c: number, n: number, v: string): Input => ({
  action: 'SessionRequest',
  args: { c, n, v },
})

/** Returns the core, which reports `executed` but not its sessions. */
const coreWith = (rules: Rules = {}) =>
  coreAdapter({
    grain: 'step',
    executes: true,
    rules,
    show: ({ role, currentTerm, log, snapshot, commitIndex, lastApplied }) => ({
      role,
      currentTerm,
      log,
      snapshot,
      commitIndex,
      lastApplied,
    }),
  })

const mutant = (name: string) => coreWith(mutants.find((each) => each.name === name)?.replaces)

const failureOf = async (respond: (line: string) => string, ...inputs: readonly Input[]) => {
  const { failure, skipped = 0 } = await runOn(respond, {
    cluster: { servers: ['s1'], options: ['Compaction', 'ClientSessions'], maxSessions: 2 },
    schedule: recordedSchedule([ELECT, REGISTER, ...inputs].map((it) => ({ server: 's1', ...it }))),
    mode: 'schedule',
  })
  return skipped === 0 ? failure : 'skipped'
}

const wrong = (lastApplied: number, executed: string | null, expected: string | null) => ({
  kind: 'execution',
  server: 's1',
  lastApplied,
  executed,
  expected: [expected],
})

const EXECUTED_TWICE = { kind: 'checked', names: ['ExecutedAtMostOnce'] }

test('a request that the session rules exclude must not be executed', async (t) => {
  const retries = [request(1, 1, 'x'), request(1, 2, 'y'), request(1, 1, 'x')]
  t.deepEqual(await failureOf(mutant('SupersededRequestExecuted'), ...retries), EXECUTED_TWICE)
})

test('clients need not register, but a retry must not be executed after its session expires', async (t) => {
  const unregistered = [request(7, 1, 'x'), request(7, 2, 'y'), request(7, 1, 'x')]
  t.is(await failureOf(mutant('UnknownSessionOpened'), ...unregistered), undefined)
  t.is(await failureOf(coreWith(), ...unregistered), undefined)
  const expired = [request(1, 1, 'x'), REGISTER, REGISTER, request(3, 1, 'y'), request(1, 1, 'x')]
  t.deepEqual(await failureOf(mutant('UnknownSessionOpened'), ...expired), EXECUTED_TWICE)
})

test('a session may reject a gap in its sequence, but not its next request', async (t) => {
  const rejectingGaps = (next: number) =>
    coreWith({
      ApplyEntry: (constants, s, parameters) => {
        const entry = toEntries(s.log)[s.lastApplied]
        const isGap = entry !== undefined && isSessionRequest(entry) && entry.sequenceNum > next
        const sessions = isGap ? [] : s.machine.sessions
        return ApplyEntry(constants, { ...s, machine: { ...s.machine, sessions } }, parameters)
      },
    })
  t.is(await failureOf(rejectingGaps(1), request(1, 2, 'y')), undefined)
  t.deepEqual(await failureOf(rejectingGaps(0), request(1, 1, 'x')), wrong(2, null, 'x'))
})

test('a new request must be executed, whatever other sessions have used its number', async (t) => {
  const sharesNumbers = coreWith({
    ApplyEntry: (constants, s, parameters) => {
      const sequenceNum = Math.max(...s.machine.sessions.map((each) => each.sequenceNum))
      const sessions = s.machine.sessions.map((each): Session => ({ ...each, sequenceNum }))
      return ApplyEntry(constants, { ...s, machine: { ...s.machine, sessions } }, parameters)
    },
  })
  const inputs = [REGISTER, request(1, 1, 'x'), request(2, 1, 'y')]
  t.deepEqual(await failureOf(sharesNumbers, ...inputs), wrong(4, 'x', 'y'))
})

test('a correct server passes, whichever session expires and whichever fields it omits', async (t) => {
  const inputs: readonly Input[] = [
    REGISTER,
    request(1, 1, 'a'),
    request(2, 1, 'b'),
    { action: 'TakeSnapshot' },
    request(1, 1, 'retry'),
    REGISTER,
    request(1, 2, 'c'),
    request(2, 2, 'd'),
    { action: 'Restart' },
    ELECT,
    { action: 'ClientRequest', args: { v: 'e' } },
  ]
  t.is(await failureOf(coreWith(), ...inputs), undefined)
  t.is(await failureOf(mutant('DuplicateDoesNotPreventExpiry'), ...inputs), undefined)
  const core = coreWith()
  const withoutClientIds = (line: string) => core(line).replaceAll(/,"clientId":\d+/g, '')
  t.is(await failureOf(withoutClientIds, ...inputs), undefined)
})

test('a request that a later one has overtaken may be executed, but only once', async (t) => {
  const concurrent = mutant('SupersededRequestExecuted')
  const overtaken = [request(1, 2, 'y'), request(1, 1, 'x')]
  t.is(await failureOf(concurrent, ...overtaken), undefined)
  t.is(await failureOf(coreWith(), ...overtaken), undefined)
  t.like(await failureOf(concurrent, ...overtaken, request(1, 2, 'y')), EXECUTED_TWICE)
})
