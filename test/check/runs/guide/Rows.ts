/**
 * The ways of logging that docs/check/instrument.md and the trace format allow. Each one is applied to a run
 * that logs everything else.
 */
import deepEqual from 'deep-eql'
import type { ObservedMessage, ObservedState } from '../../../../src/trace/Observed.ts'
import { without } from '../Removals.ts'
import { joinLines, nameOneAction } from './JoinedSteps.ts'
import {
  eachLine,
  eachMessage,
  type FullLine,
  inHeader,
  inOrder,
  type LoggedRun,
  mapObjects,
  nextOf,
  onlyIf,
  previousOf,
  type RunRewrite,
  uses,
} from './LoggedRun.ts'
import { DETAILS, type LoggingStyle, withoutState } from './Profiles.ts'

export const generated = (rewrite: RunRewrite): RunRewrite =>
  onlyIf(({ isGenerated }) => isGenerated, rewrite)

/** Limits a rewrite that changes every run to the longer ones, which saves time. */
export const long = (rewrite: RunRewrite): RunRewrite =>
  generated(onlyIf(({ lines }) => lines.length > 40, rewrite))

const undeclare = (...names: readonly string[]): RunRewrite =>
  inHeader(({ options }) => ({ options: options?.filter((name) => !names.includes(name)) }))

const isRequest = (m?: ObservedMessage): boolean => m?.type === 'AppendEntriesRequest'
const isResponse = (m?: ObservedMessage): boolean => m?.type === 'AppendEntriesResponse'

const withoutResult = (m: ObservedMessage): ObservedMessage =>
  without(m, 'success', 'matchIndex', 'conflictTerm', 'conflictIndex')

export const stateBefore = ({ lines }: LoggedRun, k: number) => lines[previousOf(lines, k)]?.state

const changesNothing = (line: FullLine, k: number, run: LoggedRun): boolean => {
  const before = stateBefore(run, k)
  const isSame = before && deepEqual(line.state, { ...before, logTail: undefined })
  return isSame === true && line.sent?.length === 0 && line.reads === undefined
}

const sendLater = (type: ObservedMessage['type'], action: FullLine['action']): RunRewrite =>
  eachLine((line) => {
    const { server, state, sent = [] } = line
    const later = sent.filter((m) => m.type === type)
    if (later.length === 0 || line.action === action || state.role === 'Follower') return line
    return [
      { ...line, sent: sent.filter((m) => m.type !== type) },
      { server, action, state: without(state, 'logTail'), sent: later },
    ]
  })

const batches = inOrder(
  joinLines(
    'previous',
    (line, previous) =>
      [line, previous].every(({ action }) => action === 'ClientRequest') &&
      previous.sent?.length === 0,
  ),
  eachLine((line) => (line.action === 'ClientRequest' ? without(line, 'args') : line)),
)

/** Follows each uncommitted configuration with a second change, which the leader rejects. */
const rejectedChanges = eachLine((line, _, run) => {
  const { server, state } = line
  const { role, commitIndex = 0, lastLogIndex = 0, logTail } = state
  const j = logTail?.entries.at(-1)?.configuration?.voters?.find((id) => id !== server)
  if (j === undefined || role !== 'Leader' || commitIndex >= lastLogIndex) return line
  const request = uses(run, 'JointConsensus')
    ? ({ action: 'ChangeConfiguration', args: { newVoters: [server] } } as const)
    : ({ action: 'RemoveServer', args: { j } } as const)
  return [line, { server, ...request, state: without(state, 'logTail'), sent: [] }]
})

/** Starts the trace in the middle of the run. */
export const secondHalf: RunRewrite = (run) => {
  if (uses(run, 'ClientSessions') || uses(run, 'AsynchronousStorage')) return undefined
  const { header, lines } = run
  const half = Math.floor(lines.length / 2)
  const initialOf = ({ server, state, wholeLog }: FullLine) => {
    const peers = header.servers.filter((id) => id !== server)
    const zeros = Object.fromEntries(peers.map((id) => [id, 0]))
    const unchanged = state.role === 'Leader' && {
      ...(uses(run, 'Compaction') && { snapshotOffset: zeros }),
      ...(uses(run, 'CatchUp') && { roundEnd: zeros }),
      ...(uses(run, 'ReadIndex') && { readAcks: [] }),
    }
    const initial = { ...unchanged, ...without(state, 'logTail', 'configuration'), log: wholeLog }
    return [server, initial as ObservedState] as const
  }
  const initial = Object.fromEntries(lines.slice(0, half).map(initialOf))
  return {
    ...run,
    header: { ...header, initial, inFlight: 'unknown' },
    lines: lines.slice(half).map((line) => without(line, 'reads')),
  }
}

/** Replaces each no-op with a command of the leader's own, which has a line after the election. */
const ownFirstEntries: RunRewrite = (run) =>
  inOrder(
    undeclare('LeaderNoOp'),
    eachLine((line, k) => {
      const { server, state, wholeLog, sent } = line
      const entry = state.logTail?.entries.at(-1)
      if (state.role !== 'Leader' || entry?.value !== 'term-start') return line
      const { lastLogIndex = 0, lastLogTerm = 0, durableIndex } = stateBefore(run, k) ?? {}
      if (entry.term === lastLogTerm) return line
      const { currentTerm, votedFor, role } = state
      const won = { currentTerm, votedFor, role, lastLogIndex, lastLogTerm, durableIndex }
      return [
        { server, action: line.action, message: line.message, state: won, sent: [] },
        { ...line, action: 'ClientRequest', message: undefined, state, wholeLog, sent },
      ]
    }),
  )(
    mapObjects(run, (o) =>
      o['value'] === null ? { ...o, value: 'term-start' } : without(o, 'data'),
    ),
  )

/** Removes the commands from the lines of a server that never leads, and from the messages to it. */
const witness: RunRewrite = (run) => {
  const leaders = run.lines.filter(({ state }) => state.role === 'Leader')
  const id = run.header.servers.findLast((each) => leaders.every(({ server }) => server !== each))
  const strip = <A>(value: A): A =>
    mapObjects(value, (o) =>
      'value' in o ? without(o, 'value', 'clientId', 'sequenceNum') : without(o, 'data'),
    )
  const rewrite = eachLine((line) =>
    line.server === id
      ? strip(without(line, 'digest', 'earlierDigests'))
      : { ...line, sent: line.sent?.map((m) => (m.dest === id ? strip(m) : m)) },
  )
  return id === undefined ? undefined : rewrite(run)
}

/** Pairs each term with its candidate. This applies only if every term has exactly one. */
const pairTerms: RunRewrite = (run) => {
  const { servers } = run.header
  const owners = new Map([[0, 0]])
  for (const { server, state } of run.lines) {
    const { currentTerm = 0, votedFor, role } = state
    if (votedFor !== server || role === 'Follower') continue
    const position = servers.indexOf(server)
    if ((owners.get(currentTerm) ?? position) !== position) return undefined
    owners.set(currentTerm, position)
  }
  if (run.lines.some(({ state }) => !owners.has(state.currentTerm ?? 0))) return undefined
  const pair = (term: number): number => term * servers.length + (owners.get(term) ?? 0)
  return mapObjects(run, (o) => {
    const isProposal =
      o['type'] === 'PreVoteRequest' || (o['type'] === 'PreVoteResponse' && o['voteGranted'])
    const terms = Object.entries(o).flatMap(([key, term]) => {
      if (typeof term !== 'number' || !/^term$|Term$/.test(key)) return []
      return [[key, key === 'term' && isProposal ? pair(term - 1) + 1 : pair(term)] as const]
    })
    return { ...o, ...Object.fromEntries(terms) }
  })
}

/**
 * Turns an empty request into a heartbeat in etcd's style, if it starts at the follower's matchIndex and is
 * never rejected. The two then have the same effect.
 */
const separateHeartbeats: RunRewrite = (run) => {
  const key = (m?: ObservedMessage): string => JSON.stringify(m)
  const heartbeats = new Map<string, boolean>()
  for (const { state, message, sent = [] } of run.lines) {
    for (const m of sent.filter(isRequest)) {
      const isEmpty = m.entries?.length === 0 && m.prevLogIndex === state.matchIndex?.[m.dest ?? '']
      heartbeats.set(key(m), isEmpty && heartbeats.get(key(m)) !== false)
    }
    if (isRequest(message) && sent.some(({ success }) => success === false))
      heartbeats.set(key(message), false)
  }
  const request = (m: ObservedMessage): ObservedMessage => {
    if (!heartbeats.get(key(m))) return m
    const leaderCommit = Math.min(m.leaderCommit ?? 0, m.prevLogIndex ?? 0)
    return { ...without(m, 'prevLogIndex', 'prevLogTerm'), leaderCommit }
  }
  const response = (m: ObservedMessage): ObservedMessage => ({ ...m, matchIndex: 0 })
  const responses = new Map<string, boolean | undefined>()
  return eachLine((line, k) => {
    const { message, state, sent = [] } = line
    const isHeartbeat = heartbeats.get(key(message))
    for (const m of sent.filter(isResponse)) responses.set(key(m), isHeartbeat)
    const { matchIndex, nextIndex } = stateBefore(run, k) ?? {}
    const isIdle =
      responses.get(key(message)) &&
      deepEqual([state.matchIndex, state.nextIndex], [matchIndex, nextIndex])
    return {
      ...line,
      message: message && (isIdle ? response(message) : request(message)),
      sent: sent.map((m) => (isHeartbeat && isResponse(m) ? response(m) : request(m))),
    }
  })(run)
}

/** Removes the rejections that have no effect on their recipient. */
const silentRejections: RunRewrite = (run) => {
  const isSilent = (m: ObservedMessage): boolean =>
    (m.voteGranted === false || m.success === false) &&
    run.lines.every((line, k) => !deepEqual(line.message, m) || changesNothing(line, k, run))
  return eachLine((line) =>
    line.message && isSilent(line.message)
      ? []
      : { ...line, sent: line.sent?.filter((m) => !isSilent(m)) },
  )(run)
}

/** Removes the line before each restart, unless one of its messages arrived. */
const lostLastLines = inOrder(
  inHeader(() => ({ logMayLoseTail: true })),
  eachLine((line, k, { lines }) => {
    const precedesRestart = lines[nextOf(lines, k)]?.action === 'Restart'
    const arrives = (m: ObservedMessage) => lines.some(({ message }) => deepEqual(message, m))
    return precedesRestart && line.action !== 'Restart' && !line.sent?.some(arrives) ? [] : line
  }),
)

export const changedVariablesOnly = eachLine((line, k, run) => {
  const before: Readonly<Record<string, unknown>> = stateBefore(run, k) ?? {}
  const required = ['logTail', ...(line.digest === undefined ? [] : ['lastApplied'])]
  const unchanged = Object.entries(line.state).flatMap(([name, value]) =>
    !required.includes(name) && deepEqual(value, before[name]) ? [name] : [],
  )
  return line.action === 'Restart' ? line : { ...line, state: without(line.state, ...unchanged) }
})

const readsWithoutRounds = inOrder(
  eachMessage((m) => without(m, 'readRound')),
  eachLine((line) => {
    if (line.action !== 'BeginReadRound' && line.action !== 'ServeRead') return line
    const sends = line.action === 'BeginReadRound' && line.sent?.length
    return { ...line, action: sends ? 'AppendEntries' : undefined }
  }),
)

const withFirstRestart: RunRewrite = (run) => {
  const state = {
    currentTerm: 0,
    votedFor: null,
    role: 'Follower',
    commitIndex: 0,
    lastLogIndex: 0,
    lastLogTerm: 0,
  } as const
  const restarts = run.header.servers.map((server): FullLine => ({
    server,
    action: 'Restart',
    state,
    sent: [],
  }))
  return { ...run, lines: [...restarts, ...run.lines] }
}

/** The styles for the guide's tables, each under the first cell of its row. */
export const TABLE_ROWS: Readonly<Record<string, LoggingStyle>> = {
  'Handles a message': {},
  'Sends or retries a vote request in a later step': {
    rewrite: generated(sendLater('RequestVoteRequest', 'RequestVote')),
  },
  'Appends a batch of commands': { rewrite: generated(batches), omits: ['logTail'] },
  'Sends entries or heartbeats from a timer or a replication thread': {
    rewrite: generated(sendLater('AppendEntriesRequest', 'AppendEntries')),
  },
  'Wins an election, commits an entry or applies one': {
    steps: nameOneAction,
    rewrite: generated(
      joinLines('next', ({ action = '' }) =>
        ['BecomeLeader', 'AdvanceCommitIndex', 'ApplyEntry'].includes(action),
      ),
    ),
  },
  'Rejects a membership change that comes too early': { rewrite: generated(rejectedChanges) },
  'Ticks without effect, drops a message unread, or has an RPC fail': {
    rewrite: generated(
      eachLine((line, k, run) => {
        const isStale = (line.message?.term ?? Infinity) < (line.state.currentTerm ?? 0)
        return isStale && changesNothing(line, k, run) ? [] : line
      }),
    ),
  },
  'Numbers its servers': {
    oneIn: 5,
    rewrite: long(
      (run) =>
        JSON.parse(
          JSON.stringify(run).replaceAll(/"s(\d+)"/g, (_, n: string) => `"${12 - Number(n)}"`),
        ) as LoggedRun,
    ),
  },
  'Starts with entries or a snapshot': { rewrite: long(secondHalf), isForCorrectRuns: true },
  'Begins each term with other entries of its own': {
    rewrite: generated(onlyIf((run) => uses(run, 'LeaderNoOp'), ownFirstEntries)),
    isForCorrectRuns: true,
  },
  'Sends snapshots': {
    rewrite: eachMessage((m) =>
      m.type?.startsWith('InstallSnapshot') ? without(m, 'offset', 'data') : m,
    ),
    omits: ['otherState'],
  },
  'Has witnesses, which store entries without their commands': {
    rewrite: generated(witness),
    undoneBy: /entries have no value/,
  },
  'Uses (number, server) pairs as terms': { rewrite: generated(pairTerms) },
  'Has separate heartbeat messages, as etcd does': { rewrite: generated(separateHeartbeats) },
  'Rejects a request by not responding': { rewrite: generated(silentRejections) },
  'Has its own kind of hint in a rejection': {
    rewrite: onlyIf(
      (run) => uses(run, 'ConflictHint'),
      inOrder(undeclare('ConflictHint', 'Pipelining'), DETAILS.hints.remove),
    ),
  },
  "Responds with the follower's last index and term, from which the leader works out the match": {
    rewrite: inOrder(
      withoutState('matchIndex'),
      eachMessage((m) => (isResponse(m) ? withoutResult(m) : m)),
    ),
    undoneBy: /do not show the index that they acknowledge|"matchIndex" in each/,
  },
}

/** The styles that the guide's prose and the trace format allow. */
export const OTHER_STYLES: Readonly<Record<string, LoggingStyle>> = {
  'a batch with logTail': { rewrite: generated(batches) },
  'no optional lines': {
    rewrite: generated(
      eachLine((line) => {
        const isOptional = line.action === 'LeaderContactLapsed' || line.action === 'CompleteWrite'
        const isQuiet = line.sent?.length === 0 && !line.reads && line.state.role !== 'Leader'
        return isOptional && isQuiet ? [] : line
      }),
    ),
    omits: ['heardFromLeader', 'durableIndex'],
  },
  'durableIndex with synchronous writes': {
    oneIn: 5,
    rewrite: onlyIf(
      (run) => !uses(run, 'AsynchronousStorage'),
      long(
        eachLine(({ state, ...line }) => ({
          ...line,
          state: { ...state, durableIndex: state.lastLogIndex },
        })),
      ),
    ),
  },
  'no empty lists in a configuration': {
    rewrite: (run) =>
      mapObjects(run, (o) =>
        without(
          o,
          ...['newVoters', 'learners'].filter((key) => 'voters' in o && deepEqual(o[key], [])),
        ),
      ),
  },
  'reads without rounds': {
    rewrite: onlyIf(
      ({ lines }) => lines.some(({ reads }) => reads?.served?.length),
      readsWithoutRounds,
    ),
    omits: ['readIndex', 'leaseWindow', 'otherState'],
  },
  'the whole log on every line': {
    oneIn: 5,
    rewrite: long(
      eachLine((line) =>
        line.wholeLog
          ? { ...line, state: { ...line.state, logTail: undefined, log: line.wholeLog } }
          : line,
      ),
    ),
  },
  'a Restart on the first start': { oneIn: 5, rewrite: long(withFirstRestart) },
  'only the changed variables': { steps: (run) => run, rewrite: generated(changedVariablesOnly) },
  'lines lost in a crash': {
    rewrite: onlyIf(
      ({ lines }) => lines.some(({ action }) => action === 'Restart'),
      generated(lostLastLines),
    ),
    isForCorrectRuns: true,
  },
}
