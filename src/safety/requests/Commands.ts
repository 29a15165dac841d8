/**
 * Finds the entries that hold a command. Clients may submit one value many times, so a value identifies an
 * entry only if the commands of the other entries are known too. This module also tracks whether they are.
 *
 * Entries are indexed only once a trace has logged a result. Until then, it suffices to remember the
 * commands that only `args.v` shows, because LeaderLogs.ts keeps the others.
 */
import { hashOfText } from '../../trace/Digest.ts'
import { show } from '../../trace/explain.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { locationOf, type TraceLocation } from '../Findings.ts'
import {
  contentId,
  contentOf,
  type EntryFact,
  indexOfContent,
  inheritedLength,
  logOf,
  noteOwnEntry,
  termAt,
} from '../LeaderLogs.ts'
import { type MonitoredStep, onlyConcernsClients } from '../MonitoredStep.ts'
import type { MonitorState, ServerFacts } from '../MonitorState.ts'
import type { OpaqueValue } from './Values.ts'
import { createRefusals, type Refusals } from './Refusals.ts'
import { createHashWindow, createWindow, type SlidingWindow, WINDOW_SIZE } from '../Window.ts'

/** The entries of one term that hold the same command. */
export interface CommandCopies {
  readonly term: number
  /** In log order, and never empty. */
  readonly entries: [EntryFact, ...EntryFact[]]
  /** The number of results of each kind that the term's leader has given for these entries. */
  succeeded: number
  failed: number
  /** The number of first entries whose responses have been collected. */
  collected: number
}

export interface KnownCommand {
  readonly byTerm: CommandCopies[]
  /** True if some entries with this command may have been forgotten. */
  isPartial: boolean
  /** The `sessionOf` of its entries, if they are all attempts of one request. */
  session: number | undefined
  /** The last entry whose response has been collected. */
  latest?: { readonly entry: EntryFact; readonly response: OpaqueValue }
  /** The value of the command's first success. */
  answer?: OpaqueValue
  /** True if an entry was skipped, and neither a line nor a session gives its response. */
  hasSilentSkip?: true
}

export interface CommandIndex {
  /** Reads a step. Call it after the step's entries and its leader are recorded. */
  readonly add: (step: MonitoredStep) => void
  /** Returns the entries of the command with this `hashOfText`. */
  readonly find: (hash: number) => KnownCommand | undefined
  readonly refusals: Refusals
  /** Returns true if any line of the server has named a request. */
  readonly logsRequests: (server: string) => boolean
  /** Returns true if `server`, or by default any server, may have appended a command that is not indexed. */
  readonly mayLack: (server?: string) => boolean
  /** Returns true if lines show the end of every log, and the content of every entry that any log has had. */
  readonly knowsAll: () => boolean
  /** Returns true if lines show a request without its command, or show no command although there may be some. */
  readonly hidesCommands: () => boolean
  /** Returns the number of configurations and registrations, which clients may request under any name. */
  readonly unnamedEntries: () => number
  /** Returns true if entries with this command may have been forgotten before those that `find` returns. */
  readonly mayHaveForgotten: (hash: number) => boolean
  /** Returns the content of the committed entry at an index, if a line shows it. */
  readonly committedAt: (index: number) => Appended | undefined
  /** Indexes the entries that have waited in vain for the command of an earlier one. */
  readonly finish: () => void
}

/** The number of terms that are kept per command, and that may wait for the commands of their entries. */
const MAX_TERMS = 16

/** An entry's content. The hash is null if the entry is not a command. */
interface Appended {
  readonly term: number
  readonly hash: number | null
  readonly clientId?: number | string | undefined
  readonly sequenceNum?: number | undefined
  /** True if only the step's action suggests that the entry is not a command. */
  readonly isPresumed?: boolean
  /** True for a configuration or a registration, which a client can request although it has no `value`. */
  readonly isUnnamed?: boolean
  readonly at: TraceLocation
}

/** Returns the start of a command for a message. The result does not keep a long command in memory. */
export const showCommand = (command: string): string => show(command.slice(0, 64))

/** Returns a hash of an entry's client and sequence number, which all attempts of one request share. */
export const sessionOf = ({ clientId, sequenceNum }: Partial<Appended> = {}): number | undefined =>
  clientId === undefined || sequenceNum === undefined
    ? undefined
    : hashOfText(`${clientId} ${sequenceNum}`)

/** The appends of one server, as far as its lines show them. */
interface Appends {
  /** The latest log length that a line has shown. */
  length: number | undefined
  /** The server's log after its latest step that shows it, or that may have appended a command. */
  end: Pick<ServerFacts, 'logOwner' | 'logLength'>
  /** The earliest term in which the server may have appended a command without showing its log since. */
  unshownInTerm: number | undefined
  logsRequests: boolean
}

const isRequest = (name: string): boolean => name === 'ClientRequest' || name === 'SessionRequest'

/** Returns the highest index that was committed before the trace began. */
const committedInitially = ({ initial = {} }: TraceHeader): number =>
  Math.max(
    0,
    ...Object.values(initial).flatMap(({ commitIndex = 0, lastApplied = 0, snapshot }) => [
      commitIndex,
      lastApplied,
      snapshot?.lastIncludedIndex ?? 0,
    ]),
  )

/** Returns true if the step may have appended a command, even though it does not name a request. */
const mayHideRequest = ({ terms }: MonitorState, step: MonitoredStep): boolean =>
  step.actions.length === 0 &&
  step.inputUnknown &&
  (step.state.role ?? 'Leader') === 'Leader' &&
  terms.get(step.server.minTerm)?.leader?.id === step.server.id &&
  !onlyConcernsClients(step.line)

/** Returns a server's `end` after a step. A heartbeat or a read that omits the log hides no command. */
const endAfter = ({ logged }: MonitorState, step: MonitoredStep, own: Appends): Appends['end'] => {
  const { logOwner, logLength, commitIndex } = step.server
  const mayHideCommand =
    !logged.lastLogIndex ||
    step.restarts ||
    step.actions.some(isRequest) ||
    commitIndex > (own.length ?? 0) ||
    (step.inputUnknown && (step.showsSent || !onlyConcernsClients(step.line)))
  return logLength !== undefined || mayHideCommand ? { logOwner, logLength } : own.end
}

/** Records the entries that leaders append, as far as their actions and arguments show the contents. */
const createAppendLog = (monitor: MonitorState) => {
  const { logs } = monitor
  const appended = createWindow<Appended>()
  const refusals = createRefusals()
  let hasHiddenEntries = false
  const servers = new Map<string, Appends>()
  for (const [id, { logOwner, logLength: length }] of monitor.servers) {
    const end = { logOwner, logLength: length }
    servers.set(id, { length, end, unshownInTerm: undefined, logsRequests: false })
  }
  const remember = (step: MonitoredStep, term: number, index: number): void => {
    const { line, actions, inputUnknown, at } = step
    const { v: command, c: clientId, n: sequenceNum } = line.args ?? {}
    const mayBeCommand = actions.length === 0 ? inputUnknown : actions.some(isRequest)
    if ((mayBeCommand && command === undefined) || contentOf(logs, term, index)) return
    const hash = command === undefined ? null : hashOfText(command)
    appended.set(contentId(term, index), {
      term,
      hash,
      clientId,
      sequenceNum,
      isPresumed: hash === null,
      at: locationOf(at),
    })
  }
  /** No client of the server waits any longer for an entry that a crash has hidden. */
  const forgetUnshown = (own: Appends): void => {
    hasHiddenEntries ||= own.unshownInTerm !== undefined
    own.unshownInTerm = undefined
  }
  const add = (step: MonitoredStep): void => {
    const { server, line, leaderTerm: term, actions } = step
    const own = servers.get(server.id) as Appends
    const { logLength: length } = server
    const hasRequest = line.args?.v !== undefined || actions.some(isRequest)
    own.logsRequests ||= hasRequest
    if (term !== undefined && length !== undefined) {
      if (length !== inheritedLength(logOf(logs, term))) noteOwnEntry(logs, term, length)
      if (own.unshownInTerm === undefined && own.length === length - 1) remember(step, term, length)
      if (own.unshownInTerm === term) own.unshownInTerm = undefined
      if (own.length === length && hasRequest) refusals.add(step)
    } else if (step.restarts) {
      forgetUnshown(own)
    } else if (hasRequest) {
      if ((step.state.role ?? 'Leader') === 'Leader') own.unshownInTerm ??= server.minTerm
      else refusals.add(step)
    } else if (mayHideRequest(monitor, step)) own.unshownInTerm ??= server.minTerm
    own.length = length ?? own.length
    own.end = endAfter(monitor, step, own)
  }
  const contentAt = (term: number, index: number): Appended | undefined => {
    const content = contentOf(logs, term, index)
    if (content === undefined) {
      const known = appended.get(contentId(term, index))
      return known?.term === term ? known : undefined
    }
    const { value, clientId, sequenceNum, configuration, registration } = content.entry
    const hash = typeof value === 'string' ? hashOfText(value) : null
    const isUnnamed = (configuration ?? registration) !== undefined
    return { term, hash, clientId, sequenceNum, isUnnamed, at: content.at }
  }
  const committedAt = (index: number): Appended | undefined => {
    const { committed } = monitor
    const term = committed && index <= committed.index && termAt(logs, committed.term, index)
    const content = term ? contentAt(term, index) : undefined
    return content?.isPresumed === true ? undefined : content
  }
  const forgottenThrough = (): number =>
    indexOfContent(Math.max(logs.contents.forgottenThrough(), appended.forgottenThrough()))
  return {
    servers,
    refusals,
    add,
    contentAt,
    committedAt,
    forgottenThrough,
    hidesEntries: () => hasHiddenEntries,
  }
}

const addCopy = (command: KnownCommand, entry: EntryFact): void => {
  const { byTerm } = command
  const copies = byTerm.findLast(({ term }) => term === entry.term)
  if (copies === undefined) {
    byTerm.push({ term: entry.term, entries: [entry], succeeded: 0, failed: 0, collected: 0 })
    if (byTerm.length <= MAX_TERMS) return
    byTerm.shift()
  } else {
    if (copies.entries.push(entry) <= 2 * WINDOW_SIZE) return
    copies.entries.splice(0, WINDOW_SIZE)
    copies.succeeded = Math.max(0, copies.succeeded - WINDOW_SIZE)
    copies.collected = Math.max(0, copies.collected - WINDOW_SIZE)
  }
  command.isPartial = true
}

const addCommand = (
  commands: SlidingWindow<KnownCommand>,
  hash: number,
  session: number | undefined,
  entry: EntryFact,
): void => {
  const command = commands.get(hash) ?? {
    byTerm: [],
    session,
    isPartial: commands.mayHaveForgotten(hash),
  }
  if (command.session !== session) command.session = undefined
  addCopy(command, entry)
  commands.set(hash, command)
}

export const createCommandIndex = (monitor: MonitorState): CommandIndex => {
  const { logs, header, terms } = monitor
  const appends = createAppendLog(monitor)
  const commands = createHashWindow<KnownCommand>()
  /** For each term, the last of its entries that is indexed. */
  const indexedThrough = new Map<number, number>()
  const initiallyCommitted = committedInitially(header)
  let hasLostTrack = header.mayLoseLines === true
  /** True once an entry whose content no line shows has been taken not to matter. */
  let hasSkipped = false
  let unnamedEntries = 0
  let hasCommands = false
  let hasUnknownCommand = false
  /** Indexes a term's entries up to the first unknown one, or all of them at the end. Returns true if none is left. */
  const indexTerm = (term: number, atEnd = false): boolean => {
    const log = logOf(logs, term)
    // No result is taken to be about an unknown command that is forgotten or precedes the trace.
    const old = Math.max(initiallyCommitted, appends.forgottenThrough())
    // An earlier entry may yet turn out to be from this term.
    if (inheritedLength(log) === undefined && log.firstOwn > old + 1) return false
    const through = indexedThrough.get(term) ?? Math.max(log.firstOwn - 1, old - WINDOW_SIZE)
    hasSkipped ||= !indexedThrough.has(term) && through !== inheritedLength(log)
    for (let index = through + 1; index <= log.lastOwn; index++) {
      const content = appends.contentAt(term, index)
      if (content === undefined && index > old) {
        if (!atEnd) return false
        hasLostTrack = true
        // A log that shows no value for a leader's no-op must not excuse every success.
        hasUnknownCommand ||= index > log.firstOwn
      }
      indexedThrough.set(term, index)
      hasSkipped ||= content?.isPresumed ?? content === undefined
      if (content?.isUnnamed === true) unnamedEntries++
      if (content === undefined || content.hash === null) continue
      addCommand(commands, content.hash, sessionOf(content), { term, index, at: content.at })
      hasCommands = true
    }
    return true
  }
  const indexNewEntries = (): void => {
    for (const term of logs.grown) if (indexTerm(term)) logs.grown.delete(term)
    for (const term of logs.grown) {
      if (logs.grown.size <= MAX_TERMS) return
      logs.grown.delete(term)
      hasLostTrack = hasUnknownCommand = true
    }
  }
  /** Returns true if a later line may still show a command that `server`, or any server, has appended. */
  const awaitsCommand = (server?: string): boolean => {
    const mayBe = (id: string | undefined): boolean => (server ?? id) === (id ?? server)
    return (
      [...appends.servers].some(([id, own]) => own.unshownInTerm !== undefined && mayBe(id)) ||
      [...logs.grown].some((term) => mayBe(terms.get(term)?.leader?.id))
    )
  }
  const mayLack = (server?: string): boolean => hasLostTrack || awaitsCommand(server)
  const isIndexed = ({ end: { logOwner = 0, logLength = Infinity } }: Appends): boolean =>
    logLength <= (indexedThrough.get(termAt(logs, logOwner, logLength) ?? 0) ?? 0)
  const knowsAll = (): boolean =>
    !hasSkipped &&
    !appends.hidesEntries() &&
    !mayLack() &&
    [...appends.servers.values()].every(isIndexed)
  return {
    add: (step) => {
      appends.add(step)
      if (monitor.logged.results && logs.grown.size > 0) indexNewEntries()
    },
    find: commands.get,
    refusals: appends.refusals,
    logsRequests: (server) => appends.servers.get(server)?.logsRequests === true,
    mayLack,
    knowsAll,
    hidesCommands: () =>
      hasCommands ? hasUnknownCommand || appends.hidesEntries() || awaitsCommand() : !knowsAll(),
    unnamedEntries: () => unnamedEntries,
    finish: () => {
      for (const term of logs.grown) if (indexTerm(term, true)) logs.grown.delete(term)
    },
    mayHaveForgotten: commands.mayHaveForgotten,
    committedAt: appends.committedAt,
  }
}
