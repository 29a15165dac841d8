/** Building blocks for the gallery runs that read at leader s1 (dissertation §6.4). */
import type { Index, ServerId } from '../../raft/Scalars.ts'
import { servedIds } from '../../trace/Requests.ts'
import { hasNoEffect } from '../Transcript.ts'
import {
  assume,
  commitIndexOf,
  type GalleryCluster,
  type GalleryRead,
  isLeader,
  tryInput,
} from './GalleryCluster.ts'
import { proposeAndReplicate } from './Steps.ts'

/** Requests a read from s1, unless it has stepped down. Returns undefined if no read is seen to begin. */
export const requestRead = async (
  c: GalleryCluster,
  action: 'BeginReadRound' | 'ServeLeaseRead',
): Promise<GalleryRead | undefined> => {
  if (!isLeader(c, 's1')) return undefined
  const [before, position] = [c.latest.get('s1'), c.reads.length]
  const response = await tryInput(c, { server: 's1', action })
  const isUnlisted = c.reads.length === position && action === 'ServeLeaseRead'
  if (isUnlisted && 'state' in response && hasNoEffect(before, response)) {
    // A queued read leaves the state unchanged too, so the state itself must show a confirmed lease.
    assume(
      response.state.leaseWindow === 'Open' && response.state.readIndex === 0,
      'the test needs to tell a served read from a queued one, but the adapter does not list the read in "reads"',
    )
    c.reads.push({ server: 's1', isServed: true })
  }
  return c.reads[position]
}

/** Requests a read from a server in any role. Returns undefined if the server does not list one as begun. */
export const readAt = async (
  c: GalleryCluster,
  server: ServerId,
): Promise<GalleryRead | undefined> => {
  const position = c.reads.length
  await tryInput(c, { server, action: 'BeginReadRound' })
  return c.reads[position]
}

export const waitingReads = (c: GalleryCluster): readonly GalleryRead[] =>
  c.reads.filter(({ isServed, isRefused }) => !isServed && !isRefused)

/** Returns true if a read was served before its server had applied `index`. */
export const servesBelow = (
  c: GalleryCluster,
  read: GalleryRead | undefined,
  index: Index,
): boolean =>
  c.steps
    .slice(read?.step ?? Infinity)
    .filter(({ server }) => server === read?.server)
    .some(
      ({ reads, state: { commitIndex = index, lastApplied = commitIndex } }) =>
        lastApplied < index && servedIds(reads).some((id) => id === read?.id),
    )

/** Has a timer of s1 expire. Returns false if the adapter cannot do so on request. */
export const firesTimer = async (c: GalleryCluster, action: 'LeaseLapsed' | 'AbortTransfer') =>
  !c.does.includes(action) && 'state' in (await tryInput(c, { server: 's1', action }))

export const cannotRequest = (actions: string): string =>
  `the test needs to request ${actions}, which the adapter declines or lists in "does"`

/**
 * Completes a failover by having the new leader s2 commit an entry with `peers`. Returns a function that
 * tells whether s1 has served a read that began after this commit, and that is therefore stale.
 */
export const commitWithoutOldLeader = async (
  c: GalleryCluster,
  ...peers: ServerId[]
): Promise<() => boolean> => {
  const before = commitIndexOf(c, 's2')
  await proposeAndReplicate(c, 's2', ...peers)
  // Committing its no-op entry may put s2 into a configuration in which `peers` cannot commit the command.
  assume(
    commitIndexOf(c, 's2') > before,
    'the test needs s2 to commit an entry as the new leader, but s2 did not',
  )
  const earlier = c.reads.length
  return () => c.reads.slice(earlier).some(({ server, isServed }) => server === 's1' && isServed)
}
