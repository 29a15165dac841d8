import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { type CoreSettings, configure, type OptionName } from '../../src/raft/Raft.ts'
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
