/**
 * `npm run demo -- roles`: shows how each role handles each RPC. Runs the core on every combination
 * of role and message, and describes the results with the scenario narrator.
 */
import process from 'node:process'
import { stable } from '../src/raft/Configuration.ts'
import { fromEntries } from '../src/raft/Log.ts'
import type { Message } from '../src/raft/Message.ts'
import type { Constants } from '../src/raft/Constants.ts'
import { constantsOf, follower, forEachPeer, noSnapshot, type Server } from '../src/raft/Server.ts'
import { dataOf, initialMachine } from '../src/raft/StateMachine.ts'
import { step } from '../src/raft/step.ts'
import { narrate } from '../docs/site/scenario/narrate.ts'
import { sentIn } from '../src/trace/Observe.ts'

const servers = ['s1', 's2', 's3', 's4', 's5']
const constants = constantsOf(servers, {
  options: ['PreVote', 'LeadershipTransfer', 'Compaction'],
})
/** Constants with CheckQuorum, under which recent leader contact also affects RequestVote. */
const withCheckQuorum = constantsOf(servers, {
  options: ['PreVote', 'LeadershipTransfer', 'CheckQuorum'],
})

const base: Server = {
  id: 's1',
  currentTerm: 3,
  votedFor: null,
  log: fromEntries([
    { term: 1, value: 'x' },
    { term: 2, value: 'y' },
  ]),
  stored: [],
  snapshot: noSnapshot(constants),
  role: follower,
  commitIndex: 1,
  lastApplied: 1,
  incoming: null,
  machine: initialMachine(constants),
}

const roles: Readonly<Record<string, Server>> = {
  follower: base,
  'pre-candidate': { ...base, role: { _tag: 'PreCandidate', votesGranted: ['s1', 's3'] } },
  candidate: {
    ...base,
    votedFor: 's1',
    role: { _tag: 'Candidate', votesGranted: ['s1', 's3'], leadershipTransfer: false },
  },
  leader: {
    ...base,
    votedFor: 's1',
    role: {
      _tag: 'Leader',
      nextIndex: forEachPeer(constants, 's1', 3),
      matchIndex: forEachPeer(constants, 's1', 0),
      snapshotOffset: forEachPeer(constants, 's1', 0),
      roundEnd: forEachPeer(constants, 's1', 0),
      transferTarget: null,
      readRound: 0,
      readIndex: 0,
      readAcks: [],
      leaseWindow: 'Closed',
    },
  },
}

/**
 * Servers that believe there is a current leader: a follower in contact with it, and the leader.
 */
const contact: Readonly<Record<string, Server>> = {
  follower: { ...base, role: { _tag: 'Follower', heardFromLeader: true } },
  ...(roles['leader'] === undefined ? {} : { leader: roles['leader'] }),
}

const from = { source: 's2', dest: 's1' } as const
const requestVote = {
  ...from,
  type: 'RequestVoteRequest',
  lastLogIndex: 2,
  lastLogTerm: 2,
  leadershipTransfer: false,
} as const
const vote = { ...from, type: 'RequestVoteResponse', voteGranted: true } as const
const preVote = { ...from, type: 'PreVoteRequest', lastLogIndex: 2, lastLogTerm: 2 } as const
const preVoteGranted = { ...from, type: 'PreVoteResponse', voteGranted: true } as const
const timeoutNow = { ...from, type: 'TimeoutNowRequest' } as const
const appendEntries = {
  ...from,
  type: 'AppendEntriesRequest',
  prevLogIndex: 2,
  prevLogTerm: 2,
  entries: [{ term: 3, value: 'z' }],
  leaderCommit: 2,
  readRound: 0,
} as const
const appended = {
  ...from,
  type: 'AppendEntriesResponse',
  success: true,
  matchIndex: 2,
  conflictTerm: 0,
  conflictIndex: 0,
  readRound: 0,
} as const

const data = dataOf(constants, base.machine)
const installSnapshot = {
  ...from,
  type: 'InstallSnapshotRequest',
  lastIncludedIndex: 5,
  lastIncludedTerm: 3,
  configuration: stable(servers),
  offset: 0,
  data: data.slice(0, 1),
  done: false,
} as const
const installed = {
  ...from,
  type: 'InstallSnapshotResponse',
  lastIncludedIndex: 2,
  offset: 0,
  done: true,
} as const

type Case = readonly [title: string, message: Message]

const cases: readonly Case[] = [
  ['RequestVote request from an earlier term', { ...requestVote, term: 2 }],
  [
    'RequestVote request in the current term, from a candidate with an up-to-date log',
    { ...requestVote, term: 3 },
  ],
  [
    'RequestVote request in the current term, from a candidate with an out-of-date log',
    { ...requestVote, term: 3, lastLogTerm: 1 },
  ],
  ['RequestVote request with a higher term and an up-to-date log', { ...requestVote, term: 4 }],
  [
    'RequestVote request with a higher term and an out-of-date log',
    { ...requestVote, term: 4, lastLogTerm: 1 },
  ],
  ['Vote granted in an earlier term', { ...vote, term: 2 }],
  ['Vote granted in the current term, completing a majority', { ...vote, term: 3 }],
  ['Vote denied in the current term', { ...vote, term: 3, voteGranted: false }],
  ['Vote denied with a higher term', { ...vote, term: 4, voteGranted: false }],
  ['AppendEntries request from an earlier term', { ...appendEntries, term: 2 }],
  [
    'AppendEntries request in the current term that passes the consistency check',
    { ...appendEntries, term: 3 },
  ],
  [
    'AppendEntries request in the current term that fails the consistency check',
    { ...appendEntries, term: 3, prevLogIndex: 7, prevLogTerm: 3 },
  ],
  ['AppendEntries request with a higher term', { ...appendEntries, term: 4 }],
  ['Successful AppendEntries response from an earlier term', { ...appended, term: 2 }],
  ['Successful AppendEntries response in the current term', { ...appended, term: 3 }],
  [
    'AppendEntries rejection in the current term',
    { ...appended, term: 3, success: false, matchIndex: 0 },
  ],
  [
    'AppendEntries rejection with a higher term',
    { ...appended, term: 4, success: false, matchIndex: 0 },
  ],
  ['InstallSnapshot request from an earlier term', { ...installSnapshot, term: 2 }],
  [
    'InstallSnapshot request in the current term, carrying the first of two chunks',
    { ...installSnapshot, term: 3 },
  ],
  [
    'InstallSnapshot request in the current term, carrying the entire snapshot',
    { ...installSnapshot, term: 3, data, done: true },
  ],
  [
    'InstallSnapshot request with a higher term, carrying the entire snapshot',
    { ...installSnapshot, term: 4, data, done: true },
  ],
  [
    'InstallSnapshot response in the current term, confirming installation',
    { ...installed, term: 3 },
  ],
  ['PreVote request for an earlier term', { ...preVote, term: 2 }],
  ['PreVote request for the next term, with an up-to-date log', { ...preVote, term: 4 }],
  [
    'PreVote request for the next term, with an out-of-date log',
    { ...preVote, term: 4, lastLogTerm: 1 },
  ],
  [
    'Stale pre-vote, granted for the current term instead of the next term',
    { ...preVoteGranted, term: 3 },
  ],
  ['Pre-vote granted for the next term, completing a majority', { ...preVoteGranted, term: 4 }],
  [
    'Pre-vote denied by a server in the current term',
    { ...preVoteGranted, term: 3, voteGranted: false },
  ],
  [
    'Pre-vote denied by a server with a higher term',
    { ...preVoteGranted, term: 5, voteGranted: false },
  ],
  ['TimeoutNow request from an earlier term', { ...timeoutNow, term: 2 }],
  ['TimeoutNow request in the current term', { ...timeoutNow, term: 3 }],
]

/** Requests whose outcome depends on whether the recipient believes there is a current leader. */
const casesInContact: readonly Case[] = [
  ['PreVote request for the next term, with an up-to-date log', { ...preVote, term: 4 }],
  ['RequestVote request with a higher term and an up-to-date log', { ...requestVote, term: 4 }],
  [
    'RequestVote request with a higher term, from the target of a leadership transfer',
    { ...requestVote, term: 4, leadershipTransfer: true },
  ],
]

const reaction = (constants: Constants, server: Server, message: Message): string => {
  const { server: after, effects, labels } = step(constants, server, { _tag: 'Receive', message })
  if (labels.length === 0)
    return 'cannot happen, because each term has at most one leader (Election Safety)'
  const descriptions = narrate('', message, {
    constants,
    before: server,
    after,
    effects,
    labels,
    sent: sentIn(effects),
  })
  const timer = effects.some(({ _tag }) => _tag === 'ResetElectionTimer')
  return [
    ...descriptions.slice(1).map((line) => line.trim()),
    ...(timer ? ['resets its election timer'] : []),
  ].join('; ')
}

const printCases = (
  constants: Constants,
  servers: Readonly<Record<string, Server>>,
  all: readonly Case[],
): void => {
  for (const [title, message] of all) {
    process.stdout.write(`\n${title}\n`)
    const descriptions = Object.entries(servers).map(
      ([role, server]) => [role, reaction(constants, server, message)] as const,
    )
    for (const description of new Set(descriptions.map(([, description]) => description))) {
      const matchingRoles = descriptions
        .filter((one) => one[1] === description)
        .map(([role]) => role)
      const isAny = matchingRoles.length === descriptions.length && matchingRoles.length > 2
      process.stdout.write(
        `  ${isAny ? 'any role' : matchingRoles.join(', ')}\n    ${description}\n`,
      )
    }
  }
}

/** Prints the response of every role to every message, and returns exit code 0. */
export const main = (): number => {
  process.stdout.write(
    's1 is in term 3, its last entry has index 2 and term 2, and it has no recent leader contact.\n' +
      'PreVote, LeadershipTransfer and Compaction are enabled. s2 sends each message to s1.\n',
  )
  printCases(constants, roles, cases)
  process.stdout.write(
    '\nWith CheckQuorum, when s1 is the leader or has recently heard from the leader:\n',
  )
  printCases(withCheckQuorum, contact, casesInContact)
  return 0
}
