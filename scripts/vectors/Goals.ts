/** What the vectors are chosen for, and whether a situation shows it. */
import type { ActionName, Rules } from '../../src/raft/Actions.ts'
import type { Options } from '../../src/raft/Server.ts'
import { ACTIONS, OPTIONS } from '../../src/trace/RaftTrace.ts'
import { mutants } from '../../test/mutants/mutants.ts'
import { slips } from '../../test/mutants/slips.ts'
import { wrongCores } from '../../test/mutants/gallery.ts'
import { gallery } from '../../src/adapter/gallery/Gallery.ts'
import type { Fault } from './Conditions.ts'
import { agrees, type Outcome, outcomeExpected, outcomeShown } from './Shown.ts'
import { faultsOf, isFeltAt, specificationWith } from './Specification.ts'
import { type Actor, coreWith, type Situation, stepOf, type Stepped } from './Step.ts'

/** A wrong Raft that some vector is to catch. */
export interface Goal {
  readonly kind: Fault['kind'] | 'mutant'
  /** As the table of coverage has it. */
  readonly name: string
  /** The end of the sentence `why` of a vector that is chosen for it. */
  readonly because: string
  /** Those that are wrong. */
  readonly actions: readonly ActionName[]
  readonly actor: Actor
  readonly section?: string
  readonly fault?: Fault
  /** Without these it is not tried. */
  readonly options?: readonly (keyof Options)[]
}

const ofFault = (fault: Fault, actions: readonly ActionName[]): Goal => {
  const { kind, within, claim, number } = fault
  const place = [...new Set([...(actions.length === 1 ? actions : []), within])].join(', ')
  return {
    kind,
    name: `${place}: ${claim}`,
    because: `; it tests the case that ${claim} (${place})`,
    actions,
    actor: specificationWith(number, actions),
    fault,
  }
}

/** A conjunct, and the edge of a majority, count in each action that has them; the rest once. */
const conditions = ACTIONS.flatMap((action) =>
  [...(faultsOf.get(action) ?? [])].flatMap((fault) => {
    if (fault.kind === 'conjunct' || fault.within === 'IsMajority')
      return [ofFault(fault, [action])]
    const users = ACTIONS.filter((other) => faultsOf.get(other)?.has(fault))
    return users[0] === action ? [ofFault(fault, users)] : []
  }),
)

const ofRules = (
  name: string,
  mistake: string,
  rules: Rules,
  options: readonly (keyof Options)[],
): Goal => ({
  kind: 'mutant',
  name,
  because: `; the mistake to avoid: ${mistake}`,
  actions: ACTIONS.filter((action) => action in rules),
  actor: coreWith(rules),
  options,
})

const ofMutants = [...mutants, ...slips].map(
  ({ name, section, describe, replaces, options }): Goal => ({
    ...ofRules(
      name,
      describe,
      replaces,
      OPTIONS.filter((option) => options[option]),
    ),
    section,
  }),
)

/** Each bug of the gallery, with the wrong rules that have it. */
export const knownBugs = gallery.map(({ name: bug, symptom, under = [[]] }) => ({
  bug,
  under,
  goals: wrongCores
    .filter((one) => one.bug === bug)
    .flatMap(({ name, core: { rules } }) =>
      rules
        ? [
            ofMutants.find((goal) => goal.name === name) ??
              ofRules(name, symptom, rules, under[0] ?? []),
          ]
        : [],
    ),
}))

export const goals: readonly Goal[] = [
  ...new Set([...conditions, ...ofMutants, ...knownBugs.flatMap((one) => one.goals)]),
]

/**
 * Conditions without which an action would change nothing, or only variables of another role or option,
 * which no vector shows. For these it is enough that the action itself turns on them.
 */
const UNSEEN = [
  /^(Handle\w+, counts|TransferLeadership|BeginReadRound|StartRound): `role/,
  /^(LeaderContactLapsed: `heard|AbortTransfer: `transferTarget|LeaseLapsed)/,
  /^HandleRequestVoteRequest, TermComesFirst: `~IsDis|^HandlePreVoteResponse, TermComesFirst: `m.term/,
  /WriteLog: `AsynchronousStorage`|^BeginReadRound: `LeaseRead`|hint: `ConflictHint`/,
]

/** A wrong Raft that breaks down is caught too. */
const orBreaks = (differs: () => boolean): boolean => {
  try {
    return differs()
  } catch {
    return true
  }
}

/** Those of the goals whose wrong Raft fails the vector of a situation, whose right step is given. */
export const shownBy = (
  { setting, before, input }: Situation,
  right: Stepped,
  among: readonly Goal[],
): readonly Goal[] => {
  const probes: ((fault: Fault) => boolean)[] = []
  let expected: Outcome | undefined
  return among.filter(({ name, actions, actor, fault, options = [] }) => {
    const isReached =
      options.every((option) => setting.constants.options[option]) &&
      right.attempts.some((attempt, k) => {
        if (!actions.includes(attempt.label.action)) return false
        if (fault === undefined) return true
        const isFelt = (probes[k] ??= isFeltAt(setting, attempt))
        return orBreaks(() => isFelt(fault))
      })
    if (!isReached) return false
    if (UNSEEN.some((pattern) => pattern.test(name))) return true
    expected ??= outcomeExpected(setting, before, right)
    return orBreaks(
      () => !agrees(expected, outcomeShown(setting, stepOf(actor, setting, before, input))),
    )
  })
}

/** The actions that follow each other in a step, and from the end of the run into it. */
export const pairsIn = ({ previous }: Situation, { actions }: Stepped): readonly string[] =>
  actions.flatMap((action, k) => {
    const first = actions[k - 1] ?? previous
    return first === undefined ? [] : [`${action} right after ${first}`]
  })
