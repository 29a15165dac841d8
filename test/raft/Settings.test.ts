import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { invariantViolated } from '../../src/raft/Invariant.ts'
import {
  type Constants,
  type CoreSettings,
  configure,
  diskChangeCodec,
  emptyDisk,
  messageCodec,
  type OptionName,
  recover,
  step,
} from '../../src/raft/Raft.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { counter } from './counter.ts'

const configured = (settings: Partial<CoreSettings<number, number, number>>) =>
  E.toUnion(
    E.map(({ machine, ...rest }: { readonly machine: { readonly initial: unknown } }) => ({
      ...rest,
      initial: machine.initial,
    }))(configure({ initialVoters: ['b', 'a'], machine: counter, ...settings })),
  )

test('configure sorts the voters, and defaults to basic Raft', (t) => {
  const voters = ['a', 'b']
  const basic = { servers: voters, initialVoters: voters, initial: 0, maxSessions: 64 }
  t.deepEqual(configured({}), { ...basic, options: optionsNamed([]) })
  t.deepEqual(configured({ options: new Set(['PreVote']), maxSessions: 1 }), {
    ...basic,
    options: optionsNamed(['PreVote']),
    maxSessions: 1,
  })
})

test('configure describes the first problem', (t) => {
  const state = new io.Type('zero', (n): n is number => n === 0, io.number.validate, io.identity)
  for (const [settings, start] of [
    [{ initialVoters: [] }, 'initialVoters is empty'],
    [{ initialVoters: ['a', 'a'] }, 'initialVoters has a duplicate: a, a'],
    [{ initialVoters: ['a', 'b c'] }, 'initialVoters has the id "b c"; expected a string of'],
    [{ options: ['Prevote' as OptionName] }, 'unknown option Prevote'],
    [{ options: ['LeaseRead'] }, 'LeaseRead requires ReadIndex and CheckQuorum'],
    [{ maxSessions: 0 }, 'maxSessions is 0'],
    [{ maxSessions: 1.5 }, 'maxSessions is 1.5'],
    [{ maxResponseBytes: 0 }, 'maxResponseBytes is 0'],
    [
      { machine: { ...counter, codecs: { ...counter.codecs, state }, initial: 1 } },
      "the machine's initial state is invalid; expected zero",
    ],
  ] as const) {
    const problem = configured(settings)
    t.is(typeof problem === 'string' && problem.slice(0, start.length), start)
  }
})

const withRegister = (settings: Partial<CoreSettings<never, never, never>>) =>
  E.getOrElseW(invariantViolated)(configure({ initialVoters: ['a'], ...settings }))

test("a plain string is a command of the default machine, but not of an application's", (t) => {
  const stateAfterX = (constants: Constants) =>
    [{ _tag: 'ElectionTimeout' } as const, { _tag: 'ClientRequest', value: 'x' } as const].reduce(
      (server, event) => step(constants, server, event).server,
      recover(constants, 'a', emptyDisk(constants)),
    )
  t.like(stateAfterX(withRegister({})), { commitIndex: 1, machine: { state: 'x' } })
  t.like(E.map(stateAfterX)(configure({ initialVoters: ['a'], machine: counter })), {
    right: { role: { _tag: 'Leader' }, log: { length: 0 } },
  })
})

test('maxResponseBytes applies to the default machine', (t) => {
  const { canSave } = withRegister({ maxResponseBytes: 4 }).machine
  t.deepEqual(['ab', 'abc'].map(canSave), [true, false])
})

test('without a machine, the codecs accept the commands and states of the register', (t) => {
  const change = (value: unknown) => ({ log: { keep: 0, append: [{ term: 1, value }] } })
  t.deepEqual(['x', 1].map(change).map(diskChangeCodec().is), [true, false])
  const snapshot = (state: unknown) => ({
    type: 'InstallSnapshotRequest',
    source: 'a',
    dest: 'b',
    term: 1,
    lastIncludedIndex: 1,
    lastIncludedTerm: 1,
    configuration: { voters: ['a', 'b'], newVoters: [], learners: [] },
    offset: 0,
    data: [{ sessions: [] }, { state }],
    done: true,
  })
  t.deepEqual(['x', null, 1].map(snapshot).map(messageCodec().is), [true, true, false])
})
