/**
 * Translates the trace log of etcd-io/raft to a raft-trace. etcd's events are finer-grained than
 * the specification's actions: receiving a request, adopting its term, and responding are separate
 * events. This module groups them into lines, and takes each line's resulting state from a later
 * event of the same server.
 *
 * etcd logs only the length of a log and the number of entries in a message, not their contents.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import type { ActionName } from '../raft/Actions.ts'
import type { EtcdEvent, EtcdMessage } from './EtcdEvent.ts'
import { responseOf, requestOf } from './EtcdMessages.ts'
import { beginRestart, continueRestart, endReady, recordVoters } from './EtcdRestart.ts'
import { add, endStep } from './EtcdSteps.ts'
import type { EtcdCluster, EventHandler, NumberedEvent, EtcdServer } from './EtcdSteps.ts'
import { show } from './explain.ts'
import type { TraceProblem } from './lines.ts'
import type { TraceHeader } from './RaftTrace.ts'
import { FORMAT, VERSION } from './RaftTrace.ts'
import type { NumberedLine } from './read.ts'

export interface EtcdTrace {
  readonly header: TraceHeader
  readonly lines: readonly NumberedLine[]
}

const messageKey = (m: EtcdMessage): string =>
  [m.type, m.from, m.to, m.term, m.index, m.entries, m.commit, m.reject].join(' ')

const sendRequest: EventHandler = (cluster, server, now) => {
  endStep(cluster, server, now)
  const { msg, state } = now.event
  if (msg === undefined) return
  const match = server.match.get(msg.to) ?? 0
  const sent = requestOf(msg, { commit: state.commit, match })
  cluster.messages.set(messageKey(msg), sent)
  const action = msg.type === 'MsgVote' ? 'RequestVote' : 'AppendEntries'
  add(cluster, server, now.number, [action], { sent: [sent] })
}

const receiveRequest: EventHandler = (cluster, server, now) => {
  endStep(cluster, server, now)
  const { msg } = now.event
  if (msg !== undefined) server.request = { ...now, message: msg }
}

/**
 * Combines a response with its pending request into one line. A request that gets no response
 * produces no line, as if the network had lost it.
 */
const sendResponse: EventHandler = (cluster, server, { event }) => {
  const { msg, state } = event
  const { request } = server
  if (msg === undefined || msg.from === msg.to || request === undefined) return
  delete server.request
  const { message } = request
  const response = responseOf(msg, message.term)
  cluster.messages.set(messageKey(msg), response)
  const isVote = message.type === 'MsgVote'
  // etcd denies a vote if it knows the leader of its term, even if it has not voted. The paper has
  // no such rule. A denial changes no state, so treat the request as lost.
  if (isVote && msg.reject && state.vote === '0' && server.lastLeaderTerm === state.term) {
    cluster.omittedDenials.add(messageKey(msg))
    return
  }
  if (!isVote && message.term === state.term) {
    server.lastLeaderTerm = state.term
    server.concededTerm = 0
  }
  const handle = isVote ? 'HandleRequestVoteRequest' : 'HandleAppendEntriesRequest'
  const received =
    cluster.messages.get(messageKey(message)) ?? requestOf(message, { commit: 0, match: 0 })
  const adoptsTerm = message.term > request.event.state.term
  const actions: ActionName[] = adoptsTerm ? ['UpdateTerm', handle] : [handle]
  // A server that restores a snapshot also switches to the snapshot's configuration.
  if (server.previous.name === 'ApplyConfChange') actions.push('ApplyEntry')
  add(cluster, server, request.number, actions, {
    message: received,
    sent: [response],
  })
}

const receiveResponse: EventHandler = (cluster, server, now) => {
  endStep(cluster, server, now)
  const { msg, state } = now.event
  // A response from a server to itself only signals that a disk write has finished.
  if (msg === undefined || msg.from === msg.to) return
  const adoptsTerm = msg.term > state.term
  // A heartbeat response changes none of the paper's variables unless it has a higher term.
  if (
    cluster.omittedDenials.has(messageKey(msg)) ||
    (msg.type === 'MsgHeartbeatResp' && !adoptsTerm)
  )
    return
  const isVote = msg.type === 'MsgVoteResp'
  if (msg.type === 'MsgAppResp' && !msg.reject && msg.term === state.term)
    server.match.set(msg.from, Math.max(server.match.get(msg.from) ?? 0, msg.index))
  const handle = isVote ? 'HandleRequestVoteResponse' : 'HandleAppendEntriesResponse'
  add(cluster, server, now.number, adoptsTerm ? ['UpdateTerm', handle] : [handle], {
    message: cluster.messages.get(messageKey(msg)) ?? responseOf(msg, msg.term),
  })
}

/**
 * Emits a trace line if a leader steps down on its own, and remembers the term if a candidate gives
 * up after losing an election. Other transitions to follower are part of handling a message or
 * restarting.
 */
const becomeFollower: EventHandler = (cluster, server, { event, number }) => {
  const { previous, request } = server
  // A request from an earlier term may get no response, and never causes this transition.
  if (request !== undefined && request.message.term >= event.state.term) return
  if (event.state.term > previous.state.term) {
    // etcd does not log some messages that can carry a higher term, such as a rejected pre-vote.
    if (server.bootstrapVoters === undefined && previous.msg?.term !== event.state.term)
      add(cluster, server, number, ['UpdateTerm'])
  } else if (previous.role === 'StateLeader') {
    const [voters] = event.conf
    add(cluster, server, number, [voters.includes(server.id) ? 'QuorumContactLapsed' : 'StepDown'])
  } else if (previous.name === 'ReceiveRequestVoteResponse') server.concededTerm = event.state.term
}

const CHANGES: Readonly<Record<string, ActionName>> = {
  AddNewServer: 'AddServer',
  RemoveServer: 'RemoveServer',
  AddLearner: 'AddLearner',
}

const changeConfiguration: EventHandler = (cluster, server, now) => {
  endStep(cluster, server, now)
  const changes = now.event.prop?.cc?.changes ?? []
  const [change, ...more] = changes
  const action = CHANGES[change?.action ?? '']
  if (change === undefined || action === undefined || more.length > 0)
    cluster.problem ??= {
      line: now.number,
      message: `unsupported membership change ${show(changes.map((each) => each.action))}, expected exactly one of ${Object.keys(CHANGES).join(', ')}; record a run that changes one server at a time`,
    }
  else add(cluster, server, now.number, [action], { args: { j: change.nid } })
}

const applyConfiguration: EventHandler = (cluster, server, now) => {
  const { event, number } = now
  const voters = event.prop?.cc?.newconf ?? []
  if (server.bootstrapVoters !== undefined) {
    if (event.log > 0) server.bootstrapVoters.push(voters)
    else if (voters.length > 0) cluster.storedVoters ??= voters
    recordVoters(server, voters)
    return
  }
  const [before] = event.conf
  // restore() clears the configuration and logs this event before it responds to the snapshot.
  const isRestore = server.request?.message.type === 'MsgSnap' && before.length === 0
  if (!isRestore) endStep(cluster, server, now)
  const isNew = recordVoters(server, voters)
  if (isNew && before.length > 0 && before.join() !== voters.join())
    add(cluster, server, number, ['ApplyEntry'])
}

const HANDLERS: Readonly<Record<string, EventHandler>> = {
  InitState: (cluster, server, now) => {
    if (server.bootstrapVoters === undefined) beginRestart(cluster, server, now)
  },
  BecomeFollower: becomeFollower,
  BecomeCandidate: (cluster, server, { number }) => {
    add(cluster, server, number, ['Timeout'])
  },
  BecomeLeader: (cluster, server, { number }) => {
    server.match.clear()
    add(cluster, server, number, ['BecomeLeader'])
  },
  // A new leader's first entry is its no-op, which is part of BecomeLeader.
  Replicate: (cluster, server, now) => {
    if (server.previous.name === 'BecomeLeader') return
    endStep(cluster, server, now)
    add(cluster, server, now.number, ['ClientRequest'])
  },
  // etcd logs Commit on every attempt, even if commitIndex does not advance.
  Commit: (cluster, server, { event, number }) => {
    if (event.state.commit > server.previous.state.commit)
      add(cluster, server, number, ['AdvanceCommitIndex'], { args: { N: event.state.commit } })
  },
  Ready: endReady,
  ChangeConf: changeConfiguration,
  ApplyConfChange: applyConfiguration,
  SendRequestVoteRequest: sendRequest,
  SendAppendEntriesRequest: sendRequest,
  SendSnapshot: sendRequest,
  ReceiveRequestVoteRequest: receiveRequest,
  ReceiveAppendEntriesRequest: receiveRequest,
  ReceiveSnapshot: receiveRequest,
  SendRequestVoteResponse: sendResponse,
  SendAppendEntriesResponse: sendResponse,
  ReceiveRequestVoteResponse: receiveResponse,
  ReceiveAppendEntriesResponse: receiveResponse,
}

/**
 * The events that occur while a server starts, or bootstraps its log with one configuration entry
 * per voter.
 */
const BOOTSTRAP_EVENTS: ReadonlySet<string> = new Set([
  'InitState',
  'BecomeFollower',
  'ApplyConfChange',
])

const endBootstrap: EventHandler = (cluster, server, { event, number }) => {
  const { log } = event
  // The event may be BecomeCandidate, which shows the state after the server's first step.
  const { state } = server.previous
  const entries = (server.bootstrapVoters ?? []).slice(0, log)
  server.bootstrapVoters = undefined
  if (entries.length < log)
    cluster.problem ??= {
      line: number,
      message: `server ${server.id} starts with last log index ${log}, expected ${entries.length} from its bootstrap events; record the trace from the creation of the cluster`,
    }
  if (state.term === 0) return
  server.initial = {
    currentTerm: state.term,
    votedFor: null,
    role: 'Follower',
    log: entries.map((voters) => ({
      term: state.term,
      configuration: { voters, newVoters: [], learners: [] },
    })),
    commitIndex: state.commit,
    lastApplied: log,
  }
}

const serverOf = ({ servers }: EtcdCluster, event: EtcdEvent): EtcdServer => {
  const known = servers.get(event.nid)
  if (known !== undefined) return known
  const server: EtcdServer = {
    id: event.nid,
    bootstrapVoters: [],
    previous: event,
    match: new Map(),
    lastLeaderTerm: 0,
    concededTerm: 0,
    sinceReady: [],
    appliedVoters: [],
    replayed: [],
  }
  servers.set(event.nid, server)
  return server
}

const handleEvent = (cluster: EtcdCluster, now: NumberedEvent): void => {
  const { event, number } = now
  const server = serverOf(cluster, event)
  if (server.bootstrapVoters !== undefined && !BOOTSTRAP_EVENTS.has(event.name))
    endBootstrap(cluster, server, now)
  const step = HANDLERS[event.name]
  if (step === undefined)
    cluster.problem ??= {
      line: number,
      message: `event.name is ${show(event.name)}, expected one of ${Object.keys(HANDLERS).join(', ')}; correct or remove the line`,
    }
  else if (server.beforeCrash !== undefined && BOOTSTRAP_EVENTS.has(event.name))
    continueRestart(cluster, server, now)
  else step(cluster, server, now)
  server.previous = event
}

const headerOf = (
  { servers, drafts, storedVoters }: EtcdCluster,
  ids: readonly string[],
): TraceHeader => {
  const initial = [...servers.values()].flatMap((server) =>
    server.initial === undefined ? [] : [[server.id, server.initial] as const],
  )
  const [, first] = initial[0] ?? []
  const voters = first?.log?.at(-1)?.configuration?.voters ?? storedVoters
  const stepsDown = drafts.some(({ line }) => line.actions?.includes('QuorumContactLapsed'))
  return {
    format: FORMAT,
    version: VERSION,
    servers: ids,
    ...(voters !== undefined && { initialVoters: voters }),
    implementation: { name: 'go.etcd.io/raft/v3' },
    options: [
      'LeaderNoOp',
      'SingleServerChanges',
      'ConfigurationAppliedLate',
      ...(stepsDown ? (['CheckQuorum'] as const) : []),
    ],
    // etcd leaders pipeline AppendEntries requests, and may send heartbeats whose prevLogIndex
    // precedes their snapshot. See docs/Deviations.md.
    accept: [
      'AppendEntries.nextIndex',
      'AppendEntries.prevLogIndex',
      'AppendEntriesResponse.matchIndex',
    ],
    initial: Object.fromEntries(initial),
  }
}

/** Returns every server ID that an event mentions, possibly with duplicates. */
const serversIn = ({ nid, msg, conf, prop }: EtcdEvent): readonly string[] => [
  nid,
  ...(msg === undefined ? [] : [msg.from, msg.to]),
  ...conf.flat(),
  ...(prop?.cc?.newconf ?? []),
  ...(prop?.cc?.changes ?? []).map((change) => change.nid),
]

/**
 * Translates etcd events to a raft-trace. Each trace line gets the line number of its first event
 * in the etcd file. Returns an error for an unknown event, an unsupported membership change, or a
 * recording that starts after the cluster was created.
 */
export const traceOfEtcd = (events: readonly NumberedEvent[]): Either<TraceProblem, EtcdTrace> => {
  const cluster: EtcdCluster = {
    servers: new Map(),
    drafts: [],
    discarded: new Set(),
    messages: new Map(),
    omittedDenials: new Set(),
  }
  for (const now of events) handleEvent(cluster, now)
  if (cluster.problem !== undefined) return left(cluster.problem)
  const ids = new Set(events.flatMap(({ event }) => serversIn(event)))
  return right({
    header: headerOf(cluster, [...ids]),
    lines: cluster.drafts
      .filter((draft) => !cluster.discarded.has(draft))
      .map(({ number, line, state }) => ({
        number,
        line: state === undefined ? line : { ...line, state },
      })),
  })
}
