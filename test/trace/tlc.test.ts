import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../src/cli/program.ts'
import { type ItfState, type ItfValue } from '../../src/trace/itf.ts'
import { readSpecRun } from '../../src/trace/tlc.ts'
import { specIo } from '../cli/specIo.ts'

/** Converts a value as TLC's Json module does, turning non-string keys into strings. */
const jsonOf = (value: ItfValue): unknown => {
  if (typeof value === 'bigint') return Number(value)
  if (typeof value !== 'object') return value
  switch (value._tag) {
    case 'Sequence':
    case 'Tuple':
    case 'Set':
      return value.items.map(jsonOf)
    case 'Map':
      return Object.fromEntries(
        value.pairs.map(([key, image]) => [
          typeof key === 'string' ? key : JSON.stringify(jsonOf(key)),
          jsonOf(image),
        ]),
      )
    case 'Record':
      return fieldsOf(value.fields)
    case 'Unserializable':
      return value.text
  }
}

const fieldsOf = (fields: Readonly<Record<string, ItfValue>>): Readonly<Record<string, unknown>> =>
  Object.fromEntries(Object.entries(fields).map(([name, of]) => [name, jsonOf(of)]))

const golden = readSpecRun(readFileSync('traces/walks/seed1.itf.json', 'utf8'))

const states: readonly ItfState[] = golden._tag === 'Right' ? golden.right.states : []

/** The states of a golden trace in TLC's JSON format. */
const numbered = states.map(({ variables }, k) => [k + 1, fieldsOf(variables)] as const)

const actions = states.slice(1).map(({ action, picks }, k) => {
  const context = fieldsOf(picks)
  return [
    numbered[k],
    { name: action, location: {}, context, parameters: Object.keys(context) },
    numbered[k + 1],
  ] as const
})

const check = async (document: unknown) => {
  const { io, stdout, stderr } = specIo({ 'run.json': JSON.stringify(document) })
  const code = await main(['check', 'run.json', '--verbose'], io)
  return { code, output: stdout() + stderr() }
}

test('a TLC trace conforms, and the report says that sent messages were not observed', async (t) => {
  t.true(states.length > 10)
  const { code, output } = await check({ action: actions.toReversed(), state: numbered })
  t.is(code, 0, output)
  t.regex(output, /never observed [^]*sent: all fields/)
})

test('a TLC trace with a step that the specification does not allow fails the check', async (t) => {
  const { code, output } = await check({ action: actions.slice(1), state: numbered })
  t.is(code, 1, output)
})

test('the step that closes the cycle of a TLC lasso is omitted', (t) => {
  const back = [numbered[2], actions[0]?.[1], numbered[0]]
  const run = readSpecRun(
    JSON.stringify({ action: [...actions.slice(0, 2), back], state: numbered.slice(0, 3) }),
  )
  t.is(run._tag === 'Right' && run.right.states.length, 3)
})

const [first] = actions

for (const [description, action, message] of [
  ['no steps', [], /^run\.json: action is empty, expected at least one step\n/],
  [
    'a malformed step',
    [1],
    /^run\.json: action\[0\] is 1, expected \[state, action, state\]; export .*\n/,
  ],
  [
    'an action that has no arguments',
    [[first?.[0], { name: 'Timeout' }, first?.[2]]],
    /^run\.json: action\[0\] \(Timeout\) has no arguments, expected them in "context"/,
  ],
  [
    'an action from another specification',
    [[first?.[0], { name: 'Elect', context: { i: 's1' } }, first?.[2]]],
    /^run\.json: step 1, Elect: action is "Elect", expected one of /,
  ],
  [
    'an invalid argument value',
    [[first?.[0], { name: 'Timeout', context: { i: null } }, first?.[2]]],
    /^run\.json: the parameters of Timeout\.i: found null, expected a boolean, /,
  ],
  [
    'an invalid variable value',
    [[[1, { x: 1.5 }], { name: 'Timeout', context: { i: 's1' } }, first?.[2]]],
    /^run\.json: state 1\.x: found 1\.5, expected an integer/,
  ],
] as const)
  test(`rejects a TLC trace with ${description}`, async (t) => {
    const { code, output } = await check({ action, state: [] })
    t.is(code, 2)
    t.regex(output, message)
  })
