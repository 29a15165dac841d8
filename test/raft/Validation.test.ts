import assert from 'node:assert/strict'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { array, number, string, unknown } from 'io-ts'
import { initialServer } from '../../src/raft/Disk.ts'
import type { BatchableEvent, Event } from '../../src/raft/Event.ts'
import { defaultPolicy, type Policy } from '../../src/raft/Policy.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { configure } from '../../src/raft/Settings.ts'
import { step } from '../../src/raft/step.ts'
import { encodeMachine, isEncodingOf } from '../../src/raft/TypedMachine.ts'
import { aLeader, threeServers } from './Fixtures.ts'
import { actions, on } from './Stepping.ts'

/** Returns a function that lists the actions that the only server of a cluster takes for an event. */
const leaderWith = (...options: readonly OptionName[]) => {
  const configured = configure({
    initialVoters: ['s1'],
    options: ['LeaderNoOp', ...options],
    machine: {
      codecs: { state: number, command: number, response: number },
      initial: 0,
      apply: (response, state) => ({ state, response }),
    },
  })
  assert(E.isRight(configured))
  const constants = configured.right
  const { server } = step(constants, initialServer(constants, 's1'), { _tag: 'ElectionTimeout' })
  return (event: Event) => step(constants, server, event).labels.map(({ action }) => action)
}

const request = { _tag: 'SessionRequest', clientId: 1, sequenceNum: 1, value: '7' } as const

test('a client id or sequence number must be an integer from 1 to 2^48', (t) => {
  const take = leaderWith('ClientSessions')
  t.is(take(request)[0], 'SessionRequest')
  for (const n of [0, -0, -1, 1.5, NaN, Infinity, 2 ** 48 + 1]) {
    t.deepEqual(take({ ...request, sequenceNum: n }), [])
    t.deepEqual(take({ ...request, clientId: n }), [])
  }
})

test('a command must encode a value that its codec accepts', (t) => {
  const take = leaderWith('ClientSessions')
  t.is(take({ _tag: 'ClientRequest', value: '7' })[0], 'ClientRequest')
  for (const value of ['', 'seven', '"7"', 'null', JSON.parse('7') as string]) {
    t.deepEqual(take({ _tag: 'ClientRequest', value }), [])
    t.deepEqual(take({ ...request, value }), [])
  }
})

test('a command may be nested 64 levels deep, whatever its codec allows', (t) => {
  const nested = (levels: number) => `${'['.repeat(levels - 1)}{"a":null}${']'.repeat(levels - 1)}`
  t.deepEqual(
    [64, 65, 100_000].map((levels) => isEncodingOf(unknown, nested(levels))),
    [true, false, false],
  )
})

test('a batch with a malformed request appends nothing, but still completes its writes', (t) => {
  const events: readonly BatchableEvent[] = [
    { _tag: 'RegisterClient' },
    { _tag: 'WriteCompleted' },
    { ...request, sequenceNum: 0 },
  ]
  t.deepEqual(leaderWith('ClientSessions', 'AsynchronousStorage')({ _tag: 'Batch', events }), [
    'CompleteWrite',
    'AdvanceCommitIndex',
    'ApplyEntry',
  ])
})

test('a new member must have a valid id', (t) => {
  const changes = (server: string) => [
    leaderWith('JointConsensus')({ _tag: 'ChangeConfiguration', newVoters: ['s1', server] })[0],
    leaderWith('JointConsensus', 'CatchUp')({ _tag: 'AddLearner', server })[0],
    leaderWith('SingleServerChanges')({ _tag: 'AddServer', server })[0],
  ]
  t.deepEqual(changes('s2'), ['ChangeConfiguration', 'AddLearner', 'AddServer'])
  for (const id of ['', 's 2', 'sé', 's2\n', 's'.repeat(256)])
    t.deepEqual(changes(id), [undefined, undefined, undefined])
})

test('a policy cannot send a negative or fractional number of entries', (t) => {
  for (const n of [-1, -0.5, 0.5, NaN]) {
    const policy: Policy = { ...defaultPolicy, pace: (_s, label) => [{ ...label, n }] }
    t.deepEqual(
      actions(
        on(
          aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }),
          { _tag: 'HeartbeatTimeout' },
          threeServers(),
          policy,
        ),
      ),
      [],
    )
  }
})

test('a response that a session can save shares no memory with a large command', (t) => {
  let response = ['short']
  const codecs = { state: number, command: string, response: array(string) }
  const { apply } = encodeMachine({ codecs, initial: 0, apply: (state) => ({ state, response }) })
  const copy = apply(0, JSON.stringify('x'.repeat(3000))).response
  t.deepEqual(copy, response)
  t.not(copy, response)
  // A value that cannot be cloned must not stop the server.
  response = new Proxy(response, {})
  t.is(apply(0, JSON.stringify('x'.repeat(3000))).response, response)
})
