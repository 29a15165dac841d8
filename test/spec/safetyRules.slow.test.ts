/**
 * Model checks the safety rules in `spec/SafetyRules.tla`. In the bounded models, the properties of
 * Figure 3 hold under all of the rules, and disabling any one rule leads to a violation, which the safety
 * monitor must report. `npm run verify -- oracles` cross-checks the results with TLC.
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
import { SAFETY_RULE_NAMES, SAFETY_RULES } from '../../src/safety/Rules.ts'
import { explore } from '../../src/tla/Tla.ts'
import { readRun } from '../safety/specification/RuleState.ts'
import { reportedRules, toTrace } from '../safety/specification/toTrace.ts'
import { configText, loadRuleModel, moduleText } from './loadModel.ts'

const explored = async (root: 'MCSafetyRules' | 'MCRefinement', config: string) => {
  // The MCSafetyRules models are so small that memoization costs more time than it saves.
  const memo = root === 'MCRefinement'
  const compiled = await loadRuleModel(root, config)
  const result = explore(compiled, { memo })
  if (result._tag === 'Left') throw new Error(result.left.message)
  return { ...result.right, compiled }
}

for (const [model, { without, ...counts }] of Object.entries(safetyRuleModels())) {
  const config = readFileSync(`${SAFETY_RULE_MODELS}/${model}.cfg`, 'utf8')

  test(`${model}: the safety properties hold under all safety rules`, async (t) => {
    const wellFormed = `${config}PROPERTY StepsAreWellFormed\n`
    const { ending, generated, distinct, depth } = (await explored('MCSafetyRules', wellFormed))
      .outcome
    t.is(ending._tag, 'Complete')
    t.deepEqual({ generated, distinct, depth }, counts)
  })

  for (const [rule, expected] of Object.entries(without))
    test(`${model}: disabling ${rule} violates ${expected.property}, and the monitor reports it`, async (t) => {
      const { outcome, states, compiled } = await explored(
        'MCSafetyRules',
        withoutSafetyRule(config, rule, expected),
      )
      t.is(outcome.ending._tag, 'Violated')
      t.is(states.length, expected.depth)
      const reported: readonly string[] = reportedRules(toTrace(readRun(compiled, states)))
      t.true(reported.includes(expected.reportedAs ?? rule), reported.join(', '))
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
  const rules = [...`${stepRules}${readRules}`.matchAll(/\b([A-Z]\w+)\([it]\)/g)].map(
    ([, name]) => name,
  )
  const disabled = Object.values(safetyRuleModels()).flatMap(({ without }) => Object.keys(without))
  const partsOfRules = ['TermNeverDecreases', 'VoteAdoptsTerm', 'ConfigurationsOf']
  t.is(rules.length, 17)
  t.deepEqual([...rules, ...partsOfRules].toSorted(), disabled.toSorted())
})

test('the monitor has four precautions that the specification does not name', (t) => {
  const named = Object.values(safetyRuleModels()).flatMap(({ without }) => Object.keys(without))
  t.deepEqual(
    SAFETY_RULE_NAMES.filter(
      (rule) => SAFETY_RULES[rule].kind === 'precaution' && !named.includes(rule),
    ),
    ['VoteRetention', 'AcknowledgedEntriesDurable', 'ApplyOrder', 'SnapshotConfiguration'],
  )
})
