/** Names on a command line: options of the specification, and kinds of difference from the paper. */
import { InvalidArgumentError, Option } from 'commander'
import { contradictionIn } from '../raft/Combination.ts'
import { OPTIONS, type OptionName } from '../trace/RaftTrace.ts'

/** For `argParser`: the names in `text`, in the order of the specification. */
export const raftOptions = (text: string): readonly OptionName[] => {
  const names = text.split(',').filter((name) => name !== '')
  const unknown = names.find((name) => !OPTIONS.some((one) => one === name))
  if (unknown !== undefined)
    throw new InvalidArgumentError(`${unknown} is none; known are ${OPTIONS.join(', ')}.`)
  const wrong = contradictionIn(names)
  if (wrong !== undefined) throw new InvalidArgumentError(`${wrong}.`)
  return OPTIONS.filter((name) => names.includes(name))
}

export const itfOptionsOption = (): Option =>
  new Option(
    '--itf-options <names>',
    `options that a run of the specification in a .json file ran under: ${OPTIONS.join(',')}`,
  )
    .argParser(raftOptions)
    .default([], 'none')

export const acceptOption = (): Option =>
  new Option(
    '--accept <kinds>',
    'differences from the paper that are no failure, by the names under which they are reported',
  )
    .argParser((text: string, before: readonly string[]) => [...before, ...text.split(',')])
    .default([], 'none')
