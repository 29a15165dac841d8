/** An `apply` that returns no state stops the server, and a corrected one recovers the data. */
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { FIRST_ENTRIES } from '../../../src/node/machine/EntryChecks.ts'
import { startNode, type StateMachine } from '../../../src/node/Node.ts'
import type { Json } from '../../../src/raft/EncodedMachine.ts'
import { defaultMaxResponseBytes } from '../../../src/raft/TypedMachine.ts'
import { ignoreWarning, memoryNetwork, memoryStorage, onLeader } from '../Helpers.ts'

type Machine = StateMachine<Json, string, null>

/** Starts a server that stores the command "keep", and calls `resultOf` for any other command. */
const start = async (
  t: ExecutionContext,
  resultOf: (state: Json) => unknown,
  stored: unknown[],
) => {
  const machine: Machine = {
    codecs: { state: io.unknown as io.Type<Json>, command: io.string, response: io.null },
    initial: [],
    apply: (state, command) =>
      command === 'keep'
        ? { state: [command], response: null }
        : (resultOf(state) as ReturnType<Machine['apply']>),
  }
  const node = await startNode({
    id: 's1',
    machine,
    storage: memoryStorage({ cluster: 'c', id: 's1', initialVoters: ['s1'] }, stored),
    transport: memoryNetwork().transport('s1'),
    electionTimeoutMs: 10,
    trace: '',
    warn: ignoreWarning,
  })
  node.stopped.catch(() => undefined)
  t.teardown(() => node.stop().catch(() => undefined))
  await onLeader([node], node.read)
  return node
}

const corrected = (state: Json) => ({ state, response: null })
const reject = () => Promise.reject(new Error('failure'))

const MISTAKES: readonly (readonly [string, (state: Json) => unknown, string])[] = [
  ['only a response', () => ({ response: null }), 'no state'],
  ['the bare state', (state) => state, 'no state'],
  ['undefined', () => undefined, 'no state'],
  ['null', () => null, 'no state'],
  ['a promise', (state) => Promise.resolve(corrected(state)), 'a promise'],
  ['a rejected promise', reject, 'a promise'],
  ['a promise as the state', () => ({ state: reject(), response: null }), 'a promise'],
]

const COMMANDS = [
  { name: 'one of the first commands' },
  { name: 'a later command', noOps: FIRST_ENTRIES },
  { name: 'a large command', command: 'x'.repeat(defaultMaxResponseBytes) },
  { name: 'a command in a session', hasSession: true },
]

for (const [mistake, resultOf, problem] of MISTAKES) {
  const errorAt = (index: number) => ({
    message: new RegExp(`^apply failed at entry ${index}: it returned ${problem}; expected`),
  })

  for (const { name, noOps = 1, command = '', hasSession = false } of COMMANDS)
    test(`a server stops if apply returns ${mistake} for ${name}`, async (t) => {
      const append = Array.from({ length: noOps }, () => ({ term: 1, value: null }))
      const stored = [{ currentTerm: 1, log: { keep: 0, append } }]
      const node = await start(t, resultOf, stored)
      await node.propose('keep')
      const session = { clientId: await onLeader([node], node.openSession), sequenceNum: 1 }
      const { lastLogIndex } = await node.status()
      const result = await node.propose(command, hasSession ? session : undefined)
      t.like(result, { left: { _tag: 'OutcomeUnknown' } })
      await t.throwsAsync(node.stopped, errorAt(lastLogIndex + 1))
      t.deepEqual(await (await start(t, corrected, stored)).read(), E.right(['keep']))
    })

  test(`a server does not start if apply returns ${mistake} during recovery`, async (t) => {
    const log = { keep: 0, append: [{ term: 1, value: '""' }] }
    await t.throwsAsync(
      start(t, resultOf, [{ currentTerm: 1, log }, { snapshotAt: 1 }]),
      errorAt(1),
    )
  })
}

for (const state of [null, 0, '', false, { state: 'a' }])
  test(`apply may return the state ${JSON.stringify(state)}, even without a response`, async (t) => {
    const node = await start(t, () => ({ state }), [])
    t.true(E.isRight(await node.propose('')))
    t.deepEqual(await node.read(), E.right(state))
  })
