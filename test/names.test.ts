/**
 * One name everywhere: the actions of Next, as our own parser reads them, are the rules of the core
 * and the network's actions, in files of the same name, with the same parameters, tested, and told of
 * in a page.
 */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { type BoundName, boundNames, kindOf, parametersOf } from '../src/mapping/Correspondence.ts'
import { eventsIn } from '../src/conform/transitions/StepReplay.ts'
import { internalActions, opening } from '../src/raft/step.ts'
import type { Definition, Expr } from '../src/tla/Embedding.ts'
import type { Specification } from '../src/tla/Tla.ts'
import { ACTIONS, isSend } from '../src/trace/RaftTrace.ts'
import { configText, loadModel } from './spec/loadModel.ts'

const specification = async (): Promise<Specification> =>
  (await loadModel(configText('Restart'))).machine.specification

const definitionOf = ({ definitions }: Specification, name: string): Definition => {
  const found = definitions.get(name)
  if (found === undefined) throw new Error(`Raft.tla defines no ${name}`)
  return found
}

/** The action that a disjunct of Next takes: below its quantifiers there is nothing else. */
const actionOf = (disjunct: Expr): Definition => {
  if (disjunct.kind === 'Exists') return actionOf(disjunct.body)
  if (disjunct.kind === 'Apply') return disjunct.definition
  throw new Error(`a disjunct of Next is no action but ${disjunct.kind}`)
}

const actionsOfNext = async (): Promise<readonly Definition[]> => {
  const { body } = definitionOf(await specification(), 'Next')
  return (body.kind === 'Or' ? body.items : [body]).map(actionOf)
}

const root = fileURLToPath(new URL('../../', import.meta.url))
const textOf = (path: string): string => readFileSync(`${root}${path}`, 'utf8')

test('the actions of Next are those of the table and the network’s, in this order', async (t) => {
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

test('each action has the parameters that the table says', async (t) => {
  for (const { name, params } of await actionsOfNext()) {
    t.deepEqual(
      params.map((param) => param.name),
      [...parametersOf(name as BoundName)],
      name,
    )
  }
})

test('the internal actions of the specification are those of step', async (t) => {
  const { body } = definitionOf(await specification(), 'InternalActions')
  const named =
    body.kind === 'SetEnum'
      ? body.items.map((item) => (item.kind === 'String' ? item.value : item.kind))
      : []
  t.deepEqual(named.toSorted(), [...internalActions].toSorted())
})

test('step begins with each action that something from outside asks for', (t) => {
  const sessions = { clientIds: [1], sequenceNums: [1] }
  const domains = { servers: ['s1'], commands: ['x'], voterSets: [['s1']], ...sessions, maxLog: 1 }
  const begun = eventsIn(domains).flatMap((event) => opening('s1', event))
  const asked = ACTIONS.filter(
    (name) => kindOf(name) === 'rule' && !isSend(name) && !parametersOf(name).includes('m'),
  )
  t.deepEqual(
    asked.filter((name) => !begun.some(({ action }) => action === name)),
    // A restart is no step.
    ['Restart'],
  )
})

test('each rule stands in the file that is named as the module of its action', async (t) => {
  const withRules = (await actionsOfNext()).filter(({ module }) => module !== 'Network')
  for (const { name, module } of withRules) {
    t.regex(textOf(`src/raft/${module}.ts`), new RegExp(`export const ${name}: Rule<`), name)
  }
})

test('each rule has tests in the file of its module', async (t) => {
  const withRules = (await actionsOfNext()).filter(({ module }) => module !== 'Network')
  for (const { name, module } of withRules) {
    t.regex(textOf(`test/raft/${module}.test.ts`), new RegExp(`\\b${name}\\b`), name)
  }
})

test('each action has a heading in the page of its module', async (t) => {
  for (const { name, module } of await actionsOfNext()) {
    t.regex(textOf(`docs/${module}.md`), new RegExp(`^#+ .*\\b${name}\\b`, 'm'), name)
  }
})
