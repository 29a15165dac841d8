/**
 * Parses the output of TLC's `-tool` mode into an `ExplorationOutcome`. In this mode, TLC wraps
 * each message in a frame that carries a numeric code from `tlc2.output.EC`.
 */
import { match } from 'ts-pattern'
import type {
  Diagnostic,
  Ending,
  Loop,
  ExplorationOutcome,
  TraceState,
  Violation,
} from '../../tla/Tla.ts'

type Message = { readonly code: number; readonly isError: boolean; readonly text: string }

const codes = {
  assumptionFalse: 2104,
  invariantInitially: 2107,
  predicateInitially: 2108,
  invariant: 2110,
  actionProperty: 2112,
  deadlock: 2114,
  temporal: 2116,
  parsing: 3002,
  behavior: 2121,
  backToState: 2122,
  assertion: 2132,
  success: 2193,
  depth: 2194,
  counts: 2199,
  state: 2217,
  serverReady: 7000,
} as const

/** The codes of errors that only add context to another error. */
const contextCodes: ReadonlySet<number> = new Set([2103, codes.behavior])

const messagesOf = (output: string): readonly Message[] =>
  [
    ...output.matchAll(/^@!@!@STARTMSG (\d+):(\d+) @!@!@\r?\n([\s\S]*?)^@!@!@ENDMSG \1 @!@!@/gm),
  ].map(([, code = '', severity = '', text = '']) => ({
    code: Number(code),
    isError: severity === '1' || severity === '2',
    text: text.trim(),
  }))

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
 * Parses one state of a counterexample. The variables follow a heading such as `3: <Action line 5,
 * col 11 to line 5, col 63 of module M>`.
 */
const stateOf = (text: string): TraceState => {
  const [, label = '', rest = ''] = /^\d+: (.*)\n([\s\S]*)$/.exec(text) ?? []
  const action = /^<(?!Initial predicate)(\S+)/.exec(label)?.[1]
  return {
    step: action === undefined ? undefined : { action, args: [] },
    variables: variablesOf(rest.trim()),
  }
}

const initialStateIn = ({ text }: Message): TraceState => ({
  step: undefined,
  variables: variablesOf(text.slice(text.indexOf('\n') + 1).trim()),
})

const nameIn = ({ text }: Message): string =>
  /^(?:Invariant|Action property|Property) (\S+)/.exec(text)?.[1] ?? ''

const toDiagnostic = (code: string, text: string): Diagnostic => {
  const [message = '', ...details] = text.split('\n')
  return { code, message, ...(details.length > 0 && { details }) }
}

/** Converts a message into a diagnostic, removing the frames of any nested messages. */
const diagnosticOf = ({ code, text }: Message): Diagnostic =>
  toDiagnostic(`TLC${code}`, text.replace(/^(: )?@!@!@.*\n?/gm, '').trim())

/**
 * Returns the loop of a liveness counterexample, which TLC prints as `2: Back to state: <Action
 * line ...>`. If that message is absent, the behavior stutters in its last state.
 */
const loopOf = (messages: readonly Message[], trace: readonly TraceState[]): Loop => {
  const text = messages.find(({ code }) => code === codes.backToState)?.text
  if (text === undefined) return { to: trace.length - 1, step: undefined }
  const action = /<(\S+)/.exec(text)?.[1] ?? 'Next'
  return { to: Number(/\d+/.exec(text)?.[0]) - 1, step: { action, args: [] } }
}

const violationOf = (
  message: Message,
  trace: readonly TraceState[],
  messages: readonly Message[],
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
      name: '',
      trace,
      loop: loopOf(messages, trace),
    }))
    .with(codes.deadlock, () => ({ kind: 'deadlock', trace }))
    .with(codes.assertion, () => ({ kind: 'assertion', diagnostic: diagnosticOf(message), trace }))
    .with(codes.assumptionFalse, () => ({ kind: 'assumption', diagnostic: diagnosticOf(message) }))
    .otherwise(() => undefined)

/**
 * Returns the output outside of message frames, without progress lines and stack traces. TLC prints
 * the details of a parse error there, while the framed message says only that parsing failed.
 */
const unframedOutput = (output: string): string =>
  output
    .replace(/^@!@!@STARTMSG [\s\S]*?^@!@!@ENDMSG \d+ @!@!@\r?\n?/gm, '')
    .split('\n')
    .filter((line) => !/^(Parsing file|Semantic processing|Starting|\s*$|\s+at )/.test(line))
    .join('\n')
    .trim()

const endingOf = (output: string, messages: readonly Message[]): Ending => {
  const trace = messages.filter(({ code }) => code === codes.state).map(({ text }) => stateOf(text))
  const errors = messages.filter(({ code, isError }) => isError && !contextCodes.has(code))
  for (const error of errors) {
    const violation = violationOf(error, trace, messages)
    if (violation !== undefined) return { _tag: 'Violated', violation }
  }
  const [first] = errors
  if (first !== undefined && first.code !== codes.parsing) {
    return { _tag: 'EvaluationError', diagnostic: diagnosticOf(first), trace }
  }
  if (messages.some(({ code }) => code === codes.behavior)) {
    // The counterexample that the distributed server prints is incomplete, so omit it.
    const text =
      'Distributed TLC found an error but did not identify it; rerun without --distributed'
    return {
      _tag: 'Violated',
      violation: { kind: 'unnamed', diagnostic: toDiagnostic('TLC', text) },
    }
  }
  if (messages.some(({ code }) => code === codes.success)) return { _tag: 'Complete' }
  const message = unframedOutput(output) || 'TLC exited without reporting a result'
  return { _tag: 'EvaluationError', diagnostic: toDiagnostic('TLC', message), trace }
}

const numbersIn = (messages: readonly Message[], messageCode: number): readonly number[] => {
  const text = messages.findLast(({ code }) => code === messageCode)?.text ?? ''
  return [...text.replaceAll(',', '').matchAll(/\d+/g)].map(([digits]) => Number(digits))
}

/**
 * Parses TLC's output. Output that reports neither success nor a violation results in an
 * `EvaluationError`. Counts that TLC did not print are 0.
 *
 * @param output the complete output of TLC in `-tool` mode
 * @param module the name of the root module
 */
export const parseTlcOutput = (output: string, module: string): ExplorationOutcome => {
  const messages = messagesOf(output)
  const [generated = 0, distinct = 0, queued = 0] = numbersIn(messages, codes.counts)
  const [depth = 0] = numbersIn(messages, codes.depth)
  const ending = endingOf(output, messages)
  return { module, engine: 'tlc', ending, generated, distinct, depth, queued, actions: undefined }
}

/** Returns true if the output of a distributed TLC server shows that it is ready for workers. */
export const isServerReady = (output: string): boolean =>
  messagesOf(output).some(({ code }) => code === codes.serverReady)

/** Returns true if a TLC worker's output shows that it finished. Its exit code is not reliable. */
export const workerCompleted = (output: string): boolean => output.includes('work completed')
