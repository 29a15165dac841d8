/**
 * Expands a trace that logs only changes into one that has every known variable on every line. It shares
 * no code with the checker's own reading of `"complete":["changes"]`, which it helps to test.
 */
import deepEqual from 'deep-eql'
import type { ObservedEntry, ObservedState } from '../../../../src/trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../../../src/trace/RaftTrace.ts'
import { roleVariables, variables } from '../../../../src/trace/Variables.ts'
import { type HeaderAndLines, without } from '../Removals.ts'
import type { FullLine, LoggedRun } from './LoggedRun.ts'

const BASIC = ['currentTerm', 'votedFor', 'role', 'commitIndex', 'lastApplied']

const PER_PEER = Object.entries(roleVariables.Leader).flatMap(([name, { kind }]) =>
  kind === 'perPeer' ? [name as 'nextIndex'] : [],
)

interface ExpandedServer {
  state: ObservedState
  /** The whole log. An entry is undefined if it is unknown or compacted. */
  log: readonly (ObservedEntry | undefined)[]
  pendingReads: readonly string[]
}

const startOf = (header: TraceHeader, id: string, isGenerated: boolean): ObservedState => {
  const peers = header.servers.filter((peer) => peer !== id)
  const voters = header.initialVoters ?? header.servers
  const configuration = { voters, newVoters: [], learners: [] }
  const snapshot = { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration }
  const defaults = Object.entries(variables).map(([name, kind]) => [name, kind.defaultValue(peers)])
  return {
    ...(Object.fromEntries(defaults) as ObservedState),
    ...(isGenerated && { snapshot, configuration, durableIndex: 0 }),
    ...header.initial?.[id],
  }
}

const resized = (log: ExpandedServer['log'], length: number) =>
  Array.from({ length }, (_, k) => log[k])

/** Updates the server's log, and returns the fields of the line that describe it. */
const expandLog = (server: ExpandedServer, line: TraceLine, isGenerated: boolean) => {
  const { log, logTail, logLength, lastLogIndex = logLength, lastLogTerm } = line.state ?? {}
  const snapshot = line.state?.snapshot ?? server.state.snapshot
  const base = snapshot?.lastIncludedIndex ?? 0
  const tail = log ? { from: base + 1, entries: log } : logTail
  const before = server.log
  server.log = tail
    ? [...resized(before, tail.from - 1), ...tail.entries]
    : resized(before, Math.max(0, lastLogIndex ?? before.length))
  const { length } = server.log
  const rest = server.log.slice(base)
  const entries = rest.filter((entry) => entry !== undefined)
  const wholeLog = base <= length && entries.length === rest.length ? entries : undefined
  const changedTail = () => {
    const kept = entries.findIndex((entry, k) => !deepEqual(entry, before[base + k]))
    if (kept < 0) return before.length === length ? undefined : { from: length + 1, entries: [] }
    return { from: base + kept + 1, entries: entries.slice(kept) }
  }
  const recovered = isGenerated && namesOf(line).includes('Restart') ? wholeLog : undefined
  const lastTerm = length === base ? (snapshot?.lastIncludedTerm ?? 0) : server.log.at(-1)?.term
  const shownTail = log && isGenerated ? changedTail() : tail
  const end = {
    lastLogIndex: lastLogIndex ?? length,
    lastLogTerm: lastLogTerm ?? lastTerm,
    logTail: recovered ? { from: base + 1, entries: recovered } : shownTail,
  }
  return { end, wholeLog }
}

/** Gives an ID to each read round of a run that logs no reads. */
const readsOf = (server: ExpandedServer, line: TraceLine, id: string): FullLine['reads'] => {
  if (server.state.role !== 'Leader') server.pendingReads = []
  const begun = namesOf(line).includes('BeginReadRound') ? [id] : undefined
  const pending = [...server.pendingReads, ...(begun ?? [])]
  const served = namesOf(line).includes('ServeRead') ? pending : undefined
  server.pendingReads = served ? [] : pending
  return (begun ?? served) && { ...(begun && { begun }), ...(served && { served }) }
}

const withAllDeclarations = (header: TraceHeader): TraceHeader => {
  const { options = [] } = header
  const changes = options.includes('JointConsensus') || options.includes('SingleServerChanges')
  const membership = options.includes('ConfigurationAppliedLate') ? 'on-apply' : 'on-append'
  return {
    ...header,
    complete: ['steps', 'received', 'changes'],
    order: 'real-time',
    ...(changes && { membership }),
  }
}

/** Returns the run in full. A scripted one is expanded only as far as its header allows. */
export const expand = ([given, ...lines]: HeaderAndLines, isGenerated: boolean): LoggedRun => {
  const header = without(isGenerated ? withAllDeclarations(given) : given, 'implementation', 'note')
  const unexpanded = (line: TraceLine): FullLine => ({ ...line, state: line.state ?? {} })
  if (!header.complete?.includes('changes') || header.logMayLoseTail || header.mayLoseLines)
    return { header, lines: lines.map(unexpanded), isGenerated }
  const logged = new Set(lines.flatMap(({ state = {} }) => Object.keys(state)))
  const ofReads = header.options?.includes('ReadIndex') ? ['readRound', 'readIndex'] : []
  const carried = isGenerated
    ? [...BASIC, ...logged, ...ofReads]
    : [...BASIC, 'snapshot', 'durableIndex'].filter((name) => logged.has(name))
  const carry = (state: ObservedState): ObservedState =>
    Object.fromEntries(Object.entries(state).filter(([name]) => carried.includes(name)))
  const servers = new Map(
    header.servers.map((id): [string, ExpandedServer] => {
      const start = startOf(header, id, isGenerated)
      const log = [...resized([], start.snapshot?.lastIncludedIndex ?? 0), ...(start.log ?? [])]
      return [id, { state: without(carry(start), 'log'), log, pendingReads: [] }]
    }),
  )
  const showsLog = isGenerated || logged.has('log') || logged.has('logTail')
  const addsReads = isGenerated && lines.every(({ reads }) => reads === undefined)

  const expandLine = (line: TraceLine, k: number): FullLine => {
    const server = servers.get(line.server)
    if (server === undefined || (line.interrupted && !line.state)) return unexpanded(line)
    const logFields = showsLog ? ['log', 'logTail', 'logLength', 'lastLogIndex', 'lastLogTerm'] : []
    const shown = without(line.state ?? {}, ...logFields)
    const merged = (isGenerated ? PER_PEER : []).flatMap((name) =>
      name in shown ? [[name, { ...server.state[name], ...shown[name] }] as const] : [],
    )
    const state = { ...server.state, ...shown, ...Object.fromEntries(merged) }
    const log = showsLog ? expandLog(server, line, isGenerated) : undefined
    server.state = carry(state)
    const ofRole = isGenerated && state.role !== 'Leader' ? without(state, ...PER_PEER) : state
    const reads = addsReads ? readsOf(server, line, `r${k}`) : line.reads
    return { ...line, state: { ...ofRole, ...log?.end }, wholeLog: log?.wholeLog, reads }
  }
  return { header, lines: lines.map(expandLine), isGenerated }
}
