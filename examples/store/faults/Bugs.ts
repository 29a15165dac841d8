/** The name of an injectable storage bug: records are appended to the journal but not synced. */
export const NO_SYNC = 'EntriesNeverSynced'

/** Bugs that can be injected to test the oracles. All except NO_SYNC are from scripts/mutants. */
export const BUGS = [
  NO_SYNC,
  'AcknowledgedBeforeWritten',
  'VoteNotOnDisk',
  'SequenceNumberUnchecked',
  'StateMachineNotInSnapshot',
]
