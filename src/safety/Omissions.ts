/**
 * Accounts for state variables that lines omit. A step that does not show a variable could have
 * violated the rules that read it, so those rules must not be reported as checked.
 */
import type { Findings } from './Findings.ts'
import type { KnownState } from './MonitoredStep.ts'
import { MEMBERSHIP_RULES, SAFETY_RULE_NAMES, type SafetyRule } from './Rules.ts'

/** The rules that are evaluated on the lines of a leader. */
const LEADER_RULES: readonly SafetyRule[] = [
  'ElectionSafety',
  'ElectionQuorum',
  'CandidateLogClaim',
  'LeaderCompleteness',
  'LeaderAppendOnly',
  'CommitQuorum',
  'CommitOwnTerm',
  'ReadFreshness',
  'ReadAfterOwnCommit',
  ...MEMBERSHIP_RULES,
]

const RULES_BY_VARIABLE = {
  currentTerm: ['TermMonotonicity', 'VoteRetention', ...LEADER_RULES],
  votedFor: ['VoteRetention'],
  role: LEADER_RULES,
  commitIndex: [
    'StateMachineSafety',
    'LeaderCompleteness',
    'CommitQuorum',
    'CommitOwnTerm',
    'ReadFreshness',
  ],
  lastApplied: ['ApplyOrder', 'StateMachineDigest'],
} as const satisfies { readonly [V in keyof KnownState]?: readonly SafetyRule[] }

/** Rules for optional features. Omissions are relevant only in a run that uses the feature. */
const FEATURE_RULES: ReadonlySet<SafetyRule> = new Set([
  'ReadFreshness',
  'ReadAfterOwnCommit',
  'SnapshotConfiguration',
  ...MEMBERSHIP_RULES,
])

/** The number of steps after which each variable was known. */
export type VariableCounts = Record<keyof typeof RULES_BY_VARIABLE, number>

export const createVariableCounts = (): VariableCounts => ({
  currentTerm: 0,
  votedFor: 0,
  role: 0,
  commitIndex: 0,
  lastApplied: 0,
})

export const countVariables = (known: VariableCounts, state: KnownState): void => {
  if (state.currentTerm !== undefined) known.currentTerm++
  if (state.votedFor !== undefined) known.votedFor++
  if (state.role !== undefined) known.role++
  if (state.commitIndex !== undefined) known.commitIndex++
  if (state.lastApplied !== undefined) known.lastApplied++
}

/** Describes how much of a run was logged. */
export interface LoggedExtent {
  readonly events: number
  readonly known: VariableCounts
  readonly logsChanges: boolean
  readonly mayLoseLines: boolean
}

/** Counts an unsettled evaluation for each rule and each step that omits a variable that it needs. */
export const countOmissions = (
  { counts }: Findings,
  { events, known, logsChanges, mayLoseLines }: LoggedExtent,
): void => {
  const add = (rules: readonly SafetyRule[], steps: number): void => {
    for (const rule of rules)
      if (counts[rule].held > 0 || !FEATURE_RULES.has(rule)) counts[rule].unknown += steps
  }
  for (const [variable, rules] of Object.entries(RULES_BY_VARIABLE)) {
    const steps = known[variable as keyof VariableCounts]
    // If all changes are logged, a variable has its initial value until a line shows it.
    if (!logsChanges || steps === 0) add(rules, events - steps)
  }
  if (mayLoseLines) add(SAFETY_RULE_NAMES, 1)
}
