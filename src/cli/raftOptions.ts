/** Command-line options whose values are lists of Raft options or deviations. */
import type { OptionName } from '../raft/Constants.ts'
import { findPolicyError } from '../check/Verdict.ts'
import { InvalidArgumentError, Option } from 'commander'
import { findOptionConflict } from '../raft/OptionConflicts.ts'
import { OPTIONS } from '../trace/RaftTrace.ts'

/**
 * Parses a comma-separated list of Raft options and returns them in the order of `OPTIONS`. Throws
 * `InvalidArgumentError` if a name is unknown or the combination is invalid.
 */
export const raftOptions = (text: string): readonly OptionName[] => {
  const names = text.split(',').filter((name) => name !== '')
  const unknown = names.find((name) => !OPTIONS.some((option) => option === name))
  if (unknown !== undefined)
    throw new InvalidArgumentError(
      `Unknown Raft option ${unknown}. Expected one of ${OPTIONS.join(', ')}.`,
    )
  const conflict = findOptionConflict(names)
  if (conflict !== undefined) throw new InvalidArgumentError(`${conflict}.`)
  return OPTIONS.filter((name) => names.includes(name))
}

/** Returns an option that takes comma-separated names and can be repeated. */
const namesOption = (
  list: 'accept' | 'waive' | 'require',
  description: string,
  isAlsoValid?: (name: string) => boolean,
): Option =>
  new Option(`--${list} <names>`, description)
    .argParser((text: string, before: readonly string[]) => {
      const names = text.split(',')
      const error = findPolicyError({
        [list]: names.filter((name) => isAlsoValid?.(name) !== true),
      })
      if (error !== undefined) throw new InvalidArgumentError(`--${error}.`)
      return [...before, ...names]
    })
    .default([], 'none')

/** Returns the `--accept` option. `isAlsoValid` allows names other than those of deviations. */
export const acceptOption = (isAlsoValid?: (name: string) => boolean): Option =>
  namesOption(
    'accept',
    'comma-separated deviations that do not fail a run, named as in the report',
    isAlsoValid,
  )

export const waiveOption = (): Option =>
  namesOption(
    'waive',
    'comma-separated safety rules whose violation is a known bug and does not fail a run; only precautions can be waived, not properties',
  )

export const requireOption = (checkedBy: 'Every' | 'Some' = 'Every'): Option =>
  namesOption(
    'require',
    `comma-separated safety rules and situations that some run must exercise. ${checkedBy} run that exercises such a rule must check it fully, or the result is inconclusive`,
  )
