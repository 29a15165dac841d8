/**
 * Recognizes restarts. Many servers save all of their persistent state at once, so a later write hides
 * a forgotten one. A restart therefore tests only the last change before it.
 */
import { type MonitoredStep, mayReceiveEntries } from '../MonitoredStep.ts'
import { usesAsynchronousStorage } from '../MonitorState.ts'
import { knownLess } from '../Unknown.ts'
import {
  less,
  not,
  onlyUpdatesTerm,
  type Recognizer,
  type RecognizerContext,
} from './Recognizer.ts'

type Change = 'vote' | 'campaign' | 'term' | 'entries' | 'command' | 'other'

/** Returns true if a follower may have stepped down or truncated its log before it appended. */
const mayDoMoreThanAppend = ({
  before,
  message,
  lengthBefore,
  ownerBefore,
  term,
}: MonitoredStep): boolean =>
  before.role === 'Candidate' ||
  (knownLess(message?.prevLogIndex, lengthBefore) && ownerBefore !== term)

/**
 * Returns the step's change to the persistent state, or undefined if it shows none. Two changes in one
 * step test neither. For example, the write of a new term may include a vote that is otherwise not saved.
 */
const changeIn = (step: MonitoredStep, followsUpdateTerm: boolean): Change | undefined => {
  const { before, state, server, message, lengthBefore, leaderTerm, minTerm, term } = step
  const isNewTerm = knownLess(minTerm, term)
  const writesTerm = isNewTerm || followsUpdateTerm
  if (
    message?.type === 'InstallSnapshotRequest' ||
    knownLess(server.logLength, lengthBefore) ||
    knownLess(before.snapshot?.lastIncludedIndex, state.snapshot?.lastIncludedIndex)
  )
    return 'other'
  if (knownLess(lengthBefore, server.logLength)) {
    if (leaderTerm !== undefined) return before.role === 'Leader' ? 'command' : 'other'
    return writesTerm || mayDoMoreThanAppend(step) ? 'other' : 'entries'
  }
  if (typeof state.votedFor === 'string' && (isNewTerm || before.votedFor === null)) {
    if (state.votedFor === server.id) return 'campaign'
    return writesTerm ? 'other' : 'vote'
  }
  if (!isNewTerm) return undefined
  return state.votedFor === null ? 'term' : 'other'
}

const recognizeRestart = (
  { monitor, count }: RecognizerContext,
  step: MonitoredStep,
  last: Change,
): void => {
  const { before, state, server, term, lengthBefore } = step
  const followsElection = (change: Change) => {
    if (term === undefined) return 'state.currentTerm'
    if (state.votedFor === undefined) return 'state.votedFor'
    // A higher term comes from a step whose line was lost in the crash.
    return last === change && term <= step.minTerm
  }
  count('restart-after-vote', followsElection('vote'))
  count('restart-after-campaign', followsElection('campaign'))
  count('restart-after-new-term', followsElection('term'))
  const followsAppend = (change: Change) =>
    server.logLength === undefined ? 'state.lastLogIndex' : last === change
  const wasDurable =
    !usesAsynchronousStorage(monitor) ||
    not(less(before.durableIndex, lengthBefore, 'state.durableIndex'))
  count('restart-after-append', followsAppend('entries'), wasDurable)
  count('restart-after-command', followsAppend('command'), wasDurable)
}

export const createRestartRecognizer = (context: RecognizerContext): Recognizer => {
  let last: Change = 'other'
  // A handler may log UpdateTerm on a line of its own, and still write only once.
  let followsUpdateTerm = false
  return (step) => {
    const { line, restarts } = step
    if (line.interrupted === true) context.count('crash-during-step')
    else if (restarts && line.diskLost !== true) recognizeRestart(context, step, last)
    // The handler for AppendEntries may save the term and the vote even if nothing has changed.
    if (last !== 'entries' && mayReceiveEntries(step)) last = 'other'
    last =
      restarts || line.interrupted === true ? 'other' : (changeIn(step, followsUpdateTerm) ?? last)
    followsUpdateTerm = onlyUpdatesTerm(step)
  }
}
