/** What a check takes one line for, for who wants to know of a line that conforms. */
import type { ActionName } from '../raft/Actions.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import type { Checker } from './Checker.ts'
import { showView, type Divergence, type Reason } from './reasons/Divergence.ts'

export interface TakenLine {
  readonly line: number
  readonly server: string
  /** What the server did, as far as the line tells; nothing where it does not do so by the paper. */
  readonly actions: readonly ActionName[]
  /** How many states it may be in behind the line. */
  readonly states: number
  /** The kind of its difference from the paper, if it has one. */
  readonly kind?: string
  /** Why it is no step of the paper, if it is none. */
  readonly reasons: readonly Reason[]
  /** What of the line was compared: `state.<field>`, `message.<field>`, `sent.<field>`. */
  readonly compared: readonly string[]
  /** The variables that the line changed, as TLA+ writes them. */
  readonly changed: readonly (readonly [variable: string, before: string, after: string])[]
}

const comparedIn = ({ state = {}, message = {}, sent = [] }: TraceLine): readonly string[] => [
  ...Object.keys(state).map((name) => `state.${name}`),
  ...Object.keys(message).map((name) => `message.${name}`),
  ...new Set(sent.flatMap((one) => Object.keys(one).map((name) => `sent.${name}`))),
]

type Shown = ReturnType<typeof showView>

/** A checker that remembers what it took the line of this number for. */
export const explaining = (
  checker: Checker,
  number: number,
): Checker & { readonly taken: () => TakenLine | undefined } => {
  let taken: TakenLine | undefined
  const take = (
    line: TraceLine,
    actions: readonly ActionName[],
    before: Shown,
    difference?: Pick<Divergence, 'reasons'> & { readonly kind: string },
  ) => {
    const after = new Map(showView(checker.view(line.server)))
    taken = {
      ...{ line: number, server: line.server, actions, states: checker.explained().length },
      ...(difference && { kind: difference.kind }),
      reasons: difference?.reasons ?? [],
      compared: comparedIn(line),
      changed: before.flatMap(([name, was]) => {
        const is = after.get(name) ?? was
        return is === was ? [] : [[name, was, is] as const]
      }),
    }
  }
  return {
    ...checker,
    line: (line, at) => {
      if (at !== number) return checker.line(line, at)
      const before = showView(checker.view(line.server))
      const verdict = checker.line(line, at)
      if (verdict === undefined) take(line, checker.explained()[0]?.actions ?? [], before)
      return verdict
    },
    goOn: (line, at, difference) => {
      const before = showView(checker.view(line.server))
      const behind = checker.goOn(line, at, difference)
      if (at === number) take(line, [], before, { ...difference, kind: behind.kind })
      return behind
    },
    taken: () => taken,
  }
}
