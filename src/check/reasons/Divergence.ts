/** Explains why a trace line matches no action sequence of the specification. */
import { match, P } from 'ts-pattern'
import { type ActionName, actions } from '../../raft/Actions.ts'
import { explainDisabled, type ExplainedConjunct, type FunctionValue } from '../../tla/Embedding.ts'
import type { CompiledSpec, Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type LineLocation, type TraceLine } from '../../trace/RaftTrace.ts'
import {
  closestDifferences,
  showValue,
  stateDifferences,
  type FieldDifference,
} from '../observed/Observation.ts'
import type { ActionAttempt, Mismatch, PlainMismatch } from '../search/Path.ts'
import { field, fieldOf, numberAt, textOf, typeOf } from '../observed/Records.ts'
import { serverVariables } from '../../mapping/Projection.ts'
import { durableIndex, type ServerView } from '../observed/ServerView.ts'
import type { UnrequestedChange } from '../principles/WaitingChanges.ts'
import type { UnconfirmedRead } from '../state/PendingReads.ts'

/** The reason why one attempt to match a trace line failed. */
export type Reason =
  | PlainMismatch
  | {
      readonly _tag: 'NotEnabled'
      readonly action: string
      /** The first false conjunct on each branch of the action, up to `MAX_CONJUNCTS`. */
      readonly conjuncts: readonly ExplainedConjunct[]
    }
  | {
      readonly _tag: 'NotAllowed'
      readonly action: ActionName
      /**
       * The action requires one of the options in `under`, and is disabled by the option `unless`.
       */
      readonly under: readonly string[]
      readonly unless?: string
    }
  | {
      readonly _tag: 'NeverSent'
      readonly message: ObservedMessage
      /**
       * The fields that differ from the sender's most similar message. Absent if the sender sent no
       * message of this type to this server.
       */
      readonly differences?: readonly FieldDifference[]
      /** Replaces `differences` if the message fits its sender's state, and only the send is missing. */
      readonly fitsSender?: true
    }
  | {
      readonly _tag: 'SendsOther'
      readonly action: string
      readonly type: string
      /** The message that the specification's action sends, in TLA+ syntax. */
      readonly message: string
      /**
       * The fields that differ from the closest logged message. Empty if there is no such message.
       */
      readonly differences: readonly FieldDifference[]
      /**
       * The false conjuncts that make the action reject a request that the line shows as granted.
       */
      readonly because: readonly ExplainedConjunct[]
      /** Present if the line instead acknowledges entries beyond the end of the received snapshot. */
      readonly beyondSnapshot?: { readonly matchIndex: number; readonly lastIncludedIndex: number }
    }
  | UnconfirmedRead
  /** The per-server trace files cannot be merged, because their receives depend on each other. */
  | { readonly _tag: 'Circle'; readonly waits: readonly BlockedReceive[] }
  | {
      readonly _tag: 'OtherState'
      /** True if the line declares that the server lost its disk. */
      readonly diskLost?: true
      readonly actions: readonly string[]
      readonly differences: readonly FieldDifference[]
    }

/** A receive that cannot be matched yet because the sender is itself blocked on another receive. */
export interface BlockedReceive extends LineLocation {
  readonly message: ObservedMessage
  /** The sender's later line that logs sending the message, if there is one. */
  readonly sentAt?: LineLocation
  /** The sender's next unchecked trace line, which is itself waiting for a message. */
  readonly senderWaitsAt: LineLocation
  /** True if the sender had already sent such a message, but the line still does not match. */
  readonly wasSent: boolean
  /**
   * If `wasSent`, the reasons why the line still does not match. Otherwise, the reasons why the
   * sender cannot send the message, if any are known.
   */
  readonly reasons: readonly Reason[]
}

/** One part of a trace line that neither Raft nor a benign deviation allows. */
export interface UnexplainedDeviation {
  /** The name to use in `accept` (see `DeviationNames.ts`). */
  readonly name: string
  readonly reason: Reason
}

/** A trace line with unexplained deviations, and the evidence. */
export interface Divergence extends LineLocation {
  /** The 1-based position of the line among the checked events, or 0 for the header. */
  readonly event: number
  /** The server's variables before the line, in TLA+ syntax. Empty if the header diverges. */
  readonly before: readonly (readonly [variable: string, value: string])[]
  /** The number of possible states before the line. `before` shows the first of them. */
  readonly fitting: number
  /** The variables in `before` that still have the specification's initial value. */
  readonly asAtStart: readonly string[]
  /** The reasons why the attempts to match the line with the specification failed. */
  readonly reasons: readonly Reason[]
  /** The differences from the closest valid step. There is at least one. */
  readonly unexplained: readonly UnexplainedDeviation[]
  readonly unrequested?: UnrequestedChange
}

/** Limits that keep a report short enough to read. */
const MAX_REASONS = 6
const MAX_CONJUNCTS = 3

const showArgument = (value: Value): string =>
  typeof value === 'object' && value.kind === 'Function' ? 'm' : showValue(value)

/** Returns the first false conjunct of each branch, starting with the branch that got furthest. */
const conjunctsOf = (
  spec: CompiledSpec,
  action: string,
  { args, state }: Pick<ActionAttempt, 'args' | 'state'>,
): readonly ExplainedConjunct[] => {
  const disabled = explainDisabled(spec, action, args, state)
  return disabled ? [disabled.conjunct, ...disabled.others].slice(0, MAX_CONJUNCTS) : []
}

/**
 * For each request handler, the response field that grants the request, and the TLA+ predicate that
 * decides whether the request is granted.
 */
const grantGuards: Partial<Record<ActionName, readonly [field: string, condition: string]>> = {
  HandleRequestVoteRequest: ['voteGranted', 'GrantsVote'],
  HandlePreVoteRequest: ['voteGranted', 'GrantsPreVote'],
  HandleAppendEntriesRequest: ['success', 'LogMatches'],
}

/**
 * Returns the false conjuncts that make an action reject a request that the line shows as granted.
 */
const rejectionCauses = (
  spec: CompiledSpec,
  { action, args, state, message }: Extract<Mismatch, { readonly _tag: 'SendsOther' }>,
  differences: readonly FieldDifference[],
): readonly ExplainedConjunct[] => {
  const [granted = '', condition = ''] = grantGuards[action] ?? []
  const isRejected =
    differences.some(({ field }) => field === granted) && field(message, granted) === false
  const [m] = args
  if (!isRejected || m === undefined) return []
  const guardArgs = [m, fieldOf(m as FunctionValue, 'dest')]
  return conjunctsOf(spec, condition, { args: guardArgs, state })
}

/** Returns both indexes if an AppendEntries response acknowledges more than the snapshot that it is for. */
const findBeyondSnapshot = ({
  message,
  observed,
}: Extract<Mismatch, { readonly _tag: 'SendsOther' }>) => {
  if (typeOf(message) !== 'InstallSnapshotResponse') return undefined
  const lastIncludedIndex = numberAt(message, 'lastIncludedIndex')
  const { matchIndex = 0 } = observed.find(({ success }) => success === true) ?? {}
  return matchIndex > lastIncludedIndex ? { matchIndex, lastIncludedIndex } : undefined
}

export const reasonOf = (spec: CompiledSpec, mismatch: Mismatch, line: TraceLine): Reason =>
  match(mismatch)
    .returnType<Reason>()
    .with({ _tag: 'NotEnabled' }, (disabled) => ({
      _tag: 'NotEnabled',
      action: `${disabled.action}(${disabled.args.map(showArgument).join(', ')})`,
      conjuncts: conjunctsOf(spec, disabled.action, disabled),
    }))
    .with({ _tag: 'SendsOther' }, (send) => {
      const differences = closestDifferences(send.message, send.observed)
      const beyondSnapshot = findBeyondSnapshot(send)
      return {
        _tag: 'SendsOther',
        action: send.action,
        type: textOf(field(send.message, 'type')) ?? '',
        message: showValue(send.message),
        differences,
        because: rejectionCauses(spec, send, differences),
        ...(beyondSnapshot && { beyondSnapshot }),
      }
    })
    .with({ _tag: 'OtherState' }, ({ actions: taken, of }) => ({
      _tag: 'OtherState',
      // A deviating send takes no action of the specification.
      actions: taken.length > 0 ? taken : namesOf(line),
      differences: stateDifferences(of, line.state ?? {}),
      ...(line.diskLost === true && { diskLost: true }),
    }))
    .with({ _tag: 'NeverSent' }, ({ _tag, message, nearest: nearestSent }) => {
      const differences = nearestSent()
      return { _tag, message, ...(differences === undefined ? {} : { differences }) }
    })
    .with({ _tag: 'NotAllowed' }, (forbidden) => {
      const { requires: under = [], unless } = actions[forbidden.action]
      return { ...forbidden, under, ...(unless !== undefined && { unless }) }
    })
    .with(
      { _tag: P.union('Overtaken', 'NotAddressed', 'NotHandled', 'SendsMore') },
      (plain) => plain,
    )
    .exhaustive()

/**
 * Returns how far an attempt was from matching: the number of mismatched fields for a state or send
 * mismatch, and a large constant for any other reason.
 */
const distance = (reason: Reason): number =>
  reason._tag === 'OtherState' || reason._tag === 'SendsOther' ? reason.differences.length : 100

/**
 * Returns up to `MAX_REASONS` distinct reasons why a line did not match. They are in search order
 * if the line names its actions. Otherwise, the attempts that came closest are first.
 */
export const reasonsFor = (
  spec: CompiledSpec,
  mismatches: readonly Mismatch[],
  line: TraceLine,
): readonly Reason[] => {
  const reasons = new Map<string, Reason>()
  for (const mismatch of mismatches) {
    const reason = reasonOf(spec, mismatch, line)
    reasons.set(JSON.stringify(reason), reason)
    if (reasons.size === MAX_REASONS) break
  }
  const all = [...reasons.values()]
  return namesOf(line).length > 0 ? all : all.toSorted((a, b) => distance(a) - distance(b))
}

/**
 * Returns a server's variables as name-value pairs in TLA+ syntax. `stored` holds entire logs, so
 * it is summarized as `durableIndex`. `machine` is left out, because only a snapshot has a current one.
 */
export const showView = (view: ServerView): readonly (readonly [string, string])[] => [
  ...serverVariables
    .filter((name) => name !== 'stored' && name !== 'machine')
    .map((name): readonly [string, string] => [name, showValue(view[name])]),
  ...(view.stored.length === 0 ? [] : [['durableIndex', `${durableIndex(view)}`] as const]),
]
