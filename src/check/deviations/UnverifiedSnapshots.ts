/**
 * Verifies the contents of snapshots that were made on demand. A leader that sends old contents under a new
 * index logs the same steps as a correct one, so only digests can tell them apart. The receiver's digest must
 * equal, at the same index, that of a state machine which does not stem from an unverified snapshot. Two
 * followers that install the same wrong snapshot would otherwise verify each other.
 *
 * The safety monitor reports digests that differ.
 */
import { createWindow } from '../../safety/Window.ts'
import { namesOf, type TraceHeader } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { lastIncluded } from '../observed/ServerView.ts'
import { sendsSnapshot } from '../principles/Deviations.ts'
import type { SearchStop } from '../reasons/InconclusiveReasons.ts'
import { receivedBy } from '../search/Received.ts'
import type { SentSnapshot, SnapshotTransfer, TransfersOfLine } from './SnapshotTransfers.ts'

/**
 * Remembers the snapshots that may have been made on demand, because they were sent before the trace showed
 * that their sender had stored them.
 */
const createOnDemandTracker = (initial: TraceHeader['initial'] = {}) => {
  const keyOf = (server: string | undefined, index: number): string => `${index} ${server ?? ''}`
  /** The time at which each server's snapshot was first shown as stored. The header is at time 0. */
  const storedAt = new Map(
    Object.entries(initial).map(([id, { snapshot }]) => [
      keyOf(id, snapshot?.lastIncludedIndex ?? 0),
      0,
    ]),
  )
  /** The first send of each snapshot. */
  const sends: (SentSnapshot & { readonly time: number })[] = []
  const seen = new Set<string>()
  let time = 0
  return {
    /** Takes the snapshots of each line, in the order of checking. */
    add: (server: string, { stored, sent }: TransfersOfLine): void => {
      time++
      for (const key of stored.map((index) => keyOf(server, index)))
        if (!storedAt.has(key)) storedAt.set(key, time)
      for (const each of sent) {
        if (each.first === each.last && storedAt.has(keyOf(each.source, each.first))) continue
        const key = JSON.stringify(each)
        if (!seen.has(key)) sends.push({ ...each, time })
        seen.add(key)
      }
    },
    has: ({ source, dest, index }: SnapshotTransfer): boolean =>
      sends.some(
        (sent) =>
          sent.first <= index &&
          index <= sent.last &&
          (sent.dest ?? dest) === dest &&
          (source ?? sent.source) === sent.source &&
          (storedAt.get(keyOf(sent.source, index)) ?? Infinity) > sent.time,
      ),
  }
}

/** The installation of a snapshot that was made on demand. */
interface Installation extends SnapshotTransfer {
  readonly line: number
  /** The origin of a state machine with an equal digest. These links form a union-find structure. */
  agreesWith?: Origin
}

/** The latest installation that a state machine stems from, or `log` if it stems only from entries. */
type Origin = Installation | 'log'

const rootOf = (origin: Origin): Origin => {
  let root = origin
  while (root !== 'log' && root.agreesWith !== undefined) root = root.agreesWith
  return root
}

const unite = (a: Origin, b: Origin): void => {
  const [first, second] = [rootOf(a), rootOf(b)]
  if (first === second) return
  if (second !== 'log') second.agreesWith = first
  else if (first !== 'log') first.agreesWith = second
}

const describeInstallation = ({ source, dest, index, line }: Installation): SearchStop => ({
  server: dest,
  line,
  reason: `${dest} installed a snapshot through index ${index} that ${source ?? 'the leader'} may have made on demand, and no pair of digests verifies its contents`,
  remedy: `log "lastApplied" and "digest" on every server whenever they change, so that ${dest} and a server that applied the entries have a digest at the same index, ${index} or later. If the leader stored that snapshot, logging "snapshot" is enough`,
})

/** Returns true if a line hides the index of a snapshot whose sender may have committed more than it has applied. */
const mayOverstateSnapshot = ({ line, nodes, benign }: CheckedLine): boolean =>
  line.sent === undefined &&
  namesOf(line).includes('InstallSnapshot') &&
  benign.some(sendsSnapshot) &&
  nodes.every(({ view }) => view.lastApplied < view.commitIndex)

const describeUnseen = ({ line: { server }, number }: CheckedLine): SearchStop => ({
  server,
  line: number,
  reason: `${server} sent a snapshot that it made on demand, and no line shows whether it covers only applied entries`,
  remedy: 'log "sent" on each line',
})

/** Returns undefined if the run has no snapshots. */
export const createSnapshotVerifier = ({ options = [], initial }: TraceHeader) => {
  if (!options.includes('Compaction')) return undefined
  const onDemand = createOnDemandTracker(initial)
  const installations: Installation[] = []
  /** For each sender, its first such line since a line last showed one of its snapshots arrive. */
  const unseen = new Map<string, SearchStop>()
  const origins = new Map<string, Origin>()
  const originOf = (server: string): Origin => origins.get(server) ?? 'log'
  /** The first digest at each index. Any later one must equal it, or the run violates a safety rule. */
  const digests = createWindow<{ readonly digest: string; readonly origin: Origin }>()

  const install = (transfer: SnapshotTransfer, line: number): void => {
    const { source, dest } = transfer
    if (onDemand.has(transfer)) {
      const installation = { ...transfer, line }
      installations.push(installation)
      origins.set(dest, installation)
    } else if (source !== undefined) origins.set(dest, originOf(source))
  }
  const compare = (index: number, digest: string, origin: Origin): void => {
    // A digest from before the snapshot's last entry says nothing about the snapshot.
    if (origin !== 'log' && index < origin.index) return
    const known = digests.get(index)
    if (known === undefined) digests.set(index, { digest, origin })
    else if (known.digest === digest) unite(known.origin, origin)
  }
  /** A server that restarts without the snapshot rebuilds its state machine from other data. */
  const losesSnapshot = ({ line, nodes }: CheckedLine): boolean => {
    const origin = originOf(line.server)
    if (origin === 'log' || !namesOf(line).includes('Restart')) return false
    return nodes.every(({ view }) => lastIncluded(view) < origin.index)
  }
  return {
    /** Takes each line in the order of checking. */
    add: (checked: CheckedLine): void => {
      const { line, number, snapshots } = checked
      if (mayOverstateSnapshot(checked) && !unseen.has(line.server))
        unseen.set(line.server, describeUnseen(checked))
      const { type, source = snapshots?.installed?.source } = receivedBy(line) ?? {}
      if (type === 'InstallSnapshotRequest' && source !== undefined) unseen.delete(source)
      if (snapshots) onDemand.add(line.server, snapshots)
      if (snapshots?.installed) install(snapshots.installed, number)
      else if (losesSnapshot(checked)) origins.delete(line.server)
      const { digest, earlierDigests = [], state: { lastApplied } = {} } = line
      if (digest === undefined || lastApplied === undefined) return
      const first = lastApplied - earlierDigests.length
      for (const [k, each] of [...earlierDigests, digest].entries())
        compare(first + k, each, originOf(line.server))
    },
    /** Returns the first snapshot that the lines so far do not verify, if there is one. */
    firstUnverified: (): SearchStop | undefined => {
      const first = installations.find((each) => rootOf(each) !== 'log')
      return first ? describeInstallation(first) : [...unseen.values()][0]
    },
  }
}
