/** The omissions that docs/reference/trace-format.md permits, other than those in Rows.ts and Profiles.ts. */
import type { ObservedMessage } from '../../../../src/trace/Observed.ts'
import { without } from '../Removals.ts'
import {
  eachLine,
  eachMessage,
  type FullLine,
  inHeader,
  inOrder,
  mapObjects,
  onlyIf,
  type RunRewrite,
  uses,
} from './LoggedRun.ts'
import { type LoggingStyle, withoutState } from './Profiles.ts'
import { changedVariablesOnly, generated, long, secondHalf, stateBefore } from './Rows.ts'

const restartsWithStoredState = eachLine((line) => {
  if (line.action !== 'Restart') return line
  const { currentTerm, votedFor, snapshot, logTail, lastLogIndex, lastLogTerm } = line.state
  const state = { currentTerm, votedFor, snapshot, logTail, lastLogIndex, lastLogTerm }
  return { ...without(line, 'digest', 'earlierDigests'), state }
})

const withRestart = (rewrite: RunRewrite): RunRewrite =>
  generated(onlyIf(({ lines }) => lines.some(({ action }) => action === 'Restart'), rewrite))

const emptyWhileJoining = eachLine((line, _, run) => {
  const { server, state, wholeLog } = line
  const { servers, initialVoters = servers } = run.header
  if (initialVoters.includes(server) || state.snapshot?.lastIncludedIndex) return line
  const end = uses(run, 'ConfigurationAppliedLate') ? state.lastApplied : undefined
  const isJoining = wholeLog?.slice(0, end).every((entry) => entry.configuration === undefined)
  const configuration = { voters: [] }
  const snapshot = state.snapshot && { ...state.snapshot, configuration }
  return {
    ...line,
    state: { ...state, snapshot, ...(isJoining && state.configuration && { configuration }) },
  }
})

const changedPeersOnly = eachLine((line, k, run) => {
  const before = stateBefore(run, k)
  const changed = (name: 'nextIndex' | 'matchIndex') => {
    const indexes = line.state[name]
    const isChanged = ([id, index]: [string, number]) => before?.[name]?.[id] !== index
    return indexes && Object.fromEntries(Object.entries(indexes).filter(isChanged))
  }
  return {
    ...line,
    state: { ...line.state, nextIndex: changed('nextIndex'), matchIndex: changed('matchIndex') },
  }
})

const withoutOwnId = eachLine((line) => ({
  ...line,
  message: line.message && without(line.message, 'dest'),
  sent: line.sent?.map((m) => without(m, 'source')),
}))

const withoutHandledType = eachLine((line) =>
  line.message && line.action?.startsWith('Handle')
    ? { ...line, message: without(line.message, 'type') }
    : line,
)

const fromLines = (...keys: readonly (keyof FullLine)[]): RunRewrite =>
  eachLine((line) => without(line, ...keys))

const fromMessages = (...keys: readonly (keyof ObservedMessage)[]): RunRewrite =>
  eachMessage((m) => without(m, ...keys))

/** Removes fields from every object that has the field `marker`, such as every entry with a `value`. */
const fromObjectsWith =
  (marker: string, ...keys: readonly string[]): RunRewrite =>
  (run) =>
    mapObjects(run, (o) => (marker in o ? without(o, ...keys) : o))

const sparseInitialStates = inHeader(({ initial = {} }) => ({
  initial: mapObjects(initial, (o) => without(o, 'votedFor', 'commitIndex', 'lastApplied')),
}))

const ONE_IN = 12

/** Omits something that the rest of the trace implies, so that a buggy run must still fail. */
const implied = (rewrite: RunRewrite): LoggingStyle => ({
  rewrite: generated(rewrite),
  oneIn: ONE_IN,
})

/** Omits something that the guide asks for, and that may be the only evidence of a bug. */
const unknown = (rewrite: RunRewrite): LoggingStyle => ({
  ...implied(rewrite),
  isForCorrectRuns: true,
})

const undoneBy = /state\.(commitIndex|lastApplied) is not always logged/

export const FORMAT_OMISSIONS: Readonly<Record<string, LoggingStyle>> = {
  'a Restart with only the stored state': {
    rewrite: withRestart(restartsWithStoredState),
    undoneBy,
  },
  'only the changed variables, except those that a Restart resets': {
    rewrite: withRestart(inOrder(changedVariablesOnly, restartsWithStoredState)),
    oneIn: 5,
    undoneBy,
  },
  'an empty configuration while joining': {
    rewrite: generated(
      onlyIf(({ header }) => header.initialVoters !== undefined, emptyWhileJoining),
    ),
  },
  'only the peers whose indexes changed': unknown(changedPeersOnly),
  'no message field that the line implies': implied(inOrder(withoutOwnId, withoutHandledType)),
  'logTail without the end of the log': implied(withoutState('lastLogIndex', 'lastLogTerm')),
  'no declarations': unknown((run) => ({
    ...run,
    header: without(run.header, 'complete', 'order', 'membership'),
  })),
  'no action': unknown(fromLines('action', 'args')),
  'no args': unknown(fromLines('args')),
  'no state but the term': unknown(
    inOrder(
      fromLines('digest', 'earlierDigests'),
      eachLine((line) => ({ ...line, state: { currentTerm: line.state.currentTerm } })),
    ),
  ),
  'no sent': unknown(fromLines('sent')),
  'no message': unknown(
    inOrder(
      inHeader(() => ({ complete: ['steps', 'changes'] })),
      fromLines('message'),
    ),
  ),
  'messages without a term': unknown(fromMessages('term')),
  'requests without their contents': unknown(
    fromMessages(
      'prevLogIndex',
      'prevLogTerm',
      'entries',
      'leaderCommit',
      'lastLogIndex',
      'lastLogTerm',
    ),
  ),
  'responses without matchIndex or voteGranted': unknown(fromMessages('matchIndex', 'voteGranted')),
  'entries without a term': unknown(fromObjectsWith('value', 'term')),
  'entries without a command': unknown(fromObjectsWith('value', 'value')),
  'configurations without lists': unknown(
    fromObjectsWith('voters', 'voters', 'newVoters', 'learners'),
  ),
  'snapshots with only an index': unknown(
    fromObjectsWith('lastIncludedIndex', 'lastIncludedTerm', 'configuration'),
  ),
  'initial states without the optional variables': unknown(
    inOrder(long(secondHalf), sparseInitialStates),
  ),
}
