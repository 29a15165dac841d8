/** Records how the checker interpreted one trace line, for `check --explain`. */
import type { ActionName } from '../raft/Actions.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import type { Checker } from './Checker.ts'
import { showView, type Divergence, type Reason } from './reasons/Divergence.ts'

export interface LineExplanation {
  readonly line: number
  readonly server: string
  /** The first action sequence that matches the line. Empty if the line deviates. */
  readonly actions: readonly ActionName[]
  /** The number of states that the server may be in after the line. */
  readonly states: number
  /** The name of the deviation, if the line deviates from the specification. */
  readonly kind?: string
  /** The reasons why no action sequence matches the line. Empty if the line conforms. */
  readonly reasons: readonly Reason[]
  /** The fields that were compared, as `state.<field>`, `message.<field>`, or `sent.<field>`. */
  readonly compared: readonly string[]
  /** The variables that the line changed, with their values in TLA+ syntax. */
  readonly changed: readonly (readonly [variable: string, before: string, after: string])[]
}

const comparedIn = ({ state = {}, message = {}, sent = [] }: TraceLine): readonly string[] => [
  ...Object.keys(state).map((name) => `state.${name}`),
  ...Object.keys(message).map((name) => `message.${name}`),
  ...new Set(sent.flatMap((one) => Object.keys(one).map((name) => `sent.${name}`))),
]

type RenderedView = ReturnType<typeof showView>

/**
 * Wraps a checker so that it records its interpretation of line `number`. `explanation` returns
 * undefined until that line has been matched or tolerated as a deviation.
 */
export const withLineExplanation = (
  checker: Checker,
  number: number,
): Checker & { readonly explanation: () => LineExplanation | undefined } => {
  let explanation: LineExplanation | undefined
  const record = (
    line: TraceLine,
    actions: readonly ActionName[],
    before: RenderedView,
    divergence?: Pick<Divergence, 'reasons'> & { readonly kind: string },
  ) => {
    const after = new Map(showView(checker.view(line.server)))
    explanation = {
      ...{ line: number, server: line.server, actions, states: checker.lastMatches().length },
      ...(divergence && { kind: divergence.kind }),
      reasons: divergence?.reasons ?? [],
      compared: comparedIn(line),
      changed: before.flatMap(([name, oldValue]) => {
        const newValue = after.get(name) ?? oldValue
        return newValue === oldValue ? [] : [[name, oldValue, newValue] as const]
      }),
    }
  }
  return {
    ...checker,
    line: (line, at) => {
      if (at !== number) return checker.line(line, at)
      const before = showView(checker.view(line.server))
      const verdict = checker.line(line, at)
      if (verdict === undefined) record(line, checker.lastMatches()[0]?.actions ?? [], before)
      return verdict
    },
    applyDeviation: (line, at, divergence) => {
      const before = showView(checker.view(line.server))
      const outcome = checker.applyDeviation(line, at, divergence)
      if (at === number) record(line, [], before, { ...divergence, kind: outcome.kind })
      return outcome
    },
    explanation: () => explanation,
  }
}
