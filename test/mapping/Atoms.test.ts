import test from 'ava'
import { atomsOf, numberConstant } from '../../src/mapping/Atoms.ts'
import { createInterner } from '../../src/tla/Embedding.ts'
import type { ConfigValue } from '../../src/tla/Tla.ts'
import { constantsOnly, projected } from './SmallModel.ts'

const text = (value: string): ConfigValue => ({ kind: 'String', value })
const model = (name: string): ConfigValue => ({ kind: 'ModelValue', name })
const set = (...items: readonly ConfigValue[]): ConfigValue => ({ kind: 'Set', items })
const number = (value: number): ConfigValue => ({ kind: 'Number', value })

const valid = {
  Server: set(text('s1'), text('s2')),
  InitialVoters: set(text('s1')),
  VoterSets: set(set(text('s2'))),
  ClientId: set(number(2)),
  SequenceNum: set(number(1)),
  MaxSessions: number(3),
  Value: set(model('x')),
  Nil: model('Nil'),
  Options: set(),
}
const atoms = (constants: Readonly<Record<string, ConfigValue>>) =>
  atomsOf(constantsOnly(constants), createInterner())

test('server IDs and commands round-trip through TLA+ values, and unknown servers are rejected', (t) => {
  const { server, command: value } = projected().atoms
  t.is(server.gamma(server.alpha('s2')), 's2')
  t.is(value.gamma(value.alpha('y')), 'y')
  t.throws(() => server.alpha('s9'), { message: 'the model has no such server' })
  t.throws(() => server.gamma(7), { message: 'the model has no such server' })
})

test('rejects a model that is missing a required constant and names the constant', (t) => {
  const { Nil: _, ...others } = valid
  t.throws(() => atoms(others), {
    message: 'Raft does not declare the constant Nil, which conform requires',
  })
})

test('rejects a model constant of the wrong type', (t) => {
  t.throws(() => atoms({ ...valid, Server: text('s1') }), {
    message: 'the constant Server must be a set',
  })
  t.throws(() => atoms({ ...valid, Server: set(number(1)) }), {
    message: 'servers, commands, and Nil must be model values or strings',
  })
})

test('rejects a model in which two servers have the same name', (t) => {
  t.throws(() => atoms({ ...valid, Server: set(text('s1'), model('s1')) }), {
    message: 'two servers in the model have the same name',
  })
})

test('numberConstant returns undefined for a missing or non-integer constant', (t) => {
  t.is(numberConstant(constantsOnly({ MaxLog: number(3) }), 'MaxLog'), 3)
  t.is(numberConstant(constantsOnly({ MaxLog: text('3') }), 'MaxLog'), undefined)
  t.is(numberConstant(constantsOnly({}), 'MaxLog'), undefined)
})
