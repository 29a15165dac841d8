/**
 * Checks that docs/basic behaves like the full specification and core with all options disabled.
 */
import { existsSync, readFileSync } from 'node:fs'
import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { map, type Option } from 'fp-ts/lib/Option.js'
import * as basic from '../../docs/basic/Raft.ts'
import { specializeSpec } from '../../scripts/generate/fold/Specification.ts'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { conform } from '../../src/conform/conform.ts'
import { memoSpecRunner } from '../../src/conform/memoSpecRunner.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import type { Rule } from '../../src/raft/Rule.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { constantsOf, optionsNamed } from '../../src/raft/Server.ts'
import { compile, explore } from '../../src/tla/Tla.ts'
import { configText, loadModel } from '../spec/loadModel.ts'
import { slowTest, sweep } from '../Sweep.ts'
import { toFullEffect, toFullServer } from './FullCore.ts'

/** A model in which every action of basic Raft occurs. */
const MODEL = 'PlainRaft'

const textOf = (file: string): string => readFileSync(file, 'utf8')

const expected = JSON.parse(textOf('spec/models/expected.json')) as Readonly<
  Record<string, { readonly generated: number; readonly distinct: number; readonly depth: number }>
>

const countsOf = async (model: string, read: (file: string) => string | undefined) => {
  const machine = compile({
    grammar: await readGrammar(),
    read: (module) => {
      const [file, text] = [`${module}.tla`, read(`${module}.tla`)]
      return text === undefined ? undefined : { file, text }
    },
    root: 'MCRaft',
    config: { file: `${model}.cfg`, text: read(`${model}.cfg`) ?? '' },
  })
  if (isLeft(machine)) throw new Error(machine.left.message)
  const explored = explore(machine.right)
  if (isLeft(explored)) throw new Error(explored.left.message)
  const { generated, distinct, depth } = explored.right.outcome
  return { generated, distinct, depth }
}

test('basic Raft has the same state counts as the full specification without options', async (t) => {
  const read = (file: string) =>
    existsSync(`docs/basic/${file}`) ? textOf(`docs/basic/${file}`) : undefined
  t.like(expected[MODEL], await countsOf(MODEL, read))
})

/** Models that together enable every option. */
const WITH_OPTIONS = [
  'TogetherWrites',
  'AppliedLateMachine',
  'TogetherStorage',
  'LeaseTransfer',
  'TogetherSessions',
]

for (const model of sweep(WITH_OPTIONS, 1))
  test(`specializing the specification to the options of ${model} preserves its state counts`, async (t) => {
    const config = configText(model)
    const [, named = ''] = /^ {2}Options = \{(.*)\}$/m.exec(config) ?? []
    const options = named.split(', ').map((name) => name.replace(/"/g, ''))
    const models = new Map([[model, config]])
    const { texts } = specializeSpec(await readGrammar(), textOf, models, options)
    // Membership changes need SequencesExt to find the latest configuration in a log.
    const read = (file: string) => texts.get(file)?.replace('Sequences, TLC', '$&, SequencesExt')
    t.like(expected[model], await countsOf(model, read))
  })

test('every option is enabled in at least one specialized model', (t) => {
  const configs = WITH_OPTIONS.map((model) => configText(model)).join('\n')
  t.deepEqual(
    Object.keys(optionsNamed([])).filter((option) => !configs.includes(`"${option}"`)),
    [],
    'add a model with these options to WITH_OPTIONS in this test',
  )
})

type BasicRule = (constants: Constants, s: basic.Server, argument: never) => Option<basic.Step>

const toFullRule =
  (rule: BasicRule): Rule<object> =>
  (constants, server, argument) =>
    pipe(
      rule(constants, server as basic.Server, argument as never),
      map((step) => ({
        server: toFullServer(constants, step.server),
        effects: step.effects.map(toFullEffect),
      })),
    )

const { initialServer: initialBasicServer, ...basicRules } = basic

slowTest('the basic core conforms to the full specification without options', async (t) => {
  const { machine, leavesOut } = await loadModel(configText(MODEL))
  const rules = Object.fromEntries(
    Object.entries(basicRules).map(([name, rule]) => [name, toFullRule(rule)]),
  )
  const compared = conform({ name: MODEL, spec: memoSpecRunner(machine), leavesOut }, { rules })
  if (isLeft(compared)) throw new Error(compared.left)
  const { difference, complete, actions } = compared.right
  t.is(difference, undefined)
  t.true(complete)
  const occurred = actions.filter((one) => one.kind !== 'network' && one.occurred > 0)
  t.deepEqual(occurred.map(({ action }) => action).toSorted(), Object.keys(rules).toSorted())
})

test('the basic core and the full core have the same initial state', (t) => {
  const constants = constantsOf(['s1', 's2'])
  const server = toFullServer(constants, initialBasicServer(constants, 's1'))
  t.deepEqual(server, initialServer(constants, 's1'))
})
