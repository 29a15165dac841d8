/**
 * Decides whether a stage is complete. The absence of findings is not enough: a Raft that declines every
 * snapshot has no bug in its snapshots.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { OptionName } from '../raft/Constants.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { FuzzResults } from './Campaign.ts'
import { findUntestedWrites } from './crashes/Coverage.ts'
import { findMissingLabParts } from './Lab.ts'
import {
  type FuzzStage,
  includesStage,
  STAGE_OPTIONS,
  STAGE_RUNS,
  stagesThrough,
} from './Stages.ts'

/** The actions that must occur in the search, for each stage and for each option that a stage can request. */
const REQUIRED_ACTIONS: Readonly<Partial<Record<FuzzStage | OptionName, readonly ActionName[]>>> = {
  elections: ['HandleRequestVoteResponse', 'BecomeLeader', 'HandleAppendEntriesRequest'],
  replication: ['ClientRequest', 'AdvanceCommitIndex', 'ApplyEntry'],
  crashes: ['Restart'],
  Compaction: ['TakeSnapshot', 'HandleInstallSnapshotRequest'],
  SingleServerChanges: ['AddServer', 'RemoveServer'],
  JointConsensus: ['ChangeConfiguration', 'AppendNewConfiguration'],
}

/** The variables without which the checker could only assume that a stage's steps had their effect. */
const REQUIRED_FIELDS: Readonly<Partial<Record<FuzzStage, readonly (keyof ObservedState)[]>>> = {
  elections: ['role', 'currentTerm', 'votedFor'],
  replication: ['log', 'commitIndex', 'lastApplied'],
  compaction: ['snapshot'],
  membership: ['configuration'],
}

/** Returns a sentence for each option or capability that the stage needs and the adapter lacks. */
export const findUnsupported = (results: FuzzResults): readonly string[] => {
  const { stage, ready, supported, ignoresCrashPoint } = results
  if (stage === undefined) return []
  if (results.lab !== undefined) return findMissingLabParts(results.lab, stage)
  const gaps: string[] = []
  if (includesStage(stage, 'crashes') && ready?.can?.includes('crash') !== true)
    gaps.push(
      'the adapter cannot crash a server in the middle of a step; support the "crash" field of an event, and list "crash" in "can"',
    )
  if (ignoresCrashPoint)
    gaps.push(
      'a server sent messages after its crash point; end a step with "crash": N after N writes and sends',
    )
  for (const options of stagesThrough(stage).map((each) => STAGE_OPTIONS[each]))
    if (options !== undefined && !options.some((option) => supported?.options.includes(option)))
      gaps.push(
        `the adapter does not support ${options.join(' or ')}; accept the option in "init", and list it in "options"`,
      )
  return gaps
}

/** Returns the actions that the stage requires and that no run took. */
const findUntaken = ({ stage, totals }: FuzzResults): readonly ActionName[] =>
  (stage === undefined ? [] : stagesThrough(stage))
    .flatMap((each) => [each, ...(STAGE_OPTIONS[each] ?? []).filter((it) => it in totals.options)])
    .flatMap((part) => REQUIRED_ACTIONS[part] ?? [])
    .filter((action) => (totals.actions[action] ?? 0) === 0)

const findUnreportedFields = ({ stage, totals, omitted = [] }: FuzzResults): readonly string[] =>
  (stage === undefined ? [] : stagesThrough(stage))
    .flatMap((each) => REQUIRED_FIELDS[each] ?? [])
    .filter((name) => omitted.includes(name) || !(`state.${name}` in totals.fields))

/** Returns a sentence for each part of the stage that the implementation is known to lack. */
export const findMissingParts = (results: FuzzResults): readonly string[] => {
  const { totals, mayDecline } = results
  // A short search can miss an action by chance, and an unreported variable can hide an automatic one.
  const isVisible = (action: ActionName): boolean =>
    results.ready?.does.includes(action) !== true || findUnreportedFields(results).length === 0
  const untaken = totals.runs < STAGE_RUNS ? [] : findUntaken(results).filter(isVisible)
  return findUnsupported(results).concat(
    untaken.map((action) => {
      const declined =
        mayDecline.includes(action) && !results.lab ? ', and remove it from "mayDecline"' : ''
      return `no server took the action ${action} in ${totals.runs} runs; implement it${declined}`
    }),
  )
}

/** Returns the reason why the stage's result is inconclusive, or undefined if there is none. */
export const findStageUncertainty = (results: FuzzResults): string | undefined => {
  const { stage, totals, omitted = [], digests = [], reported } = results
  if (stage === undefined) return undefined
  const hasClocks = results.ready?.can?.includes('clock') === true
  const lacksDigest = !reported.digest || omitted.includes('digest')
  const unreported = [
    ...findUnreportedFields(results).map((name) => `state.${name}`),
    ...(omitted.includes('timers') && !hasClocks ? ['timers'] : []),
    ...('unreported' in totals.resets && !hasClocks ? ['electionTimerReset'] : []),
    ...(includesStage(stage, 'compaction') && lacksDigest ? ['digest'] : []),
  ]
  if (unreported.length > 0)
    return `the responses show too little for the ${stage} stage; report ${unreported.map((name) => `"${name}"`).join(', ')} after every step`
  if (totals.runs < STAGE_RUNS)
    return `the search is too short to complete a stage; use at least ${STAGE_RUNS} runs`
  return includesStage(stage, 'compaction') && digests.length < 2
    ? 'the "digest" never changed, so the contents of snapshots are untested; compute it from every executed command'
    : findUntestedWrites(results)
}
