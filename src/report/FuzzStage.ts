/** Formats the lines that end the report of `fuzz --stage`. */
import { type FuzzStage, stagesAfter } from '../fuzz/Stages.ts'
import { labeled } from './Reach.ts'

const SUBJECTS: Readonly<Record<FuzzStage, string>> = {
  elections: 'terms, votes and heartbeats',
  replication: 'commands, commits and the comparison of logs in a vote',
  crashes: 'restarts and the order of writes and sends',
  compaction: 'taking and installing snapshots',
  membership: 'adding and removing servers',
}

export const showIncompleteStage = (
  stage: FuzzStage,
  missing: readonly string[],
): readonly string[] => [
  `The ${stage} stage is not complete. See docs/learn/write-your-own-raft.md.`,
  ...labeled('missing', ...missing),
]

export const showCompleteStage = (stage: FuzzStage): readonly string[] => {
  const later = stagesAfter(stage)
  const [next] = later
  return [
    `The ${stage} stage is complete. Not tested:`,
    ...later.flatMap((each) => labeled(each, SUBJECTS[each])),
    ...labeled('real time', 'the lengths of timeouts and their randomization'),
    next === undefined
      ? 'Next: run fuzz without --stage, for a longer search with all of your options.'
      : `Next: --stage ${next}`,
  ]
}
