/**
 * Builds a header that lets a suffix of a long trace be checked on its own. The header holds each
 * server's state at the cut, and allows messages sent before the cut to arrive after it.
 */
import * as E from 'fp-ts/lib/Either.js'
import { toJson } from '../../mapping/toJson.ts'
import { type FunctionValue, items } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { startOf } from '../../trace/Initial.ts'
import { ObservedState } from '../../trace/Observed.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { forEachKind, variables } from '../../trace/Variables.ts'
import type { Checker } from '../Checker.ts'
import { field } from '../observed/Records.ts'
import type { ServerView } from '../observed/ServerView.ts'
import { mappingOf } from '../../mapping/ReadValue.ts'

/** The maximum number of log entries in a generated header, summed over all servers. */
const MAX_ENTRIES = 10_000

/** Converts a log entry to JSON, omitting the command if it is an unknown-command placeholder. */
const entryToJson = (entry: Value): unknown => {
  const command = field(entry as FunctionValue, 'value')
  const isUnknown = typeof command === 'object' && command.kind === 'Function'
  return isUnknown ? { term: field(entry as FunctionValue, 'term') } : toJson(entry)
}

const stateToJson = (view: ServerView): unknown => {
  const { machine: _machine, ...snapshot } = toJson(view.snapshot) as Record<string, unknown>
  return {
    ...forEachKind(variables, ({ kind }, name) =>
      // A single-server cluster has no peers, and in TLA+ the empty function is the empty sequence.
      kind === 'perPeer' && mappingOf(view[name]).domain.length === 0 ? {} : toJson(view[name]),
    ),
    log: items(view.log).map(entryToJson),
    snapshot,
  }
}

/**
 * Returns a header whose initial state is each server's first possible state in `checker`. Returns
 * undefined if the logs are too long or a header cannot express that state.
 */
export const headerFrom = (header: TraceHeader, checker: Checker): TraceHeader | undefined => {
  const views = header.servers.map((id) => [id, checker.views(id)[0] as ServerView] as const)
  if (views.reduce((sum, [, { log }]) => sum + log.length, 0) > MAX_ENTRIES) return undefined
  const initial: Record<string, ObservedState> = {}
  for (const [id, view] of views) {
    const state = stateToJson(view)
    if (!ObservedState.is(state)) return undefined
    initial[id] = state
  }
  const cut: TraceHeader = { ...header, initial, inFlight: 'unknown' }
  return header.servers.every((id) => E.isRight(startOf(cut, id))) ? cut : undefined
}
