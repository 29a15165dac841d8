/**
 * Loads the models that test the safety rules. MCSafetyRules models show that the rules imply Raft's
 * safety properties and that no rule is redundant. MCRefinement models show that the Raft specification
 * follows the rules.
 */
import { readFileSync } from 'node:fs'
import { checkingOnly } from './Variant.ts'

/** The expected result of model checking with one safety rule disabled. */
export interface DisabledRuleResult {
  /** The operator that replaces the rule. Defaults to RuleDisabled, which is always TRUE. */
  readonly instead?: string
  /** The property that is violated without the rule. */
  readonly property: string
  /** The number of states in the shortest counterexample. */
  readonly depth: number
  /** The rule under which the safety monitor reports the counterexample, if its name differs. */
  readonly reportedAs?: string
}

export interface SafetyRuleModel {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  /** The expected violation for each safety rule that this model disables. */
  readonly without: Readonly<Record<string, DisabledRuleResult>>
}

export const SAFETY_RULE_MODELS = 'spec/models/rules'

/** Returns the MCSafetyRules models by name, with their expected counts when all rules are enabled. */
export const safetyRuleModels = (): Readonly<Record<string, SafetyRuleModel>> =>
  JSON.parse(readFileSync(`${SAFETY_RULE_MODELS}/expected.json`, 'utf8')) as Readonly<
    Record<string, SafetyRuleModel>
  >

/** Returns `config` with one safety rule disabled, checking only the property that then fails. */
export const withoutSafetyRule = (
  config: string,
  rule: string,
  { instead = 'RuleDisabled', property }: DisabledRuleResult,
): string => `${checkingOnly(config, property)}  ${rule} <- ${instead}\n`

/** The expected counts when MCRefinement checks the safety rules on a model from spec/models. */
export interface RuleCheckModel {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
}

/**
 * Returns the Raft models that MCRefinement.tla checks against the safety rules, keyed by name, with
 * their expected state counts.
 */
export const ruleCheckModels = (): Readonly<Record<string, RuleCheckModel>> =>
  JSON.parse(readFileSync(`${SAFETY_RULE_MODELS}/refinement.json`, 'utf8')) as Readonly<
    Record<string, RuleCheckModel>
  >

/**
 * Converts the configuration of a model in spec/models into one for MCRefinement, which checks the safety
 * rules instead of the model's own properties.
 */
export const checkingSafetyRules = (config: string): string =>
  readFileSync(`${SAFETY_RULE_MODELS}/Refinement.cfg`, 'utf8') +
  config
    .replace(/^SPECIFICATION .*\n/m, '')
    .replace(/^(?:INVARIANTS|PROPERTIES)\n(?: {2}\w+\n)*/gm, '')
