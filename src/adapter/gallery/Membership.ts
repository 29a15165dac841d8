/** Known bugs of changes of the membership. */
import type { Index, ServerId } from '../../raft/Server.ts'
import type { Input } from '../../trace/Adapter.ts'
import type { ObservedConfiguration } from '../../trace/Observed.ts'
import type { Bug } from './Bug.ts'
import {
  act,
  arrival,
  type GalleryCluster,
  committed,
  configuration,
  deliver,
  field,
  give,
  giveUp,
  handle,
  last,
  leads,
  matched,
  shown,
  sure,
  tail,
  term,
  withhold,
} from './Cluster.ts'
import {
  acknowledging,
  appends,
  ballot,
  catchUp,
  commitsWith,
  elect,
  isGrant,
  isSuccess,
  propose,
  replicate,
  settled,
  spread,
  stand,
  timeOut,
  vote,
} from './Moves.ts'

const unless = 'ConfigurationAppliedLate'
const singly = { under: [['SingleServerChanges']], unless } as const
const jointly = { under: [['JointConsensus']], unless } as const
const eitherWay = { under: [...singly.under, ...jointly.under], unless } as const

type Change = 'AddServer' | 'RemoveServer'

/** Whether the leader takes the change of one of the first voters, in the way that the cluster has. */
const takes = async (
  c: GalleryCluster,
  server: ServerId,
  action: Change,
  j: ServerId,
): Promise<boolean> => {
  const others = c.voters.filter((s) => s !== j)
  const newVoters = action === 'AddServer' ? [...others, j] : others
  const input: Input = c.options.includes('JointConsensus')
    ? { server, action: 'ChangeConfiguration', args: { newVoters } }
    : { server, action, args: { j } }
  // Some put an empty entry in the place of a change that they refuse.
  return (await appends(c, input)) && tail(c, server).at(-1)?.value !== null
}

/** s1 begins a change. Gives the last index of its log. */
export const change = async (c: GalleryCluster, action: Change, j: ServerId): Promise<Index> => {
  sure(await takes(c, 's1', action, j), 's1 does not take the change')
  return last(c, 's1')
}

export const isJoint = ({ newVoters = [] }: ObservedConfiguration): boolean => newVoters.length > 0

export const votes = ({ voters }: ObservedConfiguration, s: ServerId): boolean =>
  (voters ?? giveUp('the adapter does not show the voters')).includes(s)

/** s1 has appended the configuration without itself, which nobody else has. */
const leaving = async (c: GalleryCluster): Promise<void> => {
  await settled(c)
  const index = await change(c, 'RemoveServer', 's1')
  if (c.options.includes('JointConsensus'))
    for (const peer of c.voters.slice(1)) await handle(c, await acknowledging(c, 's1', peer, index))
  withhold(c)
}

/** s1 has begun a change, and s2 has its entry, which is not committed. */
const begun = async (c: GalleryCluster, action: Change, j: ServerId): Promise<void> => {
  await settled(c)
  await acknowledging(c, 's1', 's2', await change(c, action, j))
}

/** Whether a server wins an election with the vote of one other. */
const winsBy = async (c: GalleryCluster, s: ServerId, voter: ServerId): Promise<boolean> => {
  await stand(c, s, voter, ...c.voters.filter((other) => other !== s && other !== voter))
  await handle(c, await vote(c, s, voter))
  return leads(c, s)
}

export const membershipBugs: readonly Bug[] = [
  {
    name: 'ChangeBeforeItsTermIsCommitted',
    section: 'D 4.1',
    seenIn: 'the mailing list raft-dev in 2015, hydro 3192',
    symptom: 'a leader changes the voters before it has committed an entry of its term',
    ...singly,
    servers: 4,
    voters: 3,
    shows: async (c) => {
      await settled(c)
      await elect(c, 's2', 's3')
      return (await takes(c, 's2', 'RemoveServer', 's1')) || takes(c, 's2', 'AddServer', 's4')
    },
  },
  {
    name: 'ServerRemovedDuringAChange',
    section: 'D 4.1',
    seenIn: 'PySyncObj 0.3.17',
    symptom: 'a leader takes a second change before the first is committed',
    ...singly,
    shows: async (c) => {
      await begun(c, 'RemoveServer', 's3')
      return takes(c, 's1', 'RemoveServer', 's2')
    },
  },
  {
    name: 'ChangeMadeAgainWhenApplied',
    section: 'D 4.1',
    seenIn: 'PySyncObj 0.3.17',
    symptom: 'applying a change undoes a later one that is in the log',
    ...singly,
    servers: 4,
    voters: 3,
    shows: async (c) => {
      await begun(c, 'AddServer', 's4')
      await replicate(c, 's1', 's2', 's4')
      await acknowledging(c, 's1', 's3', await change(c, 'RemoveServer', 's4'))
      return votes(shown(c, 's3', 'configuration'), 's4')
    },
  },
  {
    name: 'StandsBeforeApplying',
    section: 'D 4.1',
    seenIn: 'etcd 7280, etcd-io/raft 456',
    symptom: 'a server stands for election with a change that is committed and not applied',
    under: eitherWay.under.map((way) => [...way, 'ConfigurationAppliedLate']),
    shows: async (c) => {
      await begun(c, 'RemoveServer', 's3')
      const index = last(c, 's2')
      c.slow.add('s2')
      await replicate(c, 's1', 's2')
      sure(
        shown(c, 's2', 'lastApplied') < index && index <= committed(c, 's2'),
        's2 applies as soon as it commits',
      )
      return timeOut(c, 's2')
    },
  },
  {
    name: 'UncommittedConfigurationIgnored',
    section: '6',
    seenIn: 'NuRaft 67',
    symptom: 'a candidate wins by a majority of the configuration before its latest',
    ...eitherWay,
    servers: 4,
    voters: 3,
    shows: async (c) => {
      await begun(c, 'AddServer', 's4')
      return winsBy(c, 's2', 's3')
    },
  },
  {
    name: 'UnionElects',
    section: '6',
    seenIn: 'CCF 3948',
    symptom: 'a majority of the old and new voters together elects, without one of the new',
    ...jointly,
    hiddenBy: ['UncommittedConfigurationIgnored'],
    shows: async (c) => {
      await begun(c, 'RemoveServer', 's1')
      return winsBy(c, 's2', 's1')
    },
  },
  {
    name: 'UnionGrantsPreVotes',
    section: '6',
    seenIn: 'CCF 3948',
    symptom: 'pre-votes are counted among the old and new voters together',
    under: [['JointConsensus', 'PreVote']],
    unless,
    hiddenBy: ['UncommittedConfigurationIgnored'],
    shows: async (c) => {
      await begun(c, 'RemoveServer', 's1')
      await timeOut(c, 's2')
      await handle(c, await vote(c, 's2', 's1'))
      return shown(c, 's2', 'role') === 'Candidate'
    },
  },
  {
    name: 'UnionCommits',
    section: '6',
    seenIn: 'CCF 3948',
    symptom: 'a majority of the old and new voters together commits, without one of the new',
    ...jointly,
    hiddenBy: ['UncommittedConfigurationIgnored'],
    shows: async (c) => {
      await settled(c)
      await change(c, 'RemoveServer', 's2')
      return commitsWith(c, 's2')
    },
  },
  {
    name: 'NewConfigurationBeforeTheJointOneIsCommitted',
    section: '6',
    seenIn: 'camunda 60086, 61854',
    symptom: 'C-new follows before C-old,new is committed',
    ...jointly,
    shows: async (c) => {
      await begun(c, 'RemoveServer', 's3')
      return !isJoint(configuration(c, 's1'))
    },
  },
  {
    name: 'NewConfigurationTwice',
    section: '6',
    seenIn: 'etcd-io/raft bd3c759',
    symptom: 'C-new is appended twice',
    under: jointly.under,
    shows: async (c) => {
      const before = await settled(c)
      await change(c, 'RemoveServer', 's3')
      await replicate(c, 's1', 's2')
      return last(c, 's1') > before + 2
    },
  },
  {
    name: 'NewConfigurationOfItsOwnTermOnly',
    section: '6',
    seenIn: 'etcd 12136',
    symptom: 'the cluster stays in C-old,new when the leader changes',
    under: jointly.under,
    shows: async (c) => {
      await begun(c, 'RemoveServer', 's3')
      await elect(c, 's2', 's1')
      const index = await spread(c, 's2', 's1')
      sure(committed(c, 's2') >= index, 's2 does not commit with s1')
      return isJoint(configuration(c, 's2'))
    },
  },
  {
    name: 'DemotedLeaderCommitsAlone',
    section: '6',
    seenIn: 'RedisLabs/raft 5, 13',
    symptom: 'a leader without a vote commits what the only voter does not have',
    ...eitherWay,
    servers: 2,
    shows: async (c) => {
      await leaving(c)
      return committed(c, 's1') > last(c, 's2')
    },
  },
  {
    name: 'LeavesBeforeItIsCommitted',
    section: '6',
    seenIn: 'textbook',
    symptom: 'a leader steps down before the configuration without it is committed',
    ...eitherWay,
    shows: async (c) => {
      await leaving(c)
      return !leads(c, 's1') && committed(c, 's1') < last(c, 's1')
    },
  },
  {
    name: 'RemovedServerLeaves',
    section: '6',
    seenIn: 'CCF 5973',
    symptom: 'a server whose removal was never committed takes no entries from the next leader',
    ...eitherWay,
    shows: async (c) => {
      await leaving(c)
      await elect(c, 's2', 's3')
      await propose(c, 's2')
      return (
        !(await catchUp(c, 's2', 's1')) &&
        !c.network.everSent().some((one) => isSuccess(one) && field(one, 'term') === term(c, 's2'))
      )
    },
  },
  {
    name: 'RemovedServerStandsNoMore',
    section: 'D 4.2',
    seenIn: 'CCF 5973',
    symptom:
      'the only server that can be elected does not stand, for a removal that is not committed',
    ...eitherWay,
    servers: 2,
    shows: async (c) => {
      await leaving(c)
      sure(committed(c, 's1') < last(c, 's1'), 's1 commits its removal alone')
      await act(c, 's1', 'Restart')
      return !(await timeOut(c, 's1'))
    },
  },
  {
    name: 'RemovedServerCountsItsOwnVote',
    section: 'D 4.2',
    seenIn: 'MicroRaft 0.7',
    symptom: 'a candidate that is no voter counts its own vote',
    ...eitherWay,
    hiddenBy: ['UncommittedConfigurationIgnored'],
    shows: async (c) => {
      await leaving(c)
      const index = last(c, 's1')
      await act(c, 's1', 'Restart')
      sure(last(c, 's1') === index, 's1 restarts without its removal')
      return winsBy(c, 's1', 's2')
    },
  },
  {
    name: 'LearnerDoesNotVote',
    section: 'D 4.2',
    seenIn: 'etcd, raft-rs 57',
    symptom: 'a new voter that has not heard of the change gives no vote',
    ...eitherWay,
    voters: 2,
    hiddenBy: ['RemovedServerLeaves'],
    shows: async (c) => {
      await begun(c, 'AddServer', 's3')
      await stand(c, 's2', 's1')
      const taken = await give(c, arrival(c, await ballot(c, 's2', 's3')))
      sure(!('lost' in taken), 'the request is lost')
      return !('sent' in taken && taken.sent.some(isGrant))
    },
  },
  {
    name: 'AnswerFromBeforeTheRemovalCounts',
    section: '6',
    seenIn: 'raft-rs 571',
    symptom:
      'a server is removed and added anew, and an acknowledgement from before raises its matchIndex',
    under: eitherWay.under,
    shows: async (c) => {
      await settled(c)
      const old = await acknowledging(c, 's1', 's3', await propose(c, 's1'))
      for (const action of ['RemoveServer', 'AddServer'] as const) {
        await change(c, action, 's3')
        await replicate(c, 's1', 's2')
      }
      sure(
        matched(c, 's1', 's3') === 0,
        's1 keeps the matchIndex of a removed server, which must not come back empty',
      )
      await deliver(c, old)
      return matched(c, 's1', 's3') > 0
    },
  },
]
