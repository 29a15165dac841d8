/** Formats the kinds of step in which `fuzz` did and did not crash a server. */
import type { FuzzResults } from '../fuzz/Campaign.ts'
import {
  describeUnreportedWrites,
  interruptedKinds,
  uninterruptedKinds,
} from '../fuzz/crashes/Coverage.ts'
import { plural } from './Format.ts'
import { labeled, wrapList } from './Reach.ts'

export const showInterrupted = (results: FuzzResults): readonly string[] => {
  const { crashes } = results
  if (crashes === undefined) return []
  return [
    ...labeled('crashes', `${plural(crashes.runs, 'run')}, ${plural(crashes.events, 'event')}`),
    ...labeled('interrupted', ...wrapList(interruptedKinds(results))),
  ]
}

export const showUninterrupted = (results: FuzzResults): readonly string[] =>
  labeled(
    'crashes in',
    ...wrapList(uninterruptedKinds(results)),
    results.stage === undefined ? (describeUnreportedWrites(results) ?? '') : '',
  )
