/**
 * Checks that each action of Next has the same name, module and parameters in the specification, the
 * core and the tests.
 */
import { existsSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { type BoundName, boundNames, kindOf, parametersOf } from '../src/mapping/Correspondence.ts'
import { eventsIn } from '../src/conform/StepReplay.ts'
import { internalActions, eventActions } from '../src/raft/step.ts'
import type { OperatorDefinition, Expr } from '../src/tla/Embedding.ts'
import type { Specification } from '../src/tla/Tla.ts'
import { ACTIONS, isSend } from '../src/trace/RaftTrace.ts'
import { configText, loadModel } from './spec/loadModel.ts'
import { PACKAGE_ROOT } from '../src/cli/io/PackagePaths.ts'

const specification = async (): Promise<Specification> =>
  (await loadModel(configText('Restart'))).machine.specification

const definitionOf = ({ definitions }: Specification, name: string): OperatorDefinition => {
  const found = definitions.get(name)
  if (found === undefined) throw new Error(`Raft.tla does not define ${name}`)
  return found
}

/** Returns the action that a disjunct of Next applies inside its existential quantifiers. */
const actionOf = (disjunct: Expr): OperatorDefinition => {
  if (disjunct.kind === 'Exists') return actionOf(disjunct.body)
  if (disjunct.kind === 'Apply') return disjunct.definition
  throw new Error(`expected each disjunct of Next to apply an action, but found ${disjunct.kind}`)
}

const actionsOfNext = async (): Promise<readonly OperatorDefinition[]> => {
  const { body } = definitionOf(await specification(), 'Next')
  return (body.kind === 'Or' ? body.items : [body]).map(actionOf)
}

const root = fileURLToPath(PACKAGE_ROOT)
const textOf = (path: string): string => readFileSync(`${root}${path}`, 'utf8')

test('Next lists the core’s actions and the network’s actions in the order of the action table', async (t) => {
  const actions = await actionsOfNext()
  t.deepEqual(
    actions.map(({ name }) => name),
    boundNames,
  )
  t.deepEqual(
    actions.filter(({ module }) => module === 'Network').map(({ name }) => name),
    boundNames.filter((name) => kindOf(name) === 'network'),
  )
})

test('each action has the same parameters in the specification and the action table', async (t) => {
  for (const { name, params } of await actionsOfNext()) {
    t.deepEqual(
      params.map((param) => param.name),
      [...parametersOf(name as BoundName)],
      name,
    )
  }
})

test('the specification and the step function have the same internal actions', async (t) => {
  const { body } = definitionOf(await specification(), 'InternalActions')
  const named =
    body.kind === 'SetEnum'
      ? body.items.map((item) => (item.kind === 'String' ? item.value : item.kind))
      : []
  t.deepEqual(named.toSorted(), [...internalActions].toSorted())
})

test('every externally triggered action except Restart has an event that starts it', (t) => {
  const sessions = { clientIds: [1], sequenceNums: [1] }
  const domains = { servers: ['s1'], commands: ['x'], voterSets: [['s1']], ...sessions, maxLog: 1 }
  const started = eventsIn(domains).flatMap((event) => eventActions('s1', event))
  const external = ACTIONS.filter(
    (name) => kindOf(name) === 'rule' && !isSend(name) && !parametersOf(name).includes('m'),
  )
  t.deepEqual(
    external.filter((name) => !started.some(({ action }) => action === name)),
    // Restart is the only external action that no event triggers, because the host restarts a
    // server without calling `step`.
    ['Restart'],
  )
})

test('each rule is defined in the file named after its action’s TLA+ module', async (t) => {
  const withRules = (await actionsOfNext()).filter(({ module }) => module !== 'Network')
  for (const { name, module } of withRules) {
    t.regex(textOf(`src/raft/${module}.ts`), new RegExp(`export const ${name}: Rule<`), name)
  }
})

test('each rule appears in the test file for its module', async (t) => {
  const withRules = (await actionsOfNext()).filter(({ module }) => module !== 'Network')
  for (const { name, module } of withRules) {
    const file = `test/raft/${module}.test.ts`
    const isTested = existsSync(file) && new RegExp(`\\b${name}\\b`).test(textOf(file))
    t.true(isTested, `add a test of ${name} to ${file}`)
  }
})
