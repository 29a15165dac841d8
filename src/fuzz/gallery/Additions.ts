/**
 * Gallery runs for additions of a server that never end (dissertation §4.2.1). A leader may add the server at once,
 * let it catch up outside the configuration, or promote a learner. While it does so, no message is lost and no
 * command arrives, because a command could trigger the step that the leader has forgotten.
 */
import type { ServerId } from '../../raft/Scalars.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  abortRun,
  appliesLate,
  assume,
  backlogOf,
  commitIndexOf,
  type GalleryCluster,
  hasLogOf,
  lastIndexOf,
  logTailOf,
  snapshotIndexOf,
  stateField,
  tryInput,
} from './GalleryCluster.ts'
import { knowsPeer } from './Heartbeats.ts'
import { acceptsLearner, anyChange, mayHaveAdded, requestOf } from './MembershipSteps.ts'
import { settles } from './Settling.ts'
import { hasSentSnapshot, outgrowLog, TRAILING_ENTRIES } from './SnapshotSteps.ts'
import { bootstrap, propose, proposeAndReplicate, replicate } from './Steps.ts'

type Outcome = 'added' | 'not replicated' | 'not added'

/** A server that joins the `voters`, whose leader is s1. */
interface Addition {
  readonly voters: readonly ServerId[]
  readonly j: ServerId
  /** True if the server joins as a learner where that is possible. A promotion often has code of its own. */
  readonly prefersLearner?: true
}

const FIRST: Addition = { voters: ['s1', 's2'], j: 's3' }
const SECOND: Addition = { voters: ['s1', 's2', 's3'], j: 's4', prefersLearner: true }

const groupOf = ({ voters, j }: Addition) => ['s1', ...voters.slice(1), j] as const

/** Asks s1 to make the server a voter. Returns false if s1 refuses, or appends a no-op instead. */
const requestVoter = async (c: GalleryCluster, { voters, j }: Addition): Promise<boolean> => {
  const before = lastIndexOf(c, 's1')
  const response = await tryInput(c, requestOf(c, 's1', 'AddServer', j, voters))
  const isNoOp = lastIndexOf(c, 's1') > before && logTailOf(c, 's1').at(-1)?.value === null
  return 'state' in response && !isNoOp
}

/** Returns 'not replicated', unless the run itself has kept s1 from sending to the server. */
const notReplicated = (c: GalleryCluster, { j }: Addition): Outcome => {
  assume(
    !appliesLate(c) || stateField(c, 's1', 'lastApplied') === lastIndexOf(c, 's1'),
    'the test needs s1 to apply a membership change, but it did not',
  )
  assume(
    c.does.includes('AppendEntries') || knowsPeer(c, 's1', j),
    `the test needs to ask s1 to send to ${j}, but s1 has no nextIndex for it`,
  )
  return 'not replicated'
}

const isCommitted = (c: GalleryCluster): boolean =>
  commitIndexOf(c, 's1') === lastIndexOf(c, 's1') && backlogOf(c, 's1') === 0

/** Has s1 add a voter with one request. Returns undefined if s1 declines. */
const addDirectly = async (c: GalleryCluster, addition: Addition): Promise<Outcome | undefined> => {
  const [{ j }, index] = [addition, lastIndexOf(c, 's1')]
  if (c.options.includes('CatchUp') || !(await requestVoter(c, addition))) return undefined
  const isDone = () => mayHaveAdded(c, j, index) && hasLogOf(c, j, 's1')
  if (await settles(c, groupOf(addition), isDone)) return 'added'
  return hasLogOf(c, j, 's1') ? 'not added' : notReplicated(c, addition)
}

/** The number of heartbeats after which a promotion is requested again, in case s1 has rejected it silently. */
const PROMOTION_HEARTBEATS = 20

/** Has s1 add a learner, and then asks for its promotion as an operator would. Returns undefined without learners. */
const addAsLearner = async (
  c: GalleryCluster,
  addition: Addition,
): Promise<Outcome | undefined> => {
  const { j } = addition
  if (!(await acceptsLearner(c, j))) return undefined
  const index = lastIndexOf(c, 's1')
  if (!(await settles(c, groupOf(addition), () => hasLogOf(c, j, 's1'))))
    return notReplicated(c, addition)
  let acceptedAt: number | undefined
  const ask = async (heartbeats: number): Promise<void> => {
    if (!isCommitted(c)) return
    if (c.options.includes('CatchUp') && !c.does.includes('StartRound'))
      await tryInput(c, { server: 's1', action: 'StartRound', args: { j } })
    const isDue = heartbeats >= (acceptedAt ?? -Infinity) + PROMOTION_HEARTBEATS
    if (isDue && !mayHaveAdded(c, j, index) && (await requestVoter(c, addition)))
      acceptedAt = heartbeats
  }
  if (await settles(c, groupOf(addition), () => mayHaveAdded(c, j, index), ask)) return 'added'
  const { action } = requestOf(c, 's1', 'AddServer', j)
  const mayRefuse = !isCommitted(c) || c.mayDecline?.includes(action) === true
  assume(
    acceptedAt !== undefined || !mayRefuse,
    `the test needs s1 to promote ${j}, but s1 declined`,
  )
  return 'not added'
}

/** Has s1 add a voter. If it does, the run continues once every voter has all entries. */
const add = async (c: GalleryCluster, addition: Addition): Promise<Outcome> => {
  const [preferred, other] = addition.prefersLearner
    ? [addAsLearner, addDirectly]
    : [addDirectly, addAsLearner]
  const outcome =
    (await preferred(c, addition)) ??
    (await other(c, addition)) ??
    abortRun('the test needs a membership change, but s1 did not accept it')
  if (outcome === 'added') await replicate(c, ...groupOf(addition))
  return outcome
}

/** Adds one server while the log is short, and another once it is longer. Returns true if one of them has the symptom. */
const endsAs = async (c: GalleryCluster, symptom: Outcome): Promise<boolean> => {
  await bootstrap(c)
  let outcome = await add(c, FIRST)
  if (outcome === 'added') {
    await propose(c, 's1', 3)
    await replicate(c, ...groupOf(FIRST))
    outcome = await add(c, SECOND)
  }
  assume(
    outcome === symptom || symptom === 'not replicated' || outcome === 'added',
    'the test needs a new server to catch up, but it did not',
  )
  return outcome === symptom
}

/**
 * Aborts the run if s1 holds back a snapshot that omits the server, and sends a newer one once it is asked to take it.
 * In etcd-io/raft, that is how an application gains time to prepare a snapshot.
 */
const assumeNotAwaitingSnapshot = async (c: GalleryCluster, addition: Addition): Promise<void> => {
  if (!appliesLate(c) || hasSentSnapshot(c.network, ['s1', addition.j])) return
  await tryInput(c, { server: 's1', action: 'TakeSnapshot' })
  assume(
    !(await settles(c, ['s1', addition.j], () => hasLogOf(c, addition.j, 's1'))),
    'the test needs s1 to send a snapshot to a new server, but s1 waited for TakeSnapshot',
  )
}

/** Returns true if a server that joins after s1 has compacted its log never catches up. */
const stallsAfterCompaction = async (c: GalleryCluster, addition: Addition): Promise<boolean> => {
  const { voters, j } = addition
  await outgrowLog(c, ['s1', j], () => proposeAndReplicate(c, 's1', ...voters.slice(1)))
  const index = snapshotIndexOf(c, 's1')
  const outcome = await add(c, addition)
  if (outcome === 'not replicated') {
    await assumeNotAwaitingSnapshot(c, addition)
    return true
  }
  assume(outcome === 'added', `the test needs s1 to make ${j} a voter, but it did not`)
  assume(hasSentSnapshot(c.network, ['s1', j], index), TRAILING_ENTRIES.sent)
  return false
}

const cluster = { servers: 4, voters: FIRST.voters.length } as const

export const additionBugs: readonly GalleryBug[] = [
  {
    name: 'NewServerNeverCatchesUp',
    catalogNumber: 67,
    section: 'D 4.2',
    seenIn: 'ClickHouse/NuRaft#123',
    symptom: 'a leader accepts a new server, but that server never gets the leader’s entries',
    advice:
      'If your leader replicates to a new server on a separate timer, the adapter must fire that timer with each heartbeat.',
    ...anyChange,
    ...cluster,
    run: (c) => endsAs(c, 'not replicated'),
  },
  {
    name: 'CaughtUpServerNeverAdded',
    catalogNumber: 67,
    section: 'D 4.2',
    seenIn: 'textbook',
    symptom: 'a new server has every entry, but the leader never makes it a voter',
    advice:
      'If your leader checks a new server’s progress on a separate timer, the adapter must fire that timer with each heartbeat.',
    ...anyChange,
    ...cluster,
    run: (c) => endsAs(c, 'not added'),
  },
  {
    name: 'NewServerNeverGetsSnapshot',
    catalogNumber: 67,
    section: 'D 4.2',
    seenIn: 'etcd-io/etcd#13741',
    symptom: 'a server that joins after the leader has compacted its log never catches up',
    advice:
      'If a server ignores a snapshot that does not list it, the leader must take a new snapshot after the membership change.',
    optionSets: anyChange.optionSets.map((way) => ['Compaction', ...way]),
    ...cluster,
    maskedBy: ['NewServerNeverCatchesUp'],
    run: async (c) => {
      await bootstrap(c)
      return (await stallsAfterCompaction(c, FIRST)) || stallsAfterCompaction(c, SECOND)
    },
  },
]
