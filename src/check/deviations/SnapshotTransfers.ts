/** Finds the snapshots that a checked line stores, sends or installs, for `UnverifiedSnapshots.ts`. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import { namesOf, sendsTo, type TraceLine } from '../../trace/RaftTrace.ts'
import { showsNoInput } from '../observed/LoggingProfile.ts'
import { field, fieldOf, numberAt, textOf, typeOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import { sendsSnapshot } from '../principles/Deviations.ts'
import type { CheckContext } from '../search/CheckContext.ts'
import { pathTo, type SearchNode } from '../search/Path.ts'

/** A snapshot of the first `index` entries on its way to `dest`. */
export interface SnapshotTransfer {
  /** Undefined if the step that received the snapshot was lost in a crash. */
  readonly source: string | undefined
  readonly dest: string
  readonly index: number
}

/** A snapshot that was made on demand, unless its sender had stored it. Its last index is one of `first` to `last`. */
export interface SentSnapshot {
  readonly source: string | undefined
  /** Undefined if the line does not name the recipient. */
  readonly dest: string | undefined
  readonly first: number
  readonly last: number
}

export interface TransfersOfLine {
  /** The last indexes of the snapshots that the line shows its server to have stored. */
  readonly stored: readonly number[]
  readonly sent: readonly SentSnapshot[]
  /** The snapshot that the line's server may have installed. */
  readonly installed: SnapshotTransfer | undefined
}

const transferOf = (request: FunctionValue): SnapshotTransfer => ({
  source: textOf(fieldOf(request, 'source')),
  dest: textOf(fieldOf(request, 'dest')) ?? '',
  index: numberAt(request, 'lastIncludedIndex'),
})

const handledRequests = (node: SearchNode): readonly FunctionValue[] =>
  pathTo(node)
    .filter(({ action }) => action === 'HandleInstallSnapshotRequest')
    .map(({ args }) => args[0] as FunctionValue)

/** The search may guess that a line without an input takes a snapshot, but a guess is no evidence. */
const storedOn = (context: CheckContext, line: TraceLine, node: SearchNode): readonly number[] => {
  const index = lastIncluded(node.view)
  if (index === 0) return []
  if (line.state?.snapshot !== undefined) return [index]
  if (showsNoInput(line)) return []
  return index > lastIncluded(context.viewOf(node.start, node.server)) ? [index] : []
}

/**
 * If the sender does not log its sends, the request first appears on the receiver's line. The sender may have
 * stored a snapshot at that index by then, so its own line counts too, with each index that it can have sent.
 */
const sentOn = (line: TraceLine, node: SearchNode): readonly SentSnapshot[] => {
  const deviates = node.deviations.some(sendsSnapshot)
  // A guessed TakeSnapshot makes any snapshot look like Raft's, but a leader that names its sends would name that too.
  const isNamed = namesOf(line).includes('InstallSnapshot')
  if (!deviates && !isNamed) return []
  const shown = [...node.sent, ...handledRequests(node)]
    .filter((m) => typeOf(m) === 'InstallSnapshotRequest')
    .map(transferOf)
    .map(({ source, dest, index }) => ({ source, dest, first: index, last: index }))
  if (line.sent !== undefined || !deviates || !isNamed) return shown
  const unlogged = {
    source: line.server,
    dest: sendsTo(line),
    first: 1,
    last: lastIndex(node.view),
  }
  return [...shown, unlogged]
}

const installedOn = (
  context: CheckContext,
  line: TraceLine,
  node: SearchNode,
): SnapshotTransfer | undefined => {
  const index = lastIncluded(node.view)
  if (index === 0) return undefined
  const before = lastIncluded(context.viewOf(node.start, node.server))
  if (index <= before) return undefined
  const received = handledRequests(node)
    .filter((request) => field(request, 'done') === true)
    .map(transferOf)
    .find((transfer) => before < transfer.index && transfer.index <= index)
  const restarts = namesOf(line).includes('Restart')
  return received ?? (restarts ? { source: undefined, dest: line.server, index } : undefined)
}

/** Returns the snapshots on any of the paths that match a line, or undefined if there are none. */
export const snapshotTransfersOf = (
  context: CheckContext,
  line: TraceLine,
  nodes: readonly SearchNode[],
): TransfersOfLine | undefined => {
  if (!context.options.Compaction) return undefined
  const [stored, sent]: [number[], SentSnapshot[]] = [[], []]
  let installed: SnapshotTransfer | undefined
  for (const node of nodes) {
    stored.push(...storedOn(context, line, node))
    sent.push(...sentOn(line, node))
    installed ??= installedOn(context, line, node)
  }
  return stored.length + sent.length > 0 || installed ? { stored, sent, installed } : undefined
}
