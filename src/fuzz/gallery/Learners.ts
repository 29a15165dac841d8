/**
 * Gallery runs for learners that act or count as voters (dissertation §4.2.1).
 *
 * The tests of quorums use two voters and one learner. One voter and the learner are then enough for a faulty
 * server, whether it takes the size of its quorum from the voters or from all members.
 */
import type { GalleryBug } from './GalleryBug.ts'
import {
  abortRun,
  appliesLate,
  assume,
  commitIndexOf,
  deliver,
  type GalleryCluster,
  intercept,
  isLeader,
  lastIndexOf,
  mustDeliver,
  offerInput,
  stateField,
} from './GalleryCluster.ts'
import { addLearner, anyChange, appendLearner, assumeNotPromoted } from './MembershipSteps.ts'
import {
  ackOfEntry,
  bootstrap,
  campaign,
  deliverVoteRequest,
  fireElectionTimer,
  isGrant,
  propose,
  replicate,
  sendHeartbeat,
  timeOut,
} from './Steps.ts'

const startWithLearner = async (c: GalleryCluster): Promise<void> => {
  const index = (await bootstrap(c)) + 1
  await addLearner(c, 's3')
  assumeNotPromoted(c, 's3', index)
}

/** The number of heartbeats that a leader gets to contact a new server. Many more could make it fail its quorum check. */
const CONTACT_HEARTBEATS = 3

/**
 * Gives s4 the entry that adds it, but does not let s4 apply that entry. It also stays uncommitted, unless the
 * leader sends a new server nothing before the commit.
 */
const sendUnappliedEntry = async (c: GalleryCluster): Promise<void> => {
  for (let k = 0; k < CONTACT_HEARTBEATS && !appliesLate(c); k++) {
    await sendHeartbeat(c, 's1', 's4')
    if (c.network.inFlight().some(({ message }) => message.dest === 's4'))
      return void (await ackOfEntry(c, 's1', 's4', lastIndexOf(c, 's1')))
  }
  c.slow.add('s4')
  await replicate(c, 's1', 's2', 's3', 's4')
  c.slow.delete('s4')
}

/** Lets s2 ask learner s3 for its vote or pre-vote, and delivers the response if s3 grants it. */
const askLearner = async (c: GalleryCluster): Promise<'not asked' | 'denied' | 'granted'> => {
  const action = stateField(c, 's2', 'role') === 'PreCandidate' ? 'RequestPreVote' : 'RequestVote'
  if (!c.does.includes(action)) await offerInput(c, { server: 's2', action, args: { j: 's3' } })
  const type = action === 'RequestPreVote' ? 'PreVoteRequest' : 'RequestVoteRequest'
  const request = intercept(
    c,
    ({ message }) => message.type === type && message.source === 's2' && message.dest === 's3',
  ).at(-1)
  if (request === undefined) return 'not asked'
  const grant = (await deliverVoteRequest(c, request)).find(isGrant)
  if (grant === undefined) return 'denied'
  await deliver(c, grant)
  return 'granted'
}

/** Fires the election timer of learner s4, unless the adapter shows that it has none. Returns true if s4 campaigns. */
const learnerCampaigns = async (c: GalleryCluster): Promise<boolean> => {
  if (c.latest.get('s4')?.timers?.includes('election') === false) return false
  await fireElectionTimer(c, 's4')
  return stateField(c, 's4', 'role') !== 'Follower'
}

export const learnerBugs: readonly GalleryBug[] = [
  {
    name: 'LearnerCountsTowardCommit',
    catalogNumber: 41,
    section: 'D 4.2',
    seenIn: 'textbook',
    symptom: 'a leader commits an entry that only it and a learner have',
    ...anyChange,
    voters: 2,
    run: async (c) => {
      await startWithLearner(c)
      const earlier = await ackOfEntry(c, 's1', 's2', await propose(c, 's1'))
      const index = await propose(c, 's1')
      assume(
        commitIndexOf(c, 's1') < index,
        'the test needs s1 to wait for an acknowledgment, but s1 committed an entry alone',
      )
      await mustDeliver(c, await ackOfEntry(c, 's1', 's3', index))
      // Some leaders count the replicas only when a voter responds, or only on a heartbeat.
      if (commitIndexOf(c, 's1') < index) await mustDeliver(c, earlier)
      if (commitIndexOf(c, 's1') < index) await sendHeartbeat(c, 's1', 's3')
      return commitIndexOf(c, 's1') >= index
    },
  },
  {
    name: 'LearnerCountsTowardElection',
    catalogNumber: 65,
    section: 'D 4.2',
    seenIn: 'textbook',
    symptom: 'a server wins an election or a pre-vote with the vote of a learner',
    advice:
      'If the adapter sends vote requests only when asked, it must refuse to send one that your Raft would not.',
    ...anyChange,
    voters: 2,
    run: async (c) => {
      await startWithLearner(c)
      if (c.options.includes('PreVote') && (await timeOut(c, 's2'))) {
        await askLearner(c)
        if (stateField(c, 's2', 'role') === 'Candidate') return true
      }
      await campaign(c, 's2', 's1')
      if ((await askLearner(c)) === 'denied')
        abortRun(
          'the test needs the vote that s2 requested from a learner, but s3 did not grant it',
        )
      return isLeader(c, 's2')
    },
  },
  {
    name: 'LearnerCampaigns',
    catalogNumber: 65,
    section: 'D 4.2',
    seenIn: 'hashicorp/raft#483',
    symptom: 'a learner starts an election or a pre-vote when its election timer fires',
    advice:
      "If the adapter starts elections directly, it may have bypassed your Raft's check for a learner. Have it advance the server's clock instead.",
    ...anyChange,
    servers: 4,
    voters: 3,
    run: async (c) => {
      await bootstrap(c)
      await appendLearner(c, 's4')
      const index = lastIndexOf(c, 's1')
      // A voter may campaign until its removal is committed. A server that implements this as "until the
      // latest configuration is committed" also lets a learner campaign.
      await sendUnappliedEntry(c)
      assumeNotPromoted(c, 's4', index)
      if (await learnerCampaigns(c)) return true
      await replicate(c, 's1', 's2', 's3', 's4')
      assumeNotPromoted(c, 's4', index)
      return learnerCampaigns(c)
    },
  },
]
