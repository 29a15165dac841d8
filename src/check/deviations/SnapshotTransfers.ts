/** Finds the snapshots that a checked line makes on demand or installs, for `UnverifiedSnapshots.ts`. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { field, fieldOf, numberAt, textOf, typeOf } from '../observed/Records.ts'
import { lastIncluded } from '../observed/ServerView.ts'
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

export interface SnapshotTransfers {
  /** The snapshots that their sender had not stored. */
  readonly madeOnDemand: readonly SnapshotTransfer[]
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

const mayBeStored = (context: CheckContext, node: SearchNode, request: FunctionValue): boolean => {
  const source = fieldOf(request, 'source')
  const { snapshots = [] } = context.terms.get(source, numberAt(request, 'term')) ?? {}
  // A snapshot from the header has no record if the server's first line replaces it.
  const atStart = source === node.server ? [context.viewOf(node.start, source).snapshot] : []
  const index = numberAt(request, 'lastIncludedIndex')
  return (
    context.mayHideSnapshots.get(textOf(source) ?? '') === true ||
    [...snapshots, ...atStart].some(
      (taken) => numberAt(taken as FunctionValue, 'lastIncludedIndex') === index,
    )
  )
}

/** If the sender does not log its sends, the request first appears on the receiver's line. */
const madeOnDemand = (context: CheckContext, node: SearchNode): readonly SnapshotTransfer[] =>
  node.deviations.some(sendsSnapshot)
    ? [...node.sent, ...handledRequests(node)]
        .filter((m) => typeOf(m) === 'InstallSnapshotRequest' && !mayBeStored(context, node, m))
        .map(transferOf)
    : []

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

/**
 * Returns the transfers on any of the paths that match a line, or undefined if there are none. Call this
 * after the line is accepted, so that a snapshot counts as stored if the same step stores and sends it.
 */
export const snapshotTransfersOf = (
  context: CheckContext,
  line: TraceLine,
  nodes: readonly SearchNode[],
): SnapshotTransfers | undefined => {
  if (!context.options.Compaction) return undefined
  const made = nodes.flatMap((node) => madeOnDemand(context, node))
  const [installed] = nodes.flatMap((node) => installedOn(context, line, node) ?? [])
  return made.length > 0 || installed ? { madeOnDemand: made, installed } : undefined
}
