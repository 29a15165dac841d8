/** Formats the inputs that a replay of `fuzz` could not give. */
import type { ReplayGap } from '../fuzz/Campaign.ts'
import { describeReplayGap } from '../fuzz/FuzzVerdict.ts'
import { plural } from './Format.ts'

const MAX_LISTED_SKIPS = 10

/** Lists the inputs of one trace that were skipped or altered. */
export const showGap = (
  { later = [], ...first }: ReplayGap,
  verbose: boolean,
): readonly string[] => {
  const listed = verbose ? later : later.slice(0, MAX_LISTED_SKIPS - 1)
  const unlisted = later.length - listed.length
  return [
    ...[first, ...listed].map((each) => describeReplayGap({ file: first.file, ...each })),
    ...(unlisted > 0 ? [`${first.file}: --verbose lists ${plural(unlisted, 'more input')}`] : []),
  ]
}
