/**
 * Gallery runs for snapshots that are taken, sent or restored while the state machine applies entries. In each,
 * leader s1 commits commands with s2, and s3 installs a snapshot. Its state machine must then equal theirs.
 */
import type { Index, ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope } from '../../trace/Adapter.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  abortRun,
  assume,
  backlogOf,
  commitIndexOf,
  deliver,
  type GalleryCluster,
  hasLogOf,
  intercept,
  lastIndexOf,
  snapshotIndexOf,
  tryInput,
} from './GalleryCluster.ts'
import { offerHeartbeats } from './Heartbeats.ts'
import { settles } from './Settling.ts'
import {
  isChunk,
  isLastChunk,
  outgrowLog,
  RETRY_HEARTBEATS,
  TRAILING_ENTRIES,
} from './SnapshotSteps.ts'
import { bootstrap, exchange, propose, proposeAndReplicate, replicate } from './Steps.ts'

const isForS3 = ({ message }: AdapterEnvelope): boolean => message.dest === 's3'

/** Has a server apply one entry, unless it has none left or applies them by itself. */
const applyOne = async (c: GalleryCluster, server: ServerId): Promise<void> => {
  if (backlogOf(c, server) > 0 && !c.does.includes('ApplyEntry'))
    await tryInput(c, { server, action: 'ApplyEntry' })
}

/**
 * Has s1 commit a command with s2. Ends with the step that commits it, because a server that applies by itself may
 * do so in its next step. Drops the earlier messages to s3, whose snapshots could not show a later race.
 */
const commitCommand = async (c: GalleryCluster): Promise<void> => {
  const index = await propose(c, 's1')
  const isCommitted = (): boolean => {
    if (commitIndexOf(c, 's1') >= index) return true
    intercept(c, isForS3)
    return false
  }
  assume(
    await settles(c, ['s1', 's2'], isCommitted),
    'the test needs s1 to commit an entry that s2 acknowledged, but s1 did not',
  )
}

/** Exchanges messages between s1 and s3 until s1 sends a matching snapshot chunk. Returns it undelivered. */
const awaitChunk = async (c: GalleryCluster, isWanted: typeof isChunk) => {
  for (let k = 0; k <= RETRY_HEARTBEATS; k++) {
    const chunk = await exchange(c, ['s1', 's3'], isWanted)
    if (chunk !== undefined) return chunk
    assume(!hasLogOf(c, 's3', 's1'), TRAILING_ENTRIES.sent)
    await offerHeartbeats(c, 's1', ['s3'])
  }
  return abortRun('the test needs one snapshot between s1 and s3, but none was sent')
}

/** Lets every server apply all entries, and then take further steps in which a late restore can end. */
const finishApplying = async (c: GalleryCluster): Promise<void> => {
  const isDone = (): boolean => c.voters.every((s) => commitIndexOf(c, s) === lastIndexOf(c, 's1'))
  const hasFinished = await settles(c, ['s1', 's2', 's3'], isDone)
  c.slowToApply.clear()
  for (const s of c.voters) await applyOne(c, s)
  if (hasFinished) await replicate(c, 's1', 's2', 's3')
}

/**
 * Compares the state machine of `subject` with those of the other servers, except s3, at the same lastApplied. Returns
 * whether they differ, for each of its steps since the given one that can be compared and has applied entry `index`.
 */
const findDifferences = (c: GalleryCluster, subject: ServerId, since: number, index: Index) => {
  const others = c.steps.filter(({ server }) => server !== subject && server !== 's3')
  return c.steps.slice(since).flatMap((step) => {
    const { lastApplied = 0 } = step.state
    if (step.server !== subject || lastApplied < index) return []
    const pairs = others
      .filter(({ state }) => state.lastApplied === lastApplied)
      .flatMap((other) => [
        [step.digest, other.digest],
        [step.executed, other.executed],
      ])
      .filter((pair) => !pair.includes(undefined))
    return pairs.length > 0 ? pairs.some(([a, b]) => a !== b) : []
  })
}

/** Returns the differences of s3. Aborts the run if none of its steps can be compared. */
const compareMachines = (c: GalleryCluster, since: number, index: Index): readonly boolean[] => {
  const differences = findDifferences(c, 's3', since, index)
  assume(
    differences.length > 0,
    'the test needs s3 to install a snapshot, and to report lastApplied with "digest" or "executed"',
  )
  return differences
}

/** Aborts the run early if the adapter does not show its state machine. */
const start = async (c: GalleryCluster): Promise<void> => {
  await bootstrap(c)
  const { digest, executed, state } = c.latest.get('s1') ?? {}
  assume(
    state?.lastApplied !== undefined && (digest ?? executed) !== undefined,
    'the test needs lastApplied with "digest" or "executed", but the adapter does not report them',
  )
}

/** Has s1 commit a command, after it has applied enough entries to trail by at most one. */
const commitWhileApplying = async (c: GalleryCluster): Promise<void> => {
  if (backlogOf(c, 's1') > 1) await applyOne(c, 's1')
  await commitCommand(c)
}

/** Sends the snapshot of s1, which moves on between its chunks. Returns true if s3 then has other contents. */
const installsWrongContents = async (c: GalleryCluster): Promise<boolean> => {
  const [since, index] = [c.steps.length, lastIndexOf(c, 's3') + 1]
  const chunk = await awaitChunk(c, isChunk)
  if (!isLastChunk(chunk)) await commitWhileApplying(c)
  await deliver(c, chunk)
  await finishApplying(c)
  return compareMachines(c, since, index)[0] === true
}

/** Restarts s1, and returns true if it recovers other contents. A leader that sends snapshots on demand never sends this one. */
const recoversWrongContents = async (c: GalleryCluster): Promise<boolean> => {
  const [since, index] = [c.steps.length, snapshotIndexOf(c, 's1')]
  await tryInput(c, { server: 's1', action: 'Restart' })
  return findDifferences(c, 's1', since, index)[0] === true
}

/**
 * Has s3 install a snapshot, and then get a request that commits a later command. Returns true if its state machine
 * is wrong afterward, and undefined if s1 sent the command in another snapshot.
 *
 * @param commitsFirst true to commit the command before the snapshot is sent, which suits a leader that ignores the
 *   response to an earlier request. The other order suits one that makes its snapshots on demand.
 */
const losesLaterCommand = async (c: GalleryCluster, commitsFirst: boolean) => {
  await outgrowLog(c, ['s1', 's3'], () => commitCommand(c))
  if (commitsFirst) await commitCommand(c)
  const chunk = await awaitChunk(c, isLastChunk)
  if (!commitsFirst) await commitCommand(c)
  const [since, index] = [c.steps.length, lastIndexOf(c, 's1')]
  c.slowToApply.add('s3')
  // A restore can end in any later step, so no other message may come before the one that commits the command.
  intercept(c, isForS3)
  await deliver(c, chunk)
  await finishApplying(c)
  if (compareMachines(c, since, index).includes(true)) return true
  const installed = c.inputs.findLast(({ received }) => received && isChunk(received))?.received
  return (installed?.message.lastIncludedIndex ?? 0) < index ? false : undefined
}

const optionSets = [['Compaction']] as const

export const snapshotRaceBugs: readonly GalleryBug[] = [
  {
    name: 'SnapshotContentsFromAnotherIndex',
    catalogNumber: 66,
    section: 'D 5.1',
    seenIn: 'etcd-io/etcd#4061',
    symptom:
      'a server that installs or recovers a snapshot does not get the state machine as of the snapshot’s last index',
    optionSets,
    run: async (c) => {
      await start(c)
      // First, s1 applies and commits further entries between taking its snapshot and sending it.
      await outgrowLog(c, ['s1', 's3'], () => commitCommand(c))
      await commitCommand(c)
      if (!c.does.includes('ApplyEntry')) {
        c.slowToApply.add('s1')
        await commitCommand(c)
      }
      if (await installsWrongContents(c)) return true
      // Then it also takes the snapshot while lastApplied trails commitIndex.
      c.slowToApply.add('s1')
      await outgrowLog(c, ['s1', 's3'], () => commitWhileApplying(c))
      return (await installsWrongContents(c)) || recoversWrongContents(c)
    },
  },
  {
    name: 'RestoreRacesWithApplying',
    catalogNumber: 66,
    section: 'D 5.1',
    seenIn: 'tikv/tikv#1287',
    symptom:
      'a follower’s state machine is wrong after it has installed a snapshot and committed a later command',
    optionSets,
    maskedBy: ['SnapshotContentsFromAnotherIndex'],
    run: async (c) => {
      await start(c)
      const outcomes = [await losesLaterCommand(c, false)]
      if (outcomes.includes(true)) return true
      // This time, s3 also has yet to apply a command that the snapshot covers.
      c.slowToApply.add('s3')
      await proposeAndReplicate(c, 's1', 's2', 's3')
      outcomes.push(await losesLaterCommand(c, true))
      assume(
        outcomes.some((outcome) => outcome !== undefined),
        'the test needs s1 to send an entry after its snapshot, but it sent a newer snapshot',
      )
      return outcomes.includes(true)
    },
  },
]
