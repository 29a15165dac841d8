/**
 * Replays a trace of the specification on the core. The core starts in its own initial state, takes each
 * line's action, and must make the same changes and send the same messages.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { isNone } from 'fp-ts/lib/Option.js'
import { type Rules, runRule } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import { initialServer } from '../../raft/Disk.ts'
import type { Message } from '../../raft/Message.ts'
import type { Step } from '../../raft/Rule.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import type { TraceProblem } from '../../trace/Lines.ts'
import { observedMessage, sentIn } from '../../trace/Observe.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { ReadMarks } from '../../trace/Requests.ts'
import { lineText } from '../../trace/Write.ts'
import { DIFFERENT_STATES, ONLY_SPEC } from '../Comparison.ts'
import { checkRuleEffects } from '../CoreRules.ts'
import { differingData } from '../DifferingField.ts'
import { type CoreFault, faultOfThrown, firstFault } from '../Fault.ts'
import { makeCodecChecks } from '../reducer/CodecChecks.ts'
import { type AgreedAction, makeLiveServers } from '../reducer/LiveServers.ts'
import {
  changedFields,
  type FieldChange,
  fieldsOfCore,
  fieldsOfTrace,
  withSortedSets,
  differingSummaries,
} from './Fields.ts'
import { type GuardChecks, makeGuardChecks, type ReplayMismatch } from './GuardChecks.ts'
import { makeReadMarker } from './ReadMarker.ts'
import { constantsFor, labelFor } from './Replayable.ts'

export interface ReplayedStep extends AgreedAction {
  /** The number of the line in its file. */
  readonly line: number
  readonly changes: readonly FieldChange[]
}

export interface TraceReplay {
  /** The steps in order. After a mismatch, the last one is the step that failed. */
  readonly steps: readonly ReplayedStep[]
  readonly mismatch?: ReplayMismatch | undefined
}

export interface ReplayOptions {
  /** The specification for the trace's cluster. With it, the replay also finds actions that only the core enables. */
  readonly specFor?: (header: TraceHeader) => CompiledSpec
  /** Receives the fraction of the work that is done, from 0 to 1. */
  readonly onProgress?: (fraction: number) => void
  /** Replacements for some of the rules, used in mutation testing. */
  readonly rules?: Rules
}

interface ComparedLine {
  readonly changes: readonly FieldChange[]
  readonly result: E.Either<CoreFault, Step>
}

const compareLine = (
  constants: Constants,
  { label, before, reads }: AgreedAction & { readonly reads: ReadMarks },
  line: TraceLine,
  rules: Rules | undefined,
): ComparedLine => {
  const was = fieldsOfCore(constants, before, [])
  const expected = fieldsOfTrace(was, line)
  const notTaken = (fault: CoreFault): ComparedLine => ({
    changes: changedFields(was, expected, was),
    result: E.left(fault),
  })
  try {
    const taken = runRule(constants, before, label, rules)
    if (isNone(taken)) return notTaken({ what: ONLY_SPEC })
    const { server, effects } = taken.value
    const actual = fieldsOfCore(constants, server, sentIn(effects).map(observedMessage), reads)
    const changes = [...changedFields(was, expected, actual), ...differingSummaries(line, server)]
    const fault =
      firstFault(changes, ({ name, spec, core }) => {
        const field = differingData(name, spec, core)
        return field && { what: DIFFERENT_STATES, field }
      }) ?? checkRuleEffects(constants, label, before, server, effects)
    return { changes, result: fault === undefined ? E.right(taken.value) : E.left(fault) }
  } catch (thrown) {
    return notTaken(faultOfThrown(thrown))
  }
}

/** Returns a key that does not depend on the order of a message's fields. */
const keyOf = (message: ObservedMessage): string => lineText({ server: '', message })

const EDITED =
  'the core matches the specification, but not the trace, which has been edited or is out of date'

/** Returns the mismatch of a line, or the reason that the line is not a step of the specification. */
const blame = (
  fault: CoreFault,
  { before, label }: AgreedAction,
  guards: GuardChecks | undefined,
): E.Either<string, CoreFault> =>
  pipe(
    guards?.isEnabled(before, label) ?? E.right(true),
    E.filterOrElse(
      (isEnabled) => isEnabled,
      () => `the specification does not enable this ${label.action}`,
    ),
    E.map(() => {
      const isEdited = fault.what === DIFFERENT_STATES && guards?.agree(before, label) === true
      return isEdited ? { ...fault, what: EDITED } : fault
    }),
  )

/** Compares the rule of each line, up to the first mismatch. */
const replayRules = (
  constants: Constants,
  header: TraceHeader,
  lines: readonly NumberedLine[],
  { specFor, rules, onProgress }: ReplayOptions,
): E.Either<TraceProblem, TraceReplay> => {
  const guards = specFor && makeGuardChecks(specFor(header), constants, rules)
  const servers = new Map(constants.servers.map((id) => [id, initialServer(constants, id)]))
  // The network may duplicate a message without leaving a line, so a delivery does not remove it.
  const sent = new Map<string, Message>()
  const markReads = makeReadMarker()
  const steps: ReplayedStep[] = []
  for (const { number, line: logged } of lines) {
    onProgress?.(steps.length / lines.length / 2)
    const line = withSortedSets(logged)
    const problem = (message: string): TraceProblem => ({ line: number, message })
    const bound = labelFor(constants, line, (m) => sent.get(keyOf(m)))
    if (E.isLeft(bound)) return E.left(problem(bound.left))
    const label = bound.right
    const before = servers.get(line.server) ?? initialServer(constants, line.server)
    const extraHandler = 'm' in label ? guards?.findExtraAction(before, label.m) : undefined
    if (extraHandler !== undefined) return E.right({ steps, mismatch: extraHandler })

    const reads = markReads(label, before)
    const { changes, result } = compareLine(constants, { label, before, reads }, line, rules)
    steps.push({ label, before, line: number, changes })
    if (E.isLeft(result))
      return pipe(
        blame(result.left, { label, before }, guards),
        E.bimap(problem, (mismatch) => ({ steps, mismatch })),
      )
    const { server, effects } = result.right
    servers.set(line.server, server)
    for (const m of sentIn(effects)) sent.set(keyOf(observedMessage(m)), m)

    // A server may never get a line, so all servers are searched after the first one.
    const newStates =
      steps.length === 1 ? [...servers.values()] : [server].filter((s) => s !== before)
    const extra = firstFault(newStates, (state) => guards?.findExtraAction(state))
    if (extra !== undefined) return E.right({ steps, mismatch: extra })
  }
  return E.right({ steps })
}

/** The number of steps between probes, each of which takes as long as dozens of steps. */
const PROBE_INTERVAL = 25

/** Follows steps whose rules match with live servers, which checks `step`, the codecs and the storage. */
const replayReducer = (
  constants: Constants,
  steps: readonly ReplayedStep[],
  { onProgress }: ReplayOptions,
): TraceReplay => {
  const live = makeLiveServers(constants, makeCodecChecks())
  for (const [k, step] of steps.entries()) {
    onProgress?.((1 + k / steps.length) / 2)
    const probes = (steps.length - 1 - k) % PROBE_INTERVAL === 0
    const mismatch = live.follow(step) ?? (probes ? live.probe(step.before.id) : undefined)
    if (mismatch !== undefined) return { steps: steps.slice(0, k + 1), mismatch }
  }
  return { steps }
}

/**
 * Replays a trace that `generate` has written. The rules come first, because a faulty rule is easier to
 * diagnose on its own than inside a call to `step`.
 *
 * @returns the replay, or the line and the reason if the trace cannot be replayed
 */
export const replayTrace = (
  header: TraceHeader,
  lines: readonly NumberedLine[],
  options: ReplayOptions = {},
): E.Either<TraceProblem, TraceReplay> =>
  pipe(
    constantsFor(header),
    E.mapLeft((message) => ({ line: 1, message })),
    E.bindTo('constants'),
    E.bindW('replay', ({ constants }) => replayRules(constants, header, lines, options)),
    E.map(({ constants, replay }) =>
      replay.mismatch === undefined ? replayReducer(constants, replay.steps, options) : replay,
    ),
  )
