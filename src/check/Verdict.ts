/** The verdicts of trace validation, and the functions that build them. */
import type { LineLocation } from '../trace/RaftTrace.ts'
import { loadInitialStates } from './state/LoadInitialStates.ts'
import type { CheckerState } from './state/CheckerState.ts'
import type { PropertyViolation } from './state/Properties.ts'
import type { ServerView } from './observed/ServerView.ts'
import { showView, type Divergence, type Reason } from './reasons/Divergence.ts'
import { inconclusiveReasons, type InconclusiveReason } from './reasons/InconclusiveReasons.ts'

export type Verdict =
  | { readonly verdict: 'conforms' }
  | { readonly verdict: 'diverges'; readonly divergence: Divergence }
  /** Inconclusive: the search hit a limit or the trace lacks information. This is not a pass. */
  | (LineLocation & {
      readonly verdict: 'undecided'
      /** The limit that was reached or the information that is missing, as a clause. */
      readonly limit: string
      /** Advice on how to get a conclusive verdict. */
      readonly remedy?: string
      /** The divergence that came latest among the attempts to merge per-server trace files. */
      readonly nearest?: Divergence
    })

/** Returns the trace line that a verdict refers to, or undefined if the trace conforms. */
export const placeOf = (verdict: Verdict): LineLocation | undefined => {
  if (verdict.verdict === 'conforms') return undefined
  return verdict.verdict === 'diverges' ? verdict.divergence : verdict
}

/** Builds an inconclusive verdict. `detail` is the server or field that its message names. */
export const inconclusive = (
  { limits }: CheckerState,
  at: LineLocation,
  reason: InconclusiveReason,
  detail = '',
): Verdict => ({
  ...{ verdict: 'undecided', ...at },
  limit: inconclusiveReasons[reason].limit(limits, detail),
  remedy: inconclusiveReasons[reason].remedy,
})

/**
 * Builds a `diverges` verdict. `views` are the server's possible states before the line, or an
 * empty list if the header diverges.
 */
export const diverges = (
  checkerState: CheckerState,
  at: LineLocation,
  views: readonly ServerView[],
  reasons: readonly Reason[],
  property?: PropertyViolation,
): Verdict => {
  const { context, initial, events } = checkerState
  const before = views.slice(0, 1).flatMap(showView)
  const atStart = new Map(
    showView(context.viewOf(initial[0] ?? [], context.vocabulary.server(at.server))),
  )
  const asAtStart = before.filter(([name, value]) => atStart.get(name) === value)
  return {
    verdict: 'diverges',
    divergence: {
      ...at,
      event: events,
      before,
      fitting: views.length,
      asAtStart: asAtStart.map(([name]) => name),
      reasons,
      ...(property && { property }),
    },
  }
}

/** Loads the header's initial states. Returns a verdict if they are invalid or too numerous. */
export const checkHeader = (checkerState: CheckerState): Verdict | undefined => {
  const error = loadInitialStates(checkerState)
  if (error === undefined) return undefined
  const { at } = error
  if (error._tag === 'TooManyStates')
    return inconclusive(checkerState, at, 'tooManyInitialStates', at.server)
  return error._tag === 'Violates'
    ? diverges(checkerState, at, [], [], error.property)
    : diverges(
        checkerState,
        at,
        [],
        [{ _tag: 'OtherState', actions: [], differences: error.differences }],
      )
}
