/** The host's own: entries are written, and never synced. */
export const NO_SYNC = 'EntriesNeverSynced'

/** What is put in to see that the judges find it. All but the first are mutants of `test/mutants`. */
export const BUGS = [
  NO_SYNC,
  'AcknowledgedBeforeWritten',
  'VoteNotOnDisk',
  'ExecutesWhateverComes',
  'MachineNotInTheSnapshot',
]
