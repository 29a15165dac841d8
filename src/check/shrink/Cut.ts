/**
 * Cuts the end out of a long trace: what came before goes into its header, as the state of each server
 * at the cut. Messages from before may arrive after it.
 */
import { type FunctionValue, items } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { startOf } from '../../trace/initial.ts'
import { ObservedState } from '../../trace/Observed.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { forEachKind, variables } from '../../trace/Variables.ts'
import type { Checker } from '../Checker.ts'
import { field } from '../observed/Records.ts'
import type { ServerView } from '../observed/ServerView.ts'
import { mappingOf } from '../../mapping/readValue.ts'

/** Most entries of all logs that a header is to bear. */
const MOST_ENTRIES = 10_000

/** A value as a trace has it. */
const plain = (value: Value): unknown => {
  if (typeof value !== 'object') return value
  switch (value.kind) {
    case 'String':
      return value.text
    case 'ModelValue':
      return null
    case 'Set':
      return value.items.map(plain)
    case 'Sequence':
      return items(value).map(plain)
    case 'Function':
      return Object.fromEntries(
        value.domain.items.map((key, k) => [String(plain(key)), plain(value.values[k] as Value)]),
      )
    default:
      return undefined
  }
}

/** Without the command that no line has shown. */
const plainEntry = (entry: Value): unknown => {
  const command = field(entry as FunctionValue, 'value')
  const isUnknown = typeof command === 'object' && command.kind === 'Function'
  return isUnknown ? { term: field(entry as FunctionValue, 'term') } : plain(entry)
}

const stateIn = (view: ServerView): unknown => {
  const { machine: _machine, ...snapshot } = plain(view.snapshot) as Record<string, unknown>
  return {
    ...forEachKind(variables, ({ kind }, name) =>
      // A cluster of one server has no peers, and a function of none is the empty sequence.
      kind === 'perPeer' && mappingOf(view[name]).domain.length === 0 ? {} : plain(view[name]),
    ),
    log: items(view.log).map(plainEntry),
    snapshot,
  }
}

/**
 * The header of a trace that goes on from what a checker knows; undefined where a header cannot tell
 * it, or would be too long.
 */
export const headerFrom = (header: TraceHeader, checker: Checker): TraceHeader | undefined => {
  const views = header.servers.map((id) => [id, checker.view(id)] as const)
  if (views.reduce((sum, [, { log }]) => sum + log.length, 0) > MOST_ENTRIES) return undefined
  const initial: Record<string, ObservedState> = {}
  for (const [id, view] of views) {
    const state = stateIn(view)
    if (!ObservedState.is(state)) return undefined
    initial[id] = state
  }
  const cut: TraceHeader = { ...header, initial, inFlight: 'unknown' }
  return header.servers.every((id) => startOf(cut, id)._tag === 'Right') ? cut : undefined
}
