/** Converts the messages of a TLC run into an `ExplorationOutcome`. */
import { match } from 'ts-pattern'
import { count } from '../../report/Format.ts'
import type {
  Diagnostic,
  Ending,
  Loop,
  ExplorationOutcome,
  TraceState,
  Violation,
} from '../../tla/Tla.ts'
import {
  codes,
  createTlcReader,
  MAX_CHARACTERS,
  type TlcMessage,
  type TlcTranscript,
} from './TlcMessages.ts'

/** The codes of errors that only add context to another error. */
const contextCodes: ReadonlySet<number> = new Set([
  codes.nestedExpression,
  codes.behavior,
  codes.counterexample,
])

/**
 * Parses a state into (name, value) pairs. TLC prints `/\ name = value` for each variable, or `name
 * = value` if there is only one variable. A long value may span several lines.
 */
const variablesOf = (text: string): readonly (readonly [string, string])[] => {
  const parts = text.startsWith('/\\ ') ? text.slice(3).split(/\n\/\\ /) : [text]
  return parts.map((part) => {
    const equals = part.indexOf(' = ')
    return [
      part.slice(0, equals),
      part
        .slice(equals + 3)
        .replace(/(?<!\s)\s*\n\s*/g, ' ')
        .trim(),
    ] as const
  })
}

/**
 * Returns the action in a label such as `<Action line 5, col 11 to line 5, col 63 of module M>`.
 * TLC 1.8.0 puts the action's arguments in parentheses after its name.
 */
const actionIn = (label: string): string | undefined =>
  /<(?!Initial predicate)([^\s(]+)/.exec(label)?.[1]

/** Parses one state of a counterexample. The variables follow a line with its number and label. */
const stateOf = (text: string): TraceState => {
  const [, label = '', rest = ''] = /^\d+: (.*)\n([\s\S]*)$/.exec(text) ?? []
  const action = actionIn(label)
  return {
    step: action === undefined ? undefined : { action, args: [] },
    variables: variablesOf(rest.trim()),
  }
}

const initialStateIn = ({ text }: TlcMessage): TraceState => ({
  step: undefined,
  variables: variablesOf(text.slice(text.indexOf('\n') + 1).trim()),
})

/** Returns the first property that a message names. Before 1.8.0, TLC names no temporal property. */
const nameIn = ({ text }: TlcMessage): string =>
  /^(?:Invariant|Property|(?:Action|Temporal) propert(?:y|ies)) (?!were violated)([^\s,]+)/.exec(
    text,
  )?.[1] ?? ''

const toDiagnostic = (code: string, text: string): Diagnostic => {
  const [message = '', ...details] = text.split('\n')
  return { code, message, ...(details.length > 0 && { details }) }
}

/** Converts a message into a diagnostic, removing the frames of any nested messages. */
export const diagnosticOf = ({ code, text }: TlcMessage): Diagnostic =>
  toDiagnostic(`TLC${code}`, text.replace(/^(: )?@!@!@.*\n?/gm, '').trim())

/**
 * Returns the loop of a liveness counterexample, which TLC prints as `2: Back to state: <Action
 * line ...>` or as `3: Stuttering`. It prints neither if the states alone violate the property.
 */
const loopOf = (
  latest: TlcTranscript['latest'],
  trace: readonly TraceState[],
): { readonly loop: Loop; readonly isPrefix?: true } => {
  const text = latest.get(codes.backToState)
  if (text === undefined) {
    const loop = { to: trace.length - 1, step: undefined }
    return latest.has(codes.stuttering) ? { loop } : { loop, isPrefix: true }
  }
  const step = { action: actionIn(text) ?? 'Next', args: [] }
  return { loop: { to: Number(/\d+/.exec(text)?.[0]) - 1, step } }
}

const violationOf = (
  message: TlcMessage,
  trace: readonly TraceState[],
  latest: TlcTranscript['latest'],
): Violation | undefined =>
  match(message.code)
    .returnType<Violation | undefined>()
    .with(codes.invariant, () => ({ kind: 'invariant', name: nameIn(message), trace }))
    .with(codes.invariantInitially, () => ({
      kind: 'invariant',
      name: nameIn(message),
      trace: [initialStateIn(message)],
    }))
    .with(codes.predicateInitially, () => ({
      kind: 'initial predicate',
      name: nameIn(message),
      trace: [initialStateIn(message)],
    }))
    .with(codes.actionProperty, () => ({ kind: 'action property', name: nameIn(message), trace }))
    .with(codes.temporal, () => ({
      kind: 'temporal property',
      name: nameIn(message),
      trace,
      ...loopOf(latest, trace),
    }))
    .with(codes.deadlock, () => ({ kind: 'deadlock', trace }))
    .with(codes.assertion, () => ({ kind: 'assertion', diagnostic: diagnosticOf(message), trace }))
    .with(codes.assumptionFalse, () => ({ kind: 'assumption', diagnostic: diagnosticOf(message) }))
    .otherwise(() => undefined)

/** Returns an error's diagnostic, with a remark if its counterexample was too long to keep. */
const withoutStates = (error: TlcMessage, { states }: TlcTranscript): Diagnostic => {
  const remark = `The counterexample is omitted, because it has more than ${count(MAX_CHARACTERS)} characters. Run TLC directly to see it.`
  return diagnosticOf(states === undefined ? { ...error, text: `${error.text}\n${remark}` } : error)
}

const violated = (violation: Violation): Ending => ({ _tag: 'Violated', violation })

/** Returns the ending that TLC's errors show, or undefined if they show none. */
const failureOf = (transcript: TlcTranscript): Ending | undefined => {
  const { latest, states } = transcript
  const trace = (states ?? []).map(stateOf)
  const errors = transcript.errors.filter(({ code }) => !contextCodes.has(code))
  for (const error of errors) {
    const violation = violationOf(error, trace, latest)
    if (violation === undefined) continue
    const diagnostic = withoutStates(error, transcript)
    return violated(states === undefined ? { kind: 'unnamed', diagnostic } : violation)
  }
  // TLC may also evaluate a postcondition after another error has cut the search short.
  const first = errors.find(({ code }) => code !== codes.postconditionFalse) ?? errors[0]
  if (first?.code === codes.postconditionFalse)
    return violated({ kind: 'postcondition', diagnostic: diagnosticOf(first) })
  if (first !== undefined && first.code !== codes.parsing)
    return { _tag: 'EvaluationError', diagnostic: withoutStates(first, transcript), trace }
  if (!transcript.errors.some(({ code }) => code === codes.behavior)) return undefined
  // The counterexample that the distributed server prints is incomplete, so omit it.
  const text = 'Distributed TLC found an error but did not identify it; rerun without --distributed'
  return violated({ kind: 'unnamed', diagnostic: toDiagnostic('TLC', text) })
}

const endingOf = (transcript: TlcTranscript, queued: number): Ending => {
  const { errors, latest, unframed } = transcript
  const failure = failureOf(transcript)
  if (failure !== undefined) return failure
  // TLC also reports success if it is told to stop early, for example by TLCSet("exit", TRUE).
  if (latest.has(codes.success) && errors.length === 0)
    return queued === 0 ? { _tag: 'Complete' } : { _tag: 'LimitReached', limit: "TLC's search" }
  // The framed message says only that parsing failed. The details are outside of it.
  const message = unframed.join('\n').trim() || 'TLC exited without reporting a result'
  return { _tag: 'EvaluationError', diagnostic: toDiagnostic('TLC', message), trace: [] }
}

const numbersIn = (text = ''): readonly number[] =>
  [...text.replaceAll(',', '').matchAll(/\d+/g)].map(([digits]) => Number(digits))

/**
 * Returns the outcome of a TLC run. Output that reports neither success nor a violation results in
 * an `EvaluationError`. Counts that TLC did not print are 0.
 *
 * @param module the name of the root module
 */
export const outcomeOfTlc = (transcript: TlcTranscript, module: string): ExplorationOutcome => {
  const [generated = 0, distinct = 0, queued = 0] = numbersIn(transcript.latest.get(codes.counts))
  const [depth = 0] = numbersIn(transcript.latest.get(codes.depth))
  const ending = endingOf(transcript, queued)
  return { module, engine: 'tlc', ending, generated, distinct, depth, queued, actions: undefined }
}

/** Returns the outcome that the complete output of TLC in `-tool` mode shows. */
export const parseTlcOutput = (output: string, module: string): ExplorationOutcome => {
  const reader = createTlcReader()
  reader.openStream()(output)
  return outcomeOfTlc(reader.end(), module)
}

/** Returns true if a TLC worker's output shows that it finished. Its exit code is not reliable. */
export const workerCompleted = ({ unframed }: TlcTranscript): boolean =>
  unframed.some((line) => line.includes('work completed'))
