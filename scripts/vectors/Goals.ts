/** Defines the coverage goals for test vectors, and determines which goals a test case covers. */
import {
  deniesVoteInSameTerm,
  difference,
} from '../../integrations/runners/typescript/difference.ts'
import { isPossible } from '../../src/mapping/Correspondence.ts'
import type { ActionName, Rules } from '../../src/raft/Actions.ts'
import type { Options } from '../../src/raft/Constants.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { ACTIONS, OPTIONS } from '../../src/trace/RaftTrace.ts'
import { mutants } from '../mutants/mutants.ts'
import { vectorMutants } from '../mutants/vectorMutants.ts'
import { faultyCores } from '../mutants/faultyCores.ts'
import { gallery } from '../../src/fuzz/gallery/Gallery.ts'
import { capabilitiesOf, CAPABILITY_FIELDS } from './Capabilities.ts'
import { nameOfSet, smallestSetsFor } from './CommonSets.ts'
import type { ConditionMutation } from './Conditions.ts'
import { openChoiceIn } from './OpenChoices.ts'
import { type VectorOutcome, expectedOutcome, serializeOutcome } from './Serialize.ts'
import { faultsOf, mutationAffects, specificationWith } from './Specification.ts'
import { type ActionExecutor, coreWith, type VectorCase, stepOf, type VectorStep } from './Step.ts'

/** A faulty variant of Raft that at least one vector should detect. */
export interface CoverageGoal {
  /**
   * A `common` goal is a mutant in one of the common sets of options. Its vector must have exactly
   * those options, need neither snapshot chunks nor learners, and have the level `must`.
   */
  readonly kind: ConditionMutation['kind'] | 'mutant' | 'common'
  /** The goal's name in coverage.md. */
  readonly name: string
  /** The reason for testing this goal. It becomes the second sentence of a vector's `why` field. */
  readonly purpose: string
  /** The actions that contain the fault. */
  readonly actions: readonly ActionName[]
  readonly executor: ActionExecutor
  readonly section?: string
  readonly fault?: ConditionMutation
  /** The options that must be enabled for the goal to apply. */
  readonly options?: readonly (keyof Options)[]
}

const conditionGoal = (fault: ConditionMutation, actions: readonly ActionName[]): CoverageGoal => {
  const { kind, within, claim, number } = fault
  const place = [...new Set([...(actions.length === 1 ? actions : []), within])].join(', ')
  return {
    kind,
    name: `${place}: ${claim}`,
    purpose: `Tests the case in which ${claim} (${place}).`,
    actions,
    executor: specificationWith(number, actions),
    fault,
  }
}

/**
 * The coverage goals that require a vector to detect a mutated condition of the specification. A
 * mutated conjunct, or a mutation in IsMajority, yields one goal for each action that uses it. Any
 * other mutation yields one goal in total.
 */
const conditions = ACTIONS.flatMap((action) =>
  [...(faultsOf.get(action) ?? [])].flatMap((fault) => {
    if (fault.kind === 'conjunct' || fault.within === 'IsMajority')
      return [conditionGoal(fault, [action])]
    const users = ACTIONS.filter((other) => faultsOf.get(other)?.has(fault))
    return users[0] === action ? [conditionGoal(fault, users)] : []
  }),
)

const mutantGoal = (
  name: string,
  mistake: string,
  rules: Rules,
  options: readonly (keyof Options)[],
): CoverageGoal => ({
  kind: 'mutant',
  name,
  purpose: `Detects this bug: ${mistake}.`,
  actions: ACTIONS.filter((action) => action in rules),
  executor: coreWith(rules),
  options,
})

const mutantGoals = [...mutants, ...vectorMutants].map(
  ({ name, section, describe, replaces, options }): CoverageGoal => ({
    ...mutantGoal(
      name,
      describe,
      replaces,
      OPTIONS.filter((option) => options[option]),
    ),
    section,
  }),
)

/** Each bug in the gallery, with its option sets and the goals that reproduce it. */
export const knownBugs = gallery.map(({ name: bug, symptom, optionSets: under = [[]] }) => ({
  bug,
  under,
  goals: faultyCores
    .filter((one) => one.bug === bug)
    .flatMap(({ name, core: { rules } }) =>
      rules
        ? [
            mutantGoals.find((goal) => goal.name === name) ??
              mutantGoal(name, symptom, rules, under[0] ?? []),
          ]
        : [],
    ),
}))

const allMutantGoals = [...new Set([...mutantGoals, ...knownBugs.flatMap((one) => one.goals)])]

const commonGoals = allMutantGoals.flatMap((goal) =>
  smallestSetsFor(goal.name, goal.options ?? [])
    .filter((set) => {
      const { options } = constantsOf(['s1'], { options: set })
      return goal.actions.some((action) => isPossible(action, options))
    })
    .map((options): CoverageGoal => ({
      ...goal,
      kind: 'common',
      name: `${goal.name} with ${nameOfSet(options)}`,
      options,
    })),
)

export const goals: readonly CoverageGoal[] = [...conditions, ...allMutantGoals, ...commonGoals]

/**
 * Matches the goals whose mutation no vector's outcome can reveal, because the mutated action
 * changes nothing or changes only variables that the vector omits. Such a goal counts as covered if
 * the mutation changes the result of the single action, rather than of the whole step.
 */
const UNOBSERVABLE = [
  /^(Handle\w+, counts|TransferLeadership|BeginReadRound|StartRound): `role/,
  /^(LeaderContactLapsed: `heard|AbortTransfer: `transferTarget|LeaseLapsed)/,
  /^HandleRequestVoteRequest, TermComesFirst: `~IsDis|^HandlePreVoteResponse, TermComesFirst: `m.term/,
  /WriteLog: `AsynchronousStorage`|^BeginReadRound: `LeaseRead`|hint: `ConflictHint`/,
]

/** Returns the result of `differs`, or true if it throws, since an error also exposes a fault. */
const trueIfThrows = (differs: () => boolean): boolean => {
  try {
    return differs()
  } catch {
    return true
  }
}

/** Returns true if a runner would reject the faulty step's handling of the election timer. */
const hasTimerFault = (
  { before, input }: VectorCase,
  correct: VectorStep,
  faulty: VectorStep,
): boolean =>
  correct.electionTimerReset
    ? !faulty.electionTimerReset
    : faulty.electionTimerReset &&
      deniesVoteInSameTerm(input.action, before, correct.server, correct.sent)

/** Returns the goals in `among` that a test case covers, given the correct step for that case. */
export const goalsCoveredBy = (
  testCase: VectorCase,
  correct: VectorStep,
  among: readonly CoverageGoal[],
): readonly CoverageGoal[] => {
  const { setting, before, input } = testCase
  const isRequiredOfAll =
    capabilitiesOf(testCase).length === 0 && openChoiceIn(testCase, correct) === undefined
  const probes: ((fault: ConditionMutation) => boolean)[] = []
  let expected: VectorOutcome | undefined
  return among.filter(({ kind, name, actions, executor, fault, options = [] }) => {
    if (kind === 'common' && !(isRequiredOfAll && options.length === setting.options.length))
      return false
    const isReached =
      options.every((option) => setting.constants.options[option]) &&
      correct.attempts.some((attempt, k) => {
        if (!actions.includes(attempt.label.action)) return false
        if (fault === undefined) return true
        const affects = (probes[k] ??= mutationAffects(setting, attempt))
        return trueIfThrows(() => affects(fault))
      })
    if (!isReached) return false
    if (UNOBSERVABLE.some((pattern) => pattern.test(name))) return true
    expected ??= expectedOutcome(testCase, correct)
    // A mutated condition runs in the specification, which has no timers.
    const comparesTimer = fault === undefined && expected.electionTimerReset !== undefined
    const ignored = ['electionTimerReset', ...(kind === 'common' ? CAPABILITY_FIELDS : [])]
    return trueIfThrows(() => {
      const faulty = stepOf(executor, setting, before, input)
      if (comparesTimer && hasTimerFault(testCase, correct, faulty)) return true
      return difference(expected, serializeOutcome(setting, faulty), ignored) !== undefined
    })
  })
}

/**
 * Returns the pairs of consecutive actions in a step, including the last action before the step.
 */
export const pairsIn = ({ previous }: VectorCase, { actions }: VectorStep): readonly string[] =>
  actions.flatMap((action, k) => {
    const first = actions[k - 1] ?? previous
    return first === undefined ? [] : [`${action} immediately after ${first}`]
  })
