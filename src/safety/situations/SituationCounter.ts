/**
 * Counts the situations that a run reaches. It reads the monitor's facts and does not affect its
 * verdict. It keeps a few values per pair of servers.
 */
import {
  acknowledgedIndex,
  lastIndexDelivered,
  mayReceiveEntries,
  type MonitoredStep,
} from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import { appliesLate } from '../Quorums.ts'
import { knownEqual } from '../Unknown.ts'
import { recognizeChangeRequest, recognizeTruncatedChange } from './MembershipChanges.ts'
import { createReadRecognizer } from './ReadRequests.ts'
import { all, type Recognizer, type RecognizerContext } from './Recognizer.ts'
import { recognizeRequest } from './Requests.ts'
import { createCandidateRecognizer, createLeaderRecognizer } from './Responses.ts'
import { createRestartRecognizer } from './Restarts.ts'
import {
  type Situation,
  SITUATION_FEATURES,
  type SituationCounts,
  type SituationFeature,
  SITUATIONS,
  sumSituations,
} from './Situations.ts'

export interface SituationCounter {
  /** Reads a step. Call it after the step's log is tracked, and before its commit is recorded. */
  readonly add: Recognizer
  readonly result: () => SituationCounts
}

/**
 * Returns a term whose leader's log has the server's log as a prefix after the step. Unlike the
 * monitor, it trusts a follower's response, because etcd's traces do not show the terms of entries.
 */
const logOwnerAfter = (step: MonitoredStep, ownerBefore: number | undefined) => {
  const { server, sent, message, lengthBefore } = step
  if (server.logOwner !== undefined) return server.logOwner
  if (server.logLength === 0) return 0
  if (sent.some((m) => acknowledgedIndex(m) === server.logLength)) return step.term
  const mayReplaceEntries =
    message !== undefined &&
    mayReceiveEntries(step) &&
    lastIndexDelivered(message) > 0 &&
    sent.length === 0
  return knownEqual(lengthBefore, server.logLength) && !mayReplaceEntries ? ownerBefore : undefined
}

const createServerRecognizer = (
  monitor: MonitorState,
  count: RecognizerContext['count'],
): Recognizer => {
  const context: RecognizerContext = {
    monitor,
    count,
    configuration: undefined,
    logOwner: undefined,
  }
  const asCandidate = createCandidateRecognizer(context)
  const asLeader = createLeaderRecognizer(context)
  const atRead = createReadRecognizer(context)
  const atRestart = createRestartRecognizer(context)
  return (step) => {
    context.logOwner ??= step.ownerBefore
    context.configuration = step.before.configuration ?? context.configuration
    atRestart(step)
    // A crash can hide the server's reaction to a message.
    const completed = step.line.interrupted === true ? { ...step, message: undefined } : step
    recognizeRequest(context, completed)
    asCandidate(completed)
    asLeader(completed)
    if (step.line.interrupted !== true) {
      if (monitor.servesReads || monitor.logged.reads) atRead(step)
      if (monitor.logs.votersMayChange) {
        recognizeChangeRequest(context, step)
        recognizeTruncatedChange(context, step)
      }
    }
    context.logOwner = logOwnerAfter(step, context.logOwner)
  }
}

/** Returns the omission that keeps a whole run from showing a situation, if there is one. */
const missingInRun = (
  { header, logged, complete }: MonitorState,
  name: Situation,
): string | undefined => {
  if (header.mayLoseLines === true) return 'lines'
  const showsMessages = logged.message || complete.has('received')
  return showsMessages || /^(restart|crash|change)-/.test(name) ? undefined : 'message'
}

/** Returns false if the situation needs a feature that the run does not use. */
const appliesToRun = (monitor: MonitorState, name: Situation): boolean => {
  const { options = [] } = monitor.header
  const { votersMayChange } = monitor.logs
  const isAlwaysJoint =
    options.includes('JointConsensus') && !options.includes('SingleServerChanges')
  const uses: Record<SituationFeature, boolean> = {
    reads: monitor.servesReads,
    membership: votersMayChange,
    changesOnAppend: votersMayChange && !appliesLate(monitor),
    singleChangesOnAppend: votersMayChange && !isAlwaysJoint && !appliesLate(monitor),
    preVote: monitor.usesPreVote,
  }
  const feature = SITUATION_FEATURES[name]
  return feature === undefined || uses[feature]
}

export const createSituationCounter = (monitor: MonitorState): SituationCounter => {
  const steps = new Map<Situation, number>()
  const missing = new Map<Situation, string>()
  const count: RecognizerContext['count'] = (name, ...conditions) => {
    const holds = all(...conditions)
    if (holds === true) steps.set(name, (steps.get(name) ?? 0) + 1)
    else if (holds !== false && !missing.has(name)) missing.set(name, holds)
  }
  const recognizers = new Map(
    Array.from(monitor.servers.values(), (server) => [
      server,
      createServerRecognizer(monitor, count),
    ]),
  )
  const countOf = (name: Situation) => ({
    steps: steps.get(name) ?? 0,
    missing: missingInRun(monitor, name) ?? missing.get(name),
  })
  return {
    add: (step) => {
      // If lines can be lost, the state before a step is unknown.
      if (monitor.header.mayLoseLines !== true) recognizers.get(step.server)?.(step)
    },
    result: () => {
      const names = SITUATIONS.filter((name) => appliesToRun(monitor, name))
      return sumSituations([Object.fromEntries(names.map((name) => [name, countOf(name)]))])
    },
  }
}
