/** Command-line options whose values are lists of Raft options or deviations. */
import { InvalidArgumentError, Option } from 'commander'
import { findOptionConflict } from '../raft/OptionConflicts.ts'
import { OPTIONS, type OptionName } from '../trace/RaftTrace.ts'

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

export const itfOptionsOption = (): Option =>
  new Option(
    '--itf-options <names>',
    `comma-separated Raft options that were enabled when a .json trace was generated: ${OPTIONS.join(', ')}`,
  )
    .argParser(raftOptions)
    .default([], 'none')

export const acceptOption = (): Option =>
  new Option(
    '--accept <deviations>',
    'comma-separated deviations from the paper to allow, named as in the report',
  )
    .argParser((text: string, before: readonly string[]) => [...before, ...text.split(',')])
    .default([], 'none')
