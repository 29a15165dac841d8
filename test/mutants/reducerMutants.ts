/** Mutants of `step` and the code around the rules. Every rule still matches the specification. */
import type { SourceMutant } from './SourceMutant.ts'

const vectors: SourceMutant['test'] = ['scripts/start/Reducer', 'live servers follow the vectors*']

const traces: SourceMutant['test'] = ['scripts/start/Traces.slow', 'the generated traces*']

export const reducerMutants: readonly SourceMutant[] = [
  {
    name: 'StepSwapsClientIdAndSequenceNumber',
    file: 'raft/step',
    passage: 'c: event.clientId,',
    replacement: 'c: event.sequenceNum,',
    test: vectors,
  },
  {
    name: 'StepNeverLeavesJointConfiguration',
    file: 'raft/step',
    passage: "{ action: 'AppendNewConfiguration', i },",
    replacement: '',
    test: vectors,
  },
  {
    name: 'StepSendsBeforePersisting',
    file: 'raft/step',
    passage: 'effects: mutableEffects,',
    replacement: 'effects: mutableEffects.reverse(),',
    test: vectors,
  },
  {
    name: 'StepIgnoresLeaseTimeout',
    file: 'raft/step',
    passage: "LeaseTimeout: ['LeaseLapsed']",
    replacement: 'LeaseTimeout: []',
    test: vectors,
  },
  {
    name: 'BatchTakesOnlyFirstEvent',
    file: 'raft/step',
    passage: 'event.events.map(',
    replacement: 'event.events.slice(0, 1).map(',
    test: vectors,
  },
  {
    name: 'CandidateAsksOnlyOldVoters',
    file: 'raft/Policy',
    passage: 'votersOf(configurationOf(constants, s))',
    replacement: 'configurationOf(constants, s).voters',
    test: vectors,
  },
  {
    name: 'LeaderTracksOnlyInitialVoters',
    file: 'raft/ServerConfiguration',
    passage: 'constants.options.JointConsensus || constants.options.SingleServerChanges',
    replacement: 'constants.options.ConfigurationAppliedLate',
    test: vectors,
  },
  {
    name: 'MessagesOfNewMembersIgnored',
    file: 'raft/Validation',
    passage: 'options.JointConsensus || options.SingleServerChanges',
    replacement: 'options.JointConsensus',
    test: vectors,
  },
  {
    name: 'RequestWithLargeResponseNotRecorded',
    file: 'raft/StateMachine',
    passage: ': { clientId, sequenceNum, lastIndex }',
    replacement: ': { ...known, lastIndex }',
    test: vectors,
  },
  {
    name: 'SnapshotSendsOnlyFirstChunkOfState',
    file: 'raft/StateMachine',
    passage: 'machine.snapshot(state).map(',
    replacement: 'machine.snapshot(state).slice(0, 1).map(',
    test: vectors,
  },
  {
    name: 'SnapshotReusesChunksOfEarlierState',
    file: 'raft/TypedMachine',
    passage: 'mutableLast?.state !== state',
    replacement: 'mutableLast === undefined',
    test: vectors,
  },
  {
    name: 'CheckpointDropsSessions',
    file: 'raft/Replay',
    passage: '&& { snapshot })',
    replacement:
      '&& { snapshot: { ...snapshot, machine: { ...snapshot.machine, sessions: [] } } })',
    test: vectors,
  },
  {
    name: 'CodecAcceptsNegativeIndex',
    file: 'raft/Codecs',
    passage: 'Number.isSafeInteger(n) && n >= 0',
    replacement: 'Number.isSafeInteger(n)',
    test: vectors,
  },
  {
    name: 'CompactionLosesLaterConfiguration',
    file: 'raft/Log',
    passage: 'appendAll(startAfter(index, termAt(log, index)), slice(log, index + 1, log.length))',
    replacement: `slice(log, index + 1, log.length).reduce(
      (before, entry) => ({ ...append(before, entry), upToConfiguration: configurationPart(before) }),
      startAfter(index, termAt(log, index)))`,
    test: traces,
  },
]
