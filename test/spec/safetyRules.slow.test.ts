/**
 * Model checks the safety rules in `spec/SafetyRules.tla`. In the bounded models, the properties of
 * Figure 3 hold under all of the rules, and disabling any one rule leads to a violation. `npm run
 * verify -- oracles` cross-checks the results with TLC.
 */
import { readFileSync } from 'node:fs'
import test from 'ava'
import {
  SAFETY_RULE_MODELS,
  checkingSafetyRules,
  ruleCheckModels,
  safetyRuleModels,
  withoutSafetyRule,
} from '../oracles/SafetyRules.ts'
import { type Exploration, explore } from '../../src/tla/Tla.ts'
import { configText, loadRuleModel, moduleText } from './loadModel.ts'

const explored = async (root: 'MCSafetyRules' | 'MCRefinement', config: string): Promise<Exploration> => {
  // The MCSafetyRules models are so small that memoization costs more time than it saves.
  const memo = root === 'MCRefinement'
  const result = explore(await loadRuleModel(root, config), { memo })
  if (result._tag === 'Left') throw new Error(result.left.message)
  return result.right
}

for (const [model, { without, ...counts }] of Object.entries(safetyRuleModels())) {
  const config = readFileSync(`${SAFETY_RULE_MODELS}/${model}.cfg`, 'utf8')

  test(`${model}: the safety properties hold under all safety rules`, async (t) => {
    const wellFormed = `${config}PROPERTY StepsAreWellFormed\n`
    const { ending, generated, distinct, depth } = (await explored('MCSafetyRules', wellFormed)).outcome
    t.is(ending._tag, 'Complete')
    t.deepEqual({ generated, distinct, depth }, counts)
  })

  for (const [rule, expected] of Object.entries(without))
    test(`${model}: disabling ${rule} violates ${expected.property}`, async (t) => {
      const { outcome, states } = await explored(
        'MCSafetyRules',
        withoutSafetyRule(config, rule, expected),
      )
      t.is(outcome.ending._tag, 'Violated')
      t.is(states.length, expected.depth)
    })
}

/**
 * The maximum number of generated states for an MCRefinement model in this test. `npm run verify --
 * oracles` covers the larger models.
 */
const MAX_GENERATED = 60_000

for (const [model, counts] of Object.entries(ruleCheckModels())) {
  if (counts.generated > MAX_GENERATED) continue
  test(`the Raft specification follows every safety rule in the ${model} model`, async (t) => {
    const { outcome } = await explored('MCRefinement', checkingSafetyRules(configText(model)))
    const { ending, generated, distinct, depth } = outcome
    t.is(ending._tag, 'Complete')
    t.deepEqual({ generated, distinct, depth }, counts)
  })
}

test('every safety rule has a model that checks the effect of disabling it', (t) => {
  const [, stepRules = ''] =
    /^FollowsRules\(i\) ==\n((?: {2}.*\n)+)/m.exec(moduleText('MCSafetyRules.tla')) ?? []
  const [, readRules = ''] =
    /^MayServeRead\(t\) ==\n((?: {2}.*\n)+)/m.exec(moduleText('MCSafetyRules.tla')) ?? []
  const rules = [...`${stepRules}${readRules}`.matchAll(/\b([A-Z]\w+)\([it]\)/g)].map(([, name]) => name)
  const disabled = Object.values(safetyRuleModels()).flatMap(({ without }) => Object.keys(without))
  const partsOfRules = ['TermNeverDecreases', 'VoteAdoptsTerm', 'ConfigurationsOf']
  t.is(rules.length, 17)
  t.deepEqual([...rules, ...partsOfRules].toSorted(), disabled.toSorted())
})
