/**
 * Replays a trace on the Raft core. For each line, runs the rules named by the line's actions and
 * compares the resulting state and sent messages with the logged ones. Replaying a trace that was
 * generated from the specification checks that the core can do everything in that trace.
 */
import * as E from 'fp-ts/lib/Either.js'
import { isNone } from 'fp-ts/lib/Option.js'
import { type ActionName, actions, type Label, type Rules, runRule } from '../../raft/Actions.ts'
import { initialServer } from '../../raft/Disk.ts'
import type { Effect } from '../../raft/Effect.ts'
import { lastTerm } from '../../raft/Log.ts'
import type { Message } from '../../raft/Message.ts'
import { constantsOf, type Constants, type Server, type ServerId } from '../../raft/Server.ts'
import type { SequenceValue } from '../../tla/Embedding.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import {
  namesOf,
  sendCount,
  sendsTo,
  sentBy,
  type TraceHeader,
  type TraceLine,
} from '../../trace/RaftTrace.ts'
import { sentIn } from '../../trace/observe.ts'
import { bind } from '../../mapping/Correspondence.ts'
import { createCoverageTracker, type CoverageReport } from '../../check/observed/Coverage.ts'
import {
  matchesMessage,
  showValue,
  stateDifferences,
  type FieldDifference,
} from '../../check/observed/Observation.ts'
import { isComplete } from '../../check/observed/Vocabulary.ts'
import { traceProjection } from './TraceProjection.ts'

/** The error for a trace line that does not give all the arguments of its action. */
interface Underspecified {
  readonly _tag: 'Underspecified'
  readonly message: string
}

/** A disagreement between the core and a trace line. */
export type ReplayMismatch =
  | { readonly _tag: 'NotEnabled'; readonly label: Label }
  | { readonly _tag: 'OtherState'; readonly differences: readonly FieldDifference[] }
  | {
      readonly _tag: 'OtherSends'
      /** Messages that the core sent but the line does not list. */
      readonly extra: readonly string[]
      /** Messages that the line lists but the core did not send. */
      readonly missing: readonly ObservedMessage[]
    }

/** A server's state, together with its log as a TLA+ sequence. */
interface ServerAndLog {
  readonly server: Server
  readonly log: SequenceValue
}

export interface Replay {
  /**
   * Replays one trace line. Returns `right(undefined)` if the core agrees with the line,
   * `right(mismatch)` if it does not, and `left(message)` if the line has too little detail to
   * replay.
   */
  readonly line: (line: TraceLine) => E.Either<string, ReplayMismatch | undefined>
  readonly report: () => ReplayReport
}

export interface ReplayReport {
  readonly events: number
  readonly coverage: CoverageReport
}

const missingField = (field: string): Underspecified => ({
  _tag: 'Underspecified',
  message: `the line is missing ${field}, which replay requires; add it, or use check, which can infer it`,
})

const isLabel = (found: Label | Underspecified): found is Label => 'action' in found

/** Returns the line's received message, or undefined unless all of its fields were logged. */
const received = ({ message }: TraceLine): Message | undefined =>
  message !== undefined && isComplete(message) ? (message as Message) : undefined

const sendsOf = (line: TraceLine, type: Message['type']): readonly ObservedMessage[] =>
  (line.sent ?? []).filter((message) => message.type === type)

const voteRequestLabels = (
  line: TraceLine,
  i: ServerId,
  action: 'RequestVote' | 'RequestPreVote',
): readonly (Label | Underspecified)[] => {
  const j = sendsTo(line)
  if (j !== undefined) return [{ action, i, j }]
  const sends = sendsOf(line, sentBy[action])
  return sends.length === 0
    ? [missingField('args.j')]
    : sends.map(({ dest }) =>
        dest === undefined ? missingField('sent.dest') : { action, i, j: dest },
      )
}

/**
 * Returns a label for each AppendEntries or InstallSnapshot request that the line sends. The
 * recipient and the number of entries or chunks come from `args`, or else from `sent`.
 */
const replicationLabels = (
  line: TraceLine,
  i: ServerId,
  action: 'AppendEntries' | 'InstallSnapshot',
): readonly (Label | Underspecified)[] => {
  const j = sendsTo(line)
  const n = sendCount(line)
  if (j !== undefined && n !== undefined) return [{ action, i, j, n }]
  const sends = sendsOf(line, sentBy[action])
  return sends.length === 0
    ? [missingField('args.j and args.n')]
    : sends.map((message) => {
        const sent =
          'entries' in message ? message.entries : 'data' in message ? message.data : null
        return message.dest === undefined || !sent
          ? missingField(`sent.dest or sent.${action === 'AppendEntries' ? 'entries' : 'data'}`)
          : { action, i, j: message.dest, n: sent.length }
      })
}

/**
 * Returns the unlogged CompleteWrite steps that must have preceded a restart for the server to
 * recover the log that the line describes.
 */
const writesBefore = ({ state = {} }: TraceLine, { id: i, stored }: Server): readonly Label[] => {
  const { logLength, lastLogTerm } = state
  const done = stored.findIndex(
    (log) =>
      log.length === (logLength ?? log.length) && lastTerm(log) === (lastLogTerm ?? lastTerm(log)),
  )
  return Array.from({ length: Math.max(0, done) }, () => ({ action: 'CompleteWrite', i }))
}

/** Binds an action's parameters to the line's arguments and received message. */
const labelOf = (line: TraceLine, action: ActionName, i: ServerId): Label | Underspecified => {
  const m = received(line)
  const given = { i, ...line.args, ...(m && { m }) }
  const missing = actions[action].parameters
    .filter((name) => !(name in given))
    .map((name) => (name === 'm' ? 'a message with all its fields' : `args.${name}`))
  return bind(action, given) ?? missingField(missing.join(' and '))
}

/**
 * Returns the actions, with arguments, to replay for one action name in a trace line. One name can
 * stand for several actions, such as a Restart and the unlogged writes that preceded it.
 */
const labelsOf = (
  line: TraceLine,
  action: ActionName,
  server: Server,
): readonly (Label | Underspecified)[] => {
  const i = server.id
  switch (action) {
    case 'Restart':
      return [...writesBefore(line, server), { action, i }]
    case 'ApplyEntry': {
      const logged =
        line.state?.lastApplied ?? (line.actions === undefined ? 0 : server.commitIndex)
      const goal = Math.min(logged, server.commitIndex)
      return Array.from({ length: Math.max(1, goal - server.lastApplied) }, () => ({ action, i }))
    }
    case 'AdvanceCommitIndex': {
      const N = line.args?.N ?? line.state?.commitIndex
      return [N === undefined ? missingField('args.N') : { action, i, N }]
    }
    case 'RequestVote':
    case 'RequestPreVote':
      return voteRequestLabels(line, i, action)
    case 'AppendEntries':
    case 'InstallSnapshot':
      return replicationLabels(line, i, action)
    default:
      return [labelOf(line, action, i)]
  }
}

/**
 * Returns the enabled AdvanceCommitIndex instance with the highest index, or a disabled instance if
 * the server cannot commit anything.
 */
const furthestCommit = (rules: Rules, constants: Constants, server: Server): Label => {
  const label = (N: number): Label => ({ action: 'AdvanceCommitIndex', i: server.id, N })
  let N = server.log.length
  while (N > server.commitIndex && isNone(runRule(constants, server, label(N), rules))) N--
  return label(N)
}

/**
 * Returns as many ApplyEntry steps as are needed, and at least one, to reach a state that satisfies
 * `mayFollow`. If no such state is reached, the last step returned is not enabled, so replaying it
 * fails.
 */
const appliesBefore = (
  rules: Rules,
  constants: Constants,
  server: Server,
  mayFollow: (server: Server) => boolean,
): readonly Label[] => {
  const label: Label = { action: 'ApplyEntry', i: server.id }
  const labels = [label]
  let step = runRule(constants, server, label, rules)
  while (!isNone(step) && !mayFollow(step.value.server)) {
    step = runRule(constants, step.value.server, label, rules)
    labels.push(label)
  }
  return labels
}

/**
 * Returns the actions to replay for an action name that occurs again later in the same trace line.
 * The line logs only the final commitIndex and lastApplied, so an earlier AdvanceCommitIndex is
 * assumed to commit as much as possible, and an earlier ApplyEntry to repeat until the next action
 * is enabled.
 */
const labelsOfRepeatedAction = (
  rules: Rules,
  constants: Constants,
  line: TraceLine,
  [name, next]: readonly [ActionName, ActionName],
  server: Server,
): readonly (Label | Underspecified)[] => {
  if (name === 'AdvanceCommitIndex') return [furthestCommit(rules, constants, server)]
  if (name !== 'ApplyEntry') return labelsOf(line, name, server)
  return appliesBefore(rules, constants, server, (at) => {
    const [label] = labelsOf(line, next, at)
    return label !== undefined && isLabel(label) && !isNone(runRule(constants, at, label, rules))
  })
}

/**
 * Runs all actions of a line. Returns the final state and the effects, or the reason for stopping.
 */
const run = (
  rules: Rules,
  constants: Constants,
  line: TraceLine,
  server: Server,
):
  | Underspecified
  | ReplayMismatch
  | { readonly server: Server; readonly effects: readonly Effect[] } => {
  const names = namesOf(line)
  if (names.length === 0) return missingField('action')
  const effects: Effect[] = []
  let at = server
  for (const [k, name] of names.entries()) {
    const next = names[k + 1]
    const labels =
      next !== undefined && names.includes(name, k + 1)
        ? labelsOfRepeatedAction(rules, constants, line, [name, next], at)
        : labelsOf(line, name, at)
    for (const label of labels) {
      if (!isLabel(label)) return label
      const step = runRule(constants, at, label, rules)
      if (isNone(step)) return { _tag: 'NotEnabled', label }
      at = step.value.server
      effects.push(...step.value.effects)
    }
  }
  return { server: at, effects }
}

/**
 * Starts a replay with every server in its initial state. `rules` replaces some of the core's
 * rules, for mutation testing.
 */
export const createReplay = (header: TraceHeader, rules: Rules = {}): Replay => {
  const constants = constantsOf(header.servers, header)
  const { alphaMessage, observable, logAfter, emptyLog } = traceProjection(constants)
  const states = new Map<ServerId, ServerAndLog>(
    constants.servers.map((id) => [id, { server: initialServer(constants, id), log: emptyLog }]),
  )
  const coverage = createCoverageTracker(constants.options)
  let events = 0

  const compareSends = (line: TraceLine, sent: readonly Message[]): ReplayMismatch | undefined => {
    if (line.sent === undefined) return undefined
    let missing: readonly ObservedMessage[] = line.sent
    const extra: string[] = []
    for (const message of sent.map(alphaMessage)) {
      const at = missing.findIndex((observed) => matchesMessage(message, observed))
      if (at < 0) extra.push(showValue(message))
      else missing = missing.toSpliced(at, 1)
    }
    return extra.length + missing.length === 0 ? undefined : { _tag: 'OtherSends', extra, missing }
  }

  return {
    line: (line) => {
      const before = states.get(line.server)
      if (before === undefined) return E.left(`server ${line.server} is not listed in the header`)
      if (line.interrupted === true)
        return E.left('the step is interrupted, but replay requires whole steps; use check instead')
      const ended = run(rules, constants, line, before.server)
      if ('_tag' in ended)
        return ended._tag === 'Underspecified' ? E.left(ended.message) : E.right(ended)
      const restarted = namesOf(line).includes('Restart')
      const log = logAfter(before.log, ended.effects, ended.server, restarted)
      const differences = stateDifferences(observable(ended.server, log), line.state ?? {})
      if (differences.length > 0) return E.right({ _tag: 'OtherState', differences })
      const otherSends = compareSends(line, sentIn(ended.effects))
      if (otherSends !== undefined) return E.right(otherSends)
      states.set(line.server, { server: ended.server, log })
      events++
      coverage.line(line, namesOf(line))
      return E.right(undefined)
    },
    report: () => ({ events, coverage: coverage.report() }),
  }
}
