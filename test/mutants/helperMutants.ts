/**
 * Mutants of the parts of the core that are not actions of the specification: timers, input
 * validation, the disk, and the log's data structure. Each names the unit test that must fail.
 */
import type { SourceMutant } from './SourceMutant.ts'

export const helperMutants: readonly SourceMutant[] = [
  {
    name: 'LeaseTimerNotReset',
    file: 'raft/ReadIndex',
    passage: "opens ? [{ _tag: 'ResetLeaseTimer' }] : []",
    replacement: '[]',
    test: [
      'raft/LeaseRead',
      'starting a read round opens the lease window and resets the lease timer',
    ],
  },
  {
    name: 'VoteKeepsElectionTimer',
    file: 'raft/LeaderElection',
    passage: 'resetElectionTimer,\n        response,',
    replacement: 'response,',
    test: [
      'raft/LeaderElection',
      'bug 1: granting a vote resets the election timer, and denying one does not',
    ],
  },
  {
    name: 'QuorumContactByOneResponse',
    file: 'raft/CheckQuorum',
    passage: 'isQuorum(configuration, [leader.id, ...heard])',
    replacement: 'heard.length > 0 || isQuorum(configuration, [leader.id])',
    test: ['raft/CheckQuorum', 'quorumContact requires both majorities of a joint configuration'],
  },
  {
    name: 'ClearedVoteNotWritten',
    file: 'raft/Disk',
    passage: 'change.votedFor === undefined ? disk.votedFor : change.votedFor',
    replacement: 'change.votedFor ?? disk.votedFor',
    test: ['raft/Disk', 'applyChange writes only the fields in the change'],
  },
  {
    name: 'ConfigurationLookupStopsEarly',
    file: 'raft/Log',
    passage: 'isConfigurationEntry(entry) ? null : configurationPart(log)',
    replacement: 'isConfigurationEntry(entry) ? null : log',
    test: [
      'raft/Log',
      'bug 34: the latest configuration is correct after truncating and appending entries*',
    ],
  },
  {
    name: 'TruncateJumpsTooFar',
    file: 'raft/Log',
    passage: 'node.jump.length >= keep ?',
    replacement: 'node.jump.length >= keep - 1 ?',
    test: ['raft/Log', 'truncate keeps a prefix of the log*'],
  },
  {
    name: 'CommonPrefixAlwaysJumps',
    file: 'raft/Log',
    passage: 'lastTerm(left.jump) !== lastTerm(right.jump)',
    replacement: 'true',
    test: [
      'raft/Log',
      'commonPrefixLength returns the length of the prefix that a later leader did not overwrite*',
    ],
  },
  {
    name: 'NewVotersNotNormalized',
    file: 'raft/JointConsensus',
    passage: 'serverSet(argument.newVoters)',
    replacement: 'argument.newVoters',
    test: ['raft/JointConsensus', 'a membership change starts by appending a joint configuration'],
  },
  {
    name: 'MisaddressedMessageHandled',
    file: 'raft/Validation',
    passage: 'dest === i && source !== i',
    replacement: 'source !== i',
    test: [
      'raft/step',
      'an event that does not apply to the server changes nothing and takes no action',
    ],
  },
  {
    name: 'BatchSortedByClient',
    file: 'raft/step',
    passage: 'event.events.map((each) => batchableAction(i, each))',
    replacement: `(event.events.every(({ _tag }) => _tag === 'SessionRequest')
      ? event.events.toSorted((a, b) => a.clientId - b.clientId)
      : event.events).map((each) => batchableAction(i, each))`,
    test: ['host/Pending', 'each session in a batch gets the response to its own command'],
  },
]
