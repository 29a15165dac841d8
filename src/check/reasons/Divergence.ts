/** Why a line is no behaviour of the specification, in terms of its actions. */
import { type ActionName, actions } from '../../raft/Actions.ts'
import {
  explainDisabled,
  type FunctionValue,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { CompiledSpec, Span, State, Value } from '../../tla/Tla.ts'
import type { ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import { namesOf, type Place, type TraceLine } from '../../trace/RaftTrace.ts'
import {
  messageDifferences,
  showValue,
  stateDifferences,
  type Difference,
} from '../observed/Observation.ts'
import type { Overtaken } from '../sent/Links.ts'
import type { Mismatch } from '../search/Path.ts'
import type { Violation } from '../known/Properties.ts'
import { field, fieldOf, textOf } from '../observed/Records.ts'
import { serverVariables } from '../../mapping/Projection.ts'
import {
  durableIndex,
  lastIncluded,
  type ServerView,
  viewOfValues,
} from '../observed/ServerView.ts'
import { isCompleteEntry, type Vocabulary } from '../observed/Vocabulary.ts'

/** A conjunct that is false, with what is in it, all as text. */
export interface FalseConjunct {
  readonly text: string
  readonly span: Span
  readonly values: readonly { readonly text: string; readonly shown: string }[]
  /** The conjunct could not be evaluated: why. */
  readonly error?: string
}

/** One thing that the line could have been, and why it was not. */
export type Reason =
  | {
      readonly _tag: 'NotEnabled'
      readonly action: string
      /** The first false conjunct of each way in which the action can be taken. */
      readonly conjuncts: readonly FalseConjunct[]
    }
  | {
      readonly _tag: 'NotAllowed'
      readonly action: ActionName
      /** The options and deviations of which it needs one; or the one with which it does not occur. */
      readonly under: readonly string[]
      readonly unless?: string
    }
  | { readonly _tag: 'NotAddressed'; readonly message: ObservedMessage }
  | {
      readonly _tag: 'NeverSent'
      readonly message: ObservedMessage
      /** Where it differs from what the same server did send; absent if that sent nothing of the kind. */
      readonly differences?: readonly Difference[]
    }
  | ({ readonly _tag: 'Overtaken'; readonly message: ObservedMessage } & Overtaken)
  | {
      readonly _tag: 'NotHandled'
      readonly actions: readonly string[]
      readonly message: ObservedMessage
    }
  | {
      readonly _tag: 'SendsOther'
      readonly action: string
      readonly type: string
      /** What the action sends. */
      readonly message: string
      /** Where the nearest observed message differs from it; empty if the line has none left. */
      readonly differences: readonly Difference[]
      /** Why the action refuses what was observed to be granted. */
      readonly because: readonly FalseConjunct[]
    }
  | {
      readonly _tag: 'SendsMore'
      readonly actions: readonly string[]
      readonly observed: readonly ObservedMessage[]
    }
  /** The logs of one run have no order: each of these lines waits for the next. */
  | { readonly _tag: 'Circle'; readonly waits: readonly Wait[] }
  | {
      readonly _tag: 'OtherState'
      readonly actions: readonly string[]
      readonly differences: readonly Difference[]
    }

/** A line that received what its sender has not sent before a line that waits itself. */
export interface Wait extends Place {
  readonly message: ObservedMessage
  /** The line of the sender that sends it, if a later one says so. */
  readonly sentAt?: Place
  /** The line at which the sender waits. */
  readonly senderWaitsAt: Place
  /** Its sender had sent such a message, and yet the line is not explained. */
  readonly wasSent: boolean
  /** Why not; or else why its sender could not send it, as far as that is known. */
  readonly reasons: readonly Reason[]
}

export interface Divergence extends Place {
  /** Which event of the trace it is, from 1: one more than the longest prefix that conforms. */
  readonly event: number
  /** The server's variables before the line, as TLA+ writes them; none where the header itself diverges. */
  readonly before: readonly (readonly [variable: string, value: string])[]
  /** How many states fit what was known of the server: `before` shows the first of them. */
  readonly fitting: number
  /** Which of these still have the value that every server starts with. */
  readonly asAtStart: readonly string[]
  readonly reasons: readonly Reason[]
  /** The property of Figure 3 that what was observed would break, if it breaks one. */
  readonly property?: Violation
}

/** Most reasons that are worth reading. */
const mostReasons = 6
const mostConjuncts = 3

const isToAnother = (differences: readonly Difference[]): boolean =>
  differences.some(({ field }) => field === 'dest')

/** The message of `observed` that differs least from the one that the action sends. */
const nearest = (
  message: FunctionValue,
  observed: readonly ObservedMessage[],
): readonly Difference[] => {
  const type = textOf(field(message, 'type'))
  const compared = observed
    .filter((candidate) => !('type' in candidate) || candidate.type === type)
    .map((candidate) => messageDifferences(message, candidate))
    // One to another server is another message, whatever else they have in common.
    .sort((a, b) => Number(isToAnother(a)) - Number(isToAnother(b)) || a.length - b.length)
  return compared[0] ?? []
}

const showArgument = (value: Value): string =>
  typeof value === 'object' && value.kind === 'Function' ? 'm' : showValue(value)

/** What of an action, or of a condition, is false in a state. */
interface Asked {
  readonly action: string
  readonly args: readonly Value[]
  readonly state: State
}

/** The conjunct on the branch that got furthest, then those of the other branches. */
const conjunctsOf = (
  machine: CompiledSpec,
  { action, args, state }: Asked,
): readonly FalseConjunct[] => {
  const disabled = explainDisabled(machine, action, args, state)
  if (disabled === undefined) return []
  return [disabled.conjunct, ...disabled.others]
    .slice(0, mostConjuncts)
    .map(({ text, span, values, error }) => ({
      text,
      span,
      values: values.map((named) => ({ text: named.text, shown: named.shown })),
      ...(error === undefined ? {} : { error }),
    }))
}

/** By action, the condition under which it grants what it is asked for: an operator of the specification. */
const grants: Partial<Record<ActionName, readonly [field: string, condition: string]>> = {
  HandleRequestVoteRequest: ['voteGranted', 'GrantsVote'],
  HandlePreVoteRequest: ['voteGranted', 'GrantsPreVote'],
  HandleAppendEntriesRequest: ['success', 'LogMatches'],
}

/** Why an action refuses what the line grants. */
const refusal = (
  machine: CompiledSpec,
  { action, args, state, message }: Extract<Mismatch, { readonly _tag: 'SendsOther' }>,
  differences: readonly Difference[],
): readonly FalseConjunct[] => {
  const [granted = '', condition = ''] = grants[action] ?? []
  const isRefused =
    differences.some(({ field }) => field === granted) && field(message, granted) === false
  const [m] = args
  if (!isRefused || m === undefined) return []
  const asked = [m, fieldOf(m as FunctionValue, 'dest')]
  return conjunctsOf(machine, { action: condition, args: asked, state })
}

const reasonOf = (machine: CompiledSpec, obstacle: Mismatch, line: TraceLine): Reason => {
  switch (obstacle._tag) {
    case 'NotEnabled':
      return {
        _tag: 'NotEnabled',
        action: `${obstacle.action}(${obstacle.args.map(showArgument).join(', ')})`,
        conjuncts: conjunctsOf(machine, obstacle),
      }
    case 'SendsOther': {
      const differences = nearest(obstacle.message, obstacle.observed)
      return {
        _tag: 'SendsOther',
        action: obstacle.action,
        type: textOf(field(obstacle.message, 'type')) ?? '',
        message: showValue(obstacle.message),
        differences,
        because: refusal(machine, obstacle, differences),
      }
    }
    case 'OtherState':
      return {
        _tag: 'OtherState',
        actions: obstacle.actions,
        differences: stateDifferences(obstacle.of, line.state ?? {}),
      }
    case 'NeverSent': {
      const { _tag, message, nearest: nearestSent } = obstacle
      const differences = nearestSent()
      return { _tag, message, ...(differences === undefined ? {} : { differences }) }
    }
    case 'NotAllowed': {
      const { under = [], unless } = actions[obstacle.action]
      return { ...obstacle, under, ...(unless !== undefined && { unless }) }
    }
    case 'Overtaken':
    case 'NotAddressed':
    case 'NotHandled':
    case 'SendsMore':
      return obstacle
  }
}

/** How near a reason is to an explanation: what was enabled comes first. */
const distance = (reason: Reason): number =>
  reason._tag === 'OtherState' || reason._tag === 'SendsOther' ? reason.differences.length : 100

/**
 * The reasons, each once: in the order in which the paths met them where the line says what it did,
 * otherwise the nearest first.
 */
export const reasonsFor = (
  machine: CompiledSpec,
  obstacles: readonly Mismatch[],
  line: TraceLine,
): readonly Reason[] => {
  const reasons = new Map<string, Reason>()
  for (const obstacle of obstacles) {
    const reason = reasonOf(machine, obstacle, line)
    const key = JSON.stringify(reason)
    if (!reasons.has(key)) reasons.set(key, reason)
    if (reasons.size === mostReasons) break
  }
  const all = [...reasons.values()]
  return namesOf(line).length > 0 ? all : all.toSorted((a, b) => distance(a) - distance(b))
}

/** Of what is stored, only how far the log is: the rest would be whole logs. */
export const showView = (view: ServerView): readonly (readonly [string, string])[] => [
  ...serverVariables
    .filter((name) => name !== 'stored')
    .map((name): readonly [string, string] => [name, showValue(view[name])]),
  ...(view.stored.length === 0 ? [] : [['durableIndex', `${durableIndex(view)}`] as const]),
]

/** The log that a line observed; undefined where it did not, or not all of its entries. */
const observedLog = (
  view: ServerView,
  state: ObservedState,
  { interner, observedEntry }: Vocabulary,
): SequenceValue | undefined => {
  const entries = state.logTail?.entries ?? state.log
  const kept = state.logTail === undefined ? 0 : state.logTail.from - 1 - lastIncluded(view)
  if (entries === undefined || kept < 0 || kept > view.log.length) return undefined
  return entries.reduce<SequenceValue | undefined>(
    (grown, observed) =>
      grown === undefined || !isCompleteEntry(observed)
        ? undefined
        : interner.append(grown, observedEntry(observed)),
    prefix(view.log, kept),
  )
}

/** A server's variables with what a line observed in their place, to hold Figure 3 against. */
export const overlay = (
  view: ServerView,
  state: ObservedState,
  vocabulary: Vocabulary,
): ServerView =>
  viewOfValues({
    ...view,
    ...vocabulary.withShown(view, state),
    log: observedLog(view, state, vocabulary) ?? view.log,
  })
