/**
 * Configurations of the core that ignore the requested options, as a real Raft does. A test that was written
 * for one option then runs with all of the others.
 */
import type { OptionName } from '../../src/raft/Constants.ts'
import type { CoreAdapterOptions } from './coreAdapter.ts'

/** Together, these have every allowed pair of options. */
export const FIXED_CORES: readonly (CoreAdapterOptions & {
  readonly options: readonly OptionName[]
})[] = [
  {
    options: [
      'LeaderNoOp',
      'CheckQuorum',
      'LeadershipTransfer',
      'JointConsensus',
      'CatchUp',
      'Compaction',
      'ReadIndex',
      'LeaseRead',
      'ConfigurationAppliedLate',
    ],
    grain: 'rule',
    hasOneTimer: true,
  },
  {
    options: [
      'PreVote',
      'CheckQuorum',
      'SingleServerChanges',
      'Compaction',
      'ReadIndex',
      'LeaseRead',
      'AsynchronousStorage',
    ],
    grain: 'step',
    network: 'ordered',
    reportsReads: true,
  },
  {
    options: [
      'ConflictHint',
      'Pipelining',
      'PreVote',
      'CheckQuorum',
      'JointConsensus',
      'ProgressReset',
      'ClientSessions',
      'ReadIndex',
      'LeaseRead',
      'ConfigurationAppliedLate',
    ],
    grain: 'step',
    hasOneTimer: true,
    network: 'ordered',
    reportsReads: true,
  },
  {
    options: [
      'ConflictHint',
      'Pipelining',
      'CheckQuorum',
      'LeadershipTransfer',
      'JointConsensus',
      'CatchUp',
      'Compaction',
      'ClientSessions',
      'ReadIndex',
      'LeaseRead',
      'AsynchronousStorage',
    ],
    grain: 'step',
    hasOneTimer: true,
    network: 'ordered',
  },
  {
    options: [
      'ConflictHint',
      'Pipelining',
      'LeaderNoOp',
      'SingleServerChanges',
      'ClientSessions',
      'ConfigurationAppliedLate',
    ],
    grain: 'step',
  },
  {
    options: [
      'ConflictHint',
      'LeaderNoOp',
      'PreVote',
      'LeadershipTransfer',
      'JointConsensus',
      'CatchUp',
      'ProgressReset',
      'AsynchronousStorage',
    ],
    grain: 'step',
  },
  {
    options: [
      'LeadershipTransfer',
      'SingleServerChanges',
      'ProgressReset',
      'ClientSessions',
      'AsynchronousStorage',
    ],
    grain: 'rule',
  },
  {
    options: ['ConflictHint', 'Pipelining', 'PreVote', 'Compaction', 'ReadIndex'],
    grain: 'rule',
    hasOneTimer: true,
    network: 'ordered',
    reportsReads: true,
  },
  {
    options: [
      'ConflictHint',
      'Pipelining',
      'LeaderNoOp',
      'CheckQuorum',
      'SingleServerChanges',
      'CatchUp',
      'ProgressReset',
      'Compaction',
      'ClientSessions',
      'ConfigurationAppliedLate',
    ],
    grain: 'rule',
    hasOneTimer: true,
    network: 'ordered',
  },
]
