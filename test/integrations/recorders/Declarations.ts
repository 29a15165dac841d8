/**
 * Audits the `complete`, `order` and `membership` declarations of a recorded run. The audit shares no
 * code with the safety monitor. It compares parts of the trace that a recorder obtains separately,
 * such as the messages that one server sent and another received, or a leader's real matchIndex and
 * the responses that it logged.
 */
import { createReadStream } from 'node:fs'
import { isLeft } from 'fp-ts/lib/Either.js'
import { etcdHeaderCompletion } from '../../../src/trace/etcd/Header.ts'
import type { ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import { openTrace } from '../../trace/openTrace.ts'

export interface LocatedLine extends TraceLine {
  /** The file and line number. */
  readonly at: string
}

type Payload = Omit<ObservedMessage, 'type'> & { readonly type?: string }
type Audit = (lines: readonly LocatedLine[], header: TraceHeader) => Iterable<string>

/** Returns the index that a response acknowledges, or 0 if it is no acknowledgment. */
const acknowledged = (m: Payload = {}): number => {
  if (m.type === 'InstallSnapshotResponse') return m.done === true ? (m.lastIncludedIndex ?? 0) : 0
  return m.success === true ? (m.matchIndex ?? 0) : 0
}

const isGrant = (m: Payload = {}): boolean =>
  m.type === 'RequestVoteResponse' && m.voteGranted === true

/** Identifies a message that its recipient relies on. Returns undefined for any other message. */
const keyOf = (m: Payload = {}): string | undefined => {
  const link = `from ${m.source ?? ''} to ${m.dest ?? ''}`
  if (acknowledged(m) > 0) return `the acknowledgment of entry ${acknowledged(m)} ${link}`
  return isGrant(m) || m.type === 'AppendEntriesRequest'
    ? `the ${m.type ?? ''} of term ${m.term ?? 0} ${link}`
    : undefined
}

const sentKeys = ({ sent = [] }: TraceLine) => sent.map(keyOf)

function* everySendIsLogged(lines: readonly LocatedLine[]): Iterable<string> {
  const sent = new Set(lines.flatMap(sentKeys))
  for (const { message, at } of lines) {
    const key = keyOf(message)
    if (key !== undefined && !sent.has(key)) yield `${at}: no line sends ${key}`
  }
}

function* sendsComeFirst(lines: readonly LocatedLine[]): Iterable<string> {
  const sent = new Set<string | undefined>()
  const servers = new Set(lines.map(({ server }) => server))
  for (const line of lines) {
    const key = keyOf(line.message)
    if (key !== undefined && servers.has(line.message?.source ?? '') && !sent.has(key))
      yield `${line.at}: no earlier line sends ${key}`
    for (const each of sentKeys(line)) sent.add(each)
  }
}

/** Yields each server's lines with the latest logged values before and after each line. */
function* withStates(lines: readonly LocatedLine[]) {
  const states = new Map<string, ObservedState>()
  for (const line of lines) {
    const before = states.get(line.server) ?? {}
    const after = { ...before, ...line.state }
    states.set(line.server, after)
    yield { line, before, after }
  }
}

const changesVoters = ({ state, ...line }: TraceLine): boolean =>
  namesOf(line).some((name) => /Server|Configuration/.test(name)) ||
  (state?.logTail?.entries ?? []).some(({ configuration }) => configuration !== undefined)

/** The responses that one server has logged in its current term. */
interface Heard {
  readonly grants: Set<string>
  readonly acknowledged: Map<string, number>
}

/** Describes the progress that a leader shows without having logged the responses for it. */
const unexplainedProgress = (
  { line, before, after }: { line: TraceLine; before: ObservedState; after: ObservedState },
  heard: Heard,
  othersNeeded: { votes: number; replicas: number },
): string | undefined => {
  if (heard.grants.size < othersNeeded.votes) return `${line.server} leads without logged votes`
  const [peer] =
    Object.entries(line.state?.matchIndex ?? {}).find(
      ([id, index]) => index > (heard.acknowledged.get(id) ?? 0),
    ) ?? []
  if (peer !== undefined) return `matchIndex of ${peer} rises without a logged response`
  const { commitIndex = 0 } = after
  const replicas = [...heard.acknowledged.values()].filter((index) => index >= commitIndex)
  const commits = before.role === 'Leader' && commitIndex > (before.commitIndex ?? Infinity)
  return commits && replicas.length < othersNeeded.replicas
    ? `commitIndex rises to ${commitIndex} without logged responses`
    : undefined
}

const showsSoleVoter = ({ state = {} }: TraceLine): boolean =>
  [state, ...(state.logTail?.entries ?? [])].some((it) => it.configuration?.voters?.length === 1)

function* everyCountedResponseIsLogged(
  lines: readonly LocatedLine[],
  { servers, initialVoters = servers, logMayLoseTail }: TraceHeader,
): Iterable<string> {
  // A cluster that changes its voters has at least two, unless a logged configuration shows only one.
  const majority = Math.floor(initialVoters.length / 2)
  const fewest = lines.some(showsSoleVoter) ? 0 : Math.min(1, majority)
  // Half of an even number of fixed voters may commit.
  const othersNeeded = lines.some(changesVoters)
    ? { votes: fewest, replicas: fewest }
    : { votes: majority, replicas: Math.ceil(initialVoters.length / 2) - 1 }
  const byTerm = new Map<string, Heard>()
  for (const step of withStates(lines)) {
    const { server, message, at } = step.line
    const key = `${server} ${step.after.currentTerm ?? 0}`
    const heard: Heard = byTerm.get(key) ?? { grants: new Set(), acknowledged: new Map() }
    byTerm.set(key, heard)
    const { source = '' } = message ?? {}
    if (isGrant(message)) heard.grants.add(source)
    heard.acknowledged.set(
      source,
      Math.max(heard.acknowledged.get(source) ?? 0, acknowledged(message)),
    )
    if (step.after.role !== 'Leader') continue
    // A restarted leader may have counted responses on lines that the crash lost.
    if (logMayLoseTail === true && namesOf(step.line).includes('Restart')) {
      for (const id of servers) heard.grants.add(id)
      continue
    }
    const problem = unexplainedProgress(step, heard, othersNeeded)
    if (problem !== undefined) yield `${at}: ${problem}`
  }
}

const BASICS = ['currentTerm', 'votedFor', 'role', 'commitIndex', 'lastApplied'] as const

/** Requires each basic variable on every line or none, and tails that add up to the real log. */
function* everyChangeIsLogged(lines: readonly LocatedLine[]): Iterable<string> {
  const logged = BASICS.filter((name) => lines.some(({ state = {} }) => name in state))
  const logs = new Map<string, readonly (number | undefined)[]>()
  for (const { server, state = {}, at } of lines) {
    for (const name of logged) if (!(name in state)) yield `${at}: ${name} is missing`
    const old = logs.get(server) ?? []
    const { from, entries } = state.logTail ?? { from: old.length + 1, entries: [] }
    const { lastIncludedIndex = 0, lastIncludedTerm } = state.snapshot ?? {}
    // A snapshot replaces the entries through its last index, including any that the log lacked.
    const compacted = Array.from({ length: lastIncludedIndex }, () => lastIncludedTerm)
    const kept = old.slice(lastIncludedIndex, from - 1)
    const terms = [...compacted, ...kept, ...entries.map(({ term }) => term)]
    logs.set(server, terms)
    if (terms.length !== state.lastLogIndex || (terms.at(-1) ?? 0) !== state.lastLogTerm)
      yield `${at}: the logged tails do not end at lastLogIndex and lastLogTerm`
  }
}

/** Requires a leader's configuration to follow, or not to follow, the change that it appends. */
function* changesTakeEffectAsDeclared(
  lines: readonly LocatedLine[],
  { membership, complete = [] }: TraceHeader,
): Iterable<string> {
  const votersOf = ({ configuration: { voters, newVoters = [] } = {} }: ObservedState) =>
    voters && JSON.stringify([voters.toSorted(), newVoters.toSorted()])
  for (const { line, before, after } of withStates(lines)) {
    if (!changesVoters(line)) continue
    if (membership === 'fixed') yield `${line.at}: the voters change`
    const appended = line.state?.logTail?.entries.findLast((it) => it.configuration !== undefined)
    if (after.role !== 'Leader' || appended === undefined) continue
    // An omitted configuration is unchanged only if the header says so.
    if (line.state?.configuration === undefined && !complete.includes('changes')) continue
    const expected = votersOf(membership === 'on-append' ? appended : before)
    if (expected !== undefined && votersOf(after) !== expected)
      yield `${line.at}: the leader's voters are not ${expected}`
  }
}

const COMPLETENESS_AUDITS: Readonly<Record<string, Audit>> = {
  changes: everyChangeIsLogged,
  steps: everySendIsLogged,
  received: everyCountedResponseIsLogged,
}

/** Returns the first counterexample to each declaration of a run. */
export const auditDeclarations = (
  header: TraceHeader,
  lines: readonly LocatedLine[],
): readonly string[] => {
  const { complete = [], order = 'per-server', membership } = header
  const audits: readonly (readonly [string, Audit | undefined])[] = [
    ...complete.map((name) => [name, COMPLETENESS_AUDITS[name]] as const),
    [order, order === 'per-server' ? undefined : sendsComeFirst],
    [membership ?? '', membership && changesTakeEffectAsDeclared],
  ]
  return audits.flatMap(([name, audit]) => {
    const [problem] = audit?.(lines, header) ?? []
    return problem === undefined ? [] : [`${problem}, although the header declares "${name}"`]
  })
}

/** Reads a trace file. Throws if it is invalid. */
export const readLocatedLines = async (file: string) => {
  const trace = await openTrace(createReadStream(file))
  if (isLeft(trace)) throw new Error(`${file}: ${trace.left.message}`)
  const lines: LocatedLine[] = []
  for await (const batch of trace.right.batches) {
    if (isLeft(batch)) throw new Error(`${file}: ${batch.left.message}`)
    for (const { line, number } of batch.right.lines)
      lines.push({ ...line, at: `${file}:${number}` })
  }
  return { header: trace.right.header, lines }
}

/** Reads the files of one run and audits the declarations that all of their headers share. */
export const falseDeclarations = async (files: readonly string[]): Promise<readonly string[]> => {
  const traces = await Promise.all(files.map(readLocatedLines))
  const completion = etcdHeaderCompletion(traces.map(({ header }) => header))
  const [first] = traces
  if (first === undefined || isLeft(completion)) throw new Error(`cannot audit ${files.join(' ')}`)
  const header = completion.right(first.header)
  return auditDeclarations(
    files.length > 1 ? { ...header, order: 'per-server' } : header,
    traces.flatMap(({ lines }) => lines),
  )
}
