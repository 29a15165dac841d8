/** Gallery runs for servers that are leaving the voters, or have not yet learned that they have joined them. */
import type { GalleryBug } from './GalleryBug.ts'
import {
  appliesLate,
  assume,
  commitIndexOf,
  deliver,
  type GalleryCluster,
  isLeader,
  lastIndexOf,
  matchIndexOf,
  messageField,
  mustDeliver,
  perform,
  stateField,
  termOf,
} from './GalleryCluster.ts'
import {
  addLearner,
  anyChange,
  applyChange,
  assumeApplied,
  enterConfiguration,
  removeLeader,
  startChange,
  winsWithVoteOf,
} from './MembershipSteps.ts'
import {
  ackOfEntry,
  appends,
  command,
  voteRequest,
  catchUp,
  elect,
  expireLeaderContact,
  isGrant,
  isSuccess,
  propose,
  replicate,
  bootstrap,
  campaign,
  deliverVoteRequest,
  timeOut,
} from './Steps.ts'

/** Returns true if s3 does not grant s2 its vote or pre-vote, although it no longer hears from a leader. */
const withholdsVote = async (c: GalleryCluster): Promise<boolean> => {
  const request = await voteRequest(c, 's2', 's3')
  const hasLostContact = await expireLeaderContact(c, 's3')
  if ((await deliver(c, request)).some(isGrant)) return false
  assume(hasLostContact, 'the test needs s3 to forget its leader, but s3 does not show that it has')
  assume(
    stateField(c, 's3', 'role') !== 'Candidate',
    'the test needs s3 to forget its leader, but s3 does so only by campaigning',
  )
  return true
}

export const nonVoterBugs: readonly GalleryBug[] = [
  {
    name: 'DemotedLeaderCommitsAlone',
    catalogNumber: 38,
    section: '6',
    seenIn: 'RedisLabs/raft#5, RedisLabs/raft#13',
    symptom:
      'a leader that is no longer a voter commits an entry that the only voter does not have',
    ...anyChange,
    servers: 2,
    run: async (c) => {
      await bootstrap(c)
      await removeLeader(c)
      if (appliesLate(c)) {
        // The removal takes effect only with this acknowledgment, so the entries at risk are later ones.
        const response = await ackOfEntry(c, 's1', 's2', lastIndexOf(c, 's1'))
        await appends(c, command(c, 's1'))
        await mustDeliver(c, response)
        if (isLeader(c, 's1')) await appends(c, command(c, 's1'))
      }
      return commitIndexOf(c, 's1') > lastIndexOf(c, 's2')
    },
  },
  {
    name: 'LeaderStepsDownBeforeRemovalCommits',
    catalogNumber: 38,
    section: '6',
    seenIn: 'textbook',
    symptom: 'a leader steps down before its own removal is committed',
    ...anyChange,
    run: async (c) => {
      await bootstrap(c)
      await removeLeader(c)
      return !isLeader(c, 's1') && commitIndexOf(c, 's1') < lastIndexOf(c, 's1')
    },
  },
  {
    name: 'UncommittedRemovalStopsResponses',
    catalogNumber: 37,
    section: '6',
    seenIn: 'microsoft/CCF#5973',
    symptom: 'a server whose removal was never committed accepts no entries from the next leader',
    ...anyChange,
    run: async (c) => {
      await bootstrap(c)
      await removeLeader(c)
      await elect(c, 's2', 's3')
      await propose(c, 's2')
      return (
        !(await catchUp(c, 's2', 's1')) &&
        !c.network
          .history()
          .some(
            (envelope) => isSuccess(envelope) && messageField(envelope, 'term') === termOf(c, 's2'),
          )
      )
    },
  },
  {
    name: 'UncommittedRemovalStopsCampaigns',
    catalogNumber: 38,
    section: 'D 4.2',
    seenIn: 'microsoft/CCF#5973',
    symptom:
      'the only server that can win does not start an election, although its removal is uncommitted',
    ...anyChange,
    servers: 2,
    run: async (c) => {
      await bootstrap(c)
      await removeLeader(c)
      assume(
        commitIndexOf(c, 's1') < lastIndexOf(c, 's1'),
        'the test needs the removal of s1 to stay uncommitted, but s1 committed it without s2',
      )
      await perform(c, 's1', 'Restart')
      return !(await timeOut(c, 's1'))
    },
  },
  {
    name: 'RemovedServerCountsItsOwnVote',
    catalogNumber: 38,
    section: 'D 4.2',
    seenIn: 'textbook',
    symptom: 'a candidate that is not a voter counts its own vote',
    ...anyChange,
    maskedBy: ['UncommittedConfigurationIgnored'],
    run: async (c) => {
      await bootstrap(c)
      await removeLeader(c)
      const index = lastIndexOf(c, 's1')
      if (appliesLate(c)) await applyChange(c)
      await perform(c, 's1', 'Restart')
      assume(
        lastIndexOf(c, 's1') === index,
        'the test needs s1 to keep the entry for its removal, but s1 lost it in a restart',
      )
      if (!appliesLate(c)) return winsWithVoteOf(c, 's1', 's2')
      // Until s1 has applied its removal, its vote counts. Afterward, it has no reason to campaign.
      assumeApplied(c, 's1', index)
      return (await timeOut(c, 's1')) && winsWithVoteOf(c, 's1', 's2')
    },
  },
  {
    name: 'NonVoterIgnoresVoteRequests',
    catalogNumber: 37,
    section: 'D 4.2',
    seenIn: 'etcd, tikv/raft-rs#57',
    symptom: 'a new voter that has not yet received the membership change does not vote',
    ...anyChange,
    voters: 2,
    maskedBy: ['UncommittedRemovalStopsResponses'],
    run: async (c) => {
      await enterConfiguration(c, 'AddServer', 's3')
      await campaign(c, 's2', 's1')
      const request = await voteRequest(c, 's2', 's3')
      return !(await deliverVoteRequest(c, request)).some(isGrant)
    },
  },
  {
    name: 'LearnerIgnoresVoteRequests',
    catalogNumber: 37,
    section: 'D 4.2',
    seenIn: 'etcd, tikv/raft-rs#57',
    symptom: 'a learner that has not yet received its promotion does not vote',
    ...anyChange,
    voters: 2,
    maskedBy: ['NonVoterIgnoresVoteRequests'],
    run: async (c) => {
      await bootstrap(c)
      await addLearner(c, 's3')
      await startChange(c, 'AddServer', 's3')
      await replicate(c, 's1', 's2')
      if (c.options.includes('PreVote') && (await timeOut(c, 's2')) && (await withholdsVote(c)))
        return true
      await campaign(c, 's2', 's1')
      return withholdsVote(c)
    },
  },
  {
    name: 'ResponseFromBeforeRemovalCounts',
    harmfulOnlyIf: 'a removed server can rejoin under its old id with an empty disk',
    catalogNumber: 59,
    section: '6',
    seenIn: 'tikv/raft-rs#571',
    symptom:
      'after a server is removed and added again, an old acknowledgment raises its matchIndex',
    ...anyChange,
    run: async (c) => {
      await bootstrap(c)
      const old = await ackOfEntry(c, 's1', 's3', await propose(c, 's1'))
      for (const action of ['RemoveServer', 'AddServer'] as const) {
        await startChange(c, action, 's3')
        await replicate(c, 's1', 's2')
      }
      assume(
        matchIndexOf(c, 's1', 's3') === 0,
        'the test needs matchIndex to be reset when a server rejoins, but s1 keeps the matchIndex of a removed server',
      )
      await deliver(c, old)
      return matchIndexOf(c, 's1', 's3') > 0
    },
  },
]
