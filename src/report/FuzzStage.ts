/** Formats the lines that end the report of `fuzz --stage`. */
import { type FuzzStage, stagesAfter } from '../fuzz/Stages.ts'
import { labeled } from './Reach.ts'

export const showIncompleteStage = (
  stage: FuzzStage,
  missing: readonly string[],
): readonly string[] => [
  `The ${stage} stage is not complete. See docs/learn/write-your-own-raft.md.`,
  ...labeled('missing', ...missing),
]

export const showCompleteStage = (stage: FuzzStage, isLab = false): readonly string[] => {
  const next = stagesAfter(stage).find((each) => !isLab || each !== 'membership')
  return [
    `The ${stage} stage is complete. The lengths of timeouts and their randomization are not tested.`,
    next === undefined
      ? 'Next: run fuzz without --stage, for a longer search with all of your options.'
      : `Next: --stage ${next}`,
  ]
}
