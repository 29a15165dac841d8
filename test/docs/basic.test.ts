/** `plain` is the specification, and the core, with no option on. */
import { existsSync, readFileSync } from 'node:fs'
import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { map, type Option } from 'fp-ts/lib/Option.js'
import * as plain from '../../docs/basic/Raft.ts'
import { foldedSpecification } from '../../scripts/generate/fold/Specification.ts'
import { readGrammar } from '../../src/cli/spec/grammar.ts'
import { conform } from '../../src/conform/transitions/conform.ts'
import { memoSpecRunner } from '../../src/conform/transitions/memoSpecRunner.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { type Effect, send } from '../../src/raft/Effect.ts'
import { type Entry, fromEntries } from '../../src/raft/Log.ts'
import type { Rule } from '../../src/raft/Rule.ts'
import {
  type Constants,
  constantsOf,
  forEachPeer,
  optionsNamed,
  type Role,
  type Server,
  type ServerId,
} from '../../src/raft/Server.ts'
import { compile, explore } from '../../src/tla/Tla.ts'
import { configText, loadModel } from '../spec/loadModel.ts'

/** A model in which every action occurs. */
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

test('plain Raft has the counts of the whole specification without options', async (t) => {
  const read = (file: string) =>
    existsSync(`docs/basic/${file}`) ? textOf(`docs/basic/${file}`) : undefined
  t.like(expected[MODEL], await countsOf(MODEL, read))
})

/** Each option is in one of them. */
const WITH_OPTIONS = ['TogetherWrites', 'AppliedLateMachine', 'TogetherStorage', 'LeaseTransfer']

for (const model of WITH_OPTIONS)
  test(`what pages show of options is true: folded with those of ${model}, it has the counts of the whole`, async (t) => {
    const config = configText(model)
    const [, named = ''] = /^ {2}Options = \{(.*)\}$/m.exec(config) ?? []
    const options = named.split(', ').map((name) => name.replace(/"/g, ''))
    const models = new Map([[model, config]])
    const { texts } = foldedSpecification(await readGrammar(), textOf, models, options)
    // Only configurations are looked for in a log.
    const read = (file: string) => texts.get(file)?.replace('Sequences, TLC', '$&, SequencesExt')
    t.like(expected[model], await countsOf(model, read))
  })

test('each option is folded in one of these models', (t) => {
  const configs = WITH_OPTIONS.map((model) => configText(model)).join('\n')
  t.deepEqual(
    Object.keys(optionsNamed([])).filter((option) => !configs.includes(`"${option}"`)),
    [],
  )
})

type PlainServer = ReturnType<typeof plain.initialServer>
type PlainStep = Extract<ReturnType<typeof plain.Restart>, { readonly _tag: 'Some' }>['value']
type PlainEffect = PlainStep['effects'][number]
type PlainRule = (constants: Constants, s: PlainServer, argument: never) => Option<PlainStep>

const entriesOf = (log: PlainServer['log']): readonly Entry[] =>
  log.entry === null ? [] : [...entriesOf(log.previous), log.entry]

/** What the whole core has besides, as it is without options. */
const wholeRole = (constants: Constants, id: ServerId, role: PlainServer['role']): Role => {
  if (role._tag === 'Follower') return { ...role, heardFromLeader: false }
  if (role._tag === 'Candidate') return { ...role, leadershipTransfer: false }
  const none = forEachPeer(constants, id, 0)
  const reads = { readRound: 0, readIndex: 0, readAcks: [], leaseWindow: 'Closed' } as const
  return { snapshotOffset: none, roundEnd: none, transferTarget: null, ...reads, ...role }
}

const wholeServer = (constants: Constants, after: PlainServer): Server => ({
  ...initialServer(constants, after.id),
  ...after,
  log: fromEntries(entriesOf(after.log)),
  machine: { sessions: [], ...after.machine },
  role: wholeRole(constants, after.id, after.role),
})

const wholeEffect = (effect: PlainEffect): Effect => {
  if (effect._tag !== 'Send') return effect
  const { message } = effect
  switch (message.type) {
    case 'RequestVoteRequest':
      return send({ ...message, leadershipTransfer: false })
    case 'AppendEntriesRequest':
      return send({ ...message, readRound: 0 })
    case 'AppendEntriesResponse':
      return send({ ...message, conflictTerm: 0, conflictIndex: 0, readRound: 0 })
    case 'RequestVoteResponse':
      return send(message)
  }
}

const whole =
  (rule: PlainRule): Rule<object> =>
  (constants, server, argument) =>
    pipe(
      rule(constants, server as PlainServer, argument as never),
      map((step) => ({
        server: wholeServer(constants, step.server),
        effects: step.effects.map(wholeEffect),
      })),
    )

const { initialServer: initialPlainServer, ...plainRules } = plain

test('conform finds the plain core equal to the specification without options', async (t) => {
  const { machine, leavesOut } = await loadModel(configText(MODEL))
  const rules = Object.fromEntries(
    Object.entries(plainRules).map(([name, rule]) => [name, whole(rule)]),
  )
  const compared = conform({ name: MODEL, spec: memoSpecRunner(machine), leavesOut }, { rules })
  if (isLeft(compared)) throw new Error(compared.left)
  const { difference, complete, actions } = compared.right
  t.is(difference, undefined)
  t.true(complete)
  const occurred = actions.filter((one) => one.kind !== 'network' && one.occurred > 0)
  t.deepEqual(occurred.map(({ action }) => action).toSorted(), Object.keys(rules).toSorted())
})

test('a server of the plain core starts as one of the whole core', (t) => {
  const constants = constantsOf(['s1', 's2'])
  const server = wholeServer(constants, initialPlainServer(constants, 's1'))
  t.deepEqual(server, initialServer(constants, 's1'))
})
