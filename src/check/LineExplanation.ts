/** Describes how the checker interpreted one trace line, for `check --explain`. */
import type { ActionName } from '../raft/Actions.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import type { CheckedLine } from './Checker.ts'
import { showView, type Reason } from './reasons/Divergence.ts'

export interface LineExplanation {
  readonly line: number
  readonly server: string
  /** The first action sequence that matches the line. If the line has an unexplained
   * deviation, the closest one. */
  readonly actions: readonly ActionName[]
  /** The number of states that the server may be in after the line. */
  readonly states: number
  /** The names of the line's deviations, of all three kinds. */
  readonly deviations: readonly string[]
  /** The reasons why no action sequence matches the line. Empty unless it has an unexplained deviation. */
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

/** Returns the checker's interpretation of a line, or undefined if the checker stopped there. */
export const explainLine = ({
  line,
  number,
  nodes,
  benign,
  suspicious,
  divergence,
  before,
}: CheckedLine): LineExplanation | undefined => {
  const [first] = nodes
  if (first === undefined) return undefined
  const after = new Map(showView(first.view))
  return {
    line: number,
    server: line.server,
    actions: first.actions,
    states: nodes.length,
    deviations: [
      ...benign,
      ...suspicious,
      ...(divergence?.unexplained ?? []).map(({ name }) => name),
    ],
    reasons: divergence?.reasons ?? [],
    compared: comparedIn(line),
    changed: before()
      .slice(0, 1)
      .flatMap(showView)
      .flatMap(([name, oldValue]) => {
        const newValue = after.get(name) ?? oldValue
        return newValue === oldValue ? [] : [[name, oldValue, newValue] as const]
      }),
  }
}
