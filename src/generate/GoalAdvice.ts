/** Finds likely reasons that a goal is unreachable: an option that is off, or an unknown string. */
import { actions } from '../raft/Actions.ts'
import type { OptionName } from '../raft/Constants.ts'
import { serverIds } from '../sim/Config.ts'
import { ACTIONS } from '../trace/RaftTrace.ts'
import { messageTypes, roleVariables } from '../trace/Variables.ts'
import { COMMANDS } from './Model.ts'

/** The variables and operators that keep their initial values unless one of the options is on. */
const STATE_OPTIONS: Readonly<Record<string, readonly OptionName[]>> = {
  snapshot: ['Compaction'],
  snapshotOffset: ['Compaction'],
  incoming: ['Compaction'],
  LastIncluded: ['Compaction'],
  InstallsSnapshot: ['Compaction'],
  IsJoint: ['JointConsensus'],
  IsConfigurationEntry: ['JointConsensus', 'SingleServerChanges'],
  roundEnd: ['CatchUp'],
  transferTarget: ['LeadershipTransfer'],
  readRound: ['ReadIndex'],
  readIndex: ['ReadIndex'],
  readAcks: ['ReadIndex'],
  leaseWindow: ['LeaseRead'],
  HoldsLease: ['LeaseRead'],
  stored: ['AsynchronousStorage'],
  Sessions: ['ClientSessions'],
  IsSessionRequest: ['ClientSessions'],
}

const REQUIRED_OPTIONS = [
  ...Object.entries(STATE_OPTIONS),
  ...ACTIONS.map((name) => [name, actions[name].requires ?? []] as const),
]

/** Returns one sentence for each name in the formula that the options disable. */
export const optionAdvice = (
  formula: string,
  options: readonly OptionName[],
): readonly string[] => {
  const words = new Set(formula.match(/\w+/g))
  const isOn = (option: OptionName): boolean => options.includes(option)
  const missing = REQUIRED_OPTIONS.filter(
    ([name, required]) => words.has(name) && required.length > 0 && !required.some(isOn),
  ).map(
    ([name, required]) =>
      `The goal uses ${name}, which needs ${required.join(' or ')}; add it to --options.`,
  )
  const replaced = ACTIONS.flatMap((name) => {
    const { unless } = actions[name]
    return words.has(name) && unless !== undefined && isOn(unless)
      ? [`The goal uses ${name}, which cannot occur with ${unless}; remove it from --options.`]
      : []
  })
  return [...missing, ...replaced]
}

const KNOWN_STRINGS = [...Object.keys(roleVariables), ...messageTypes]

/** Returns one sentence for each role or message type that the formula spells in the wrong case. */
export const spellingAdvice = (formula: string): readonly string[] =>
  [...formula.matchAll(/"(\w+)"/g)].flatMap(([, text = '']) => {
    const meant = KNOWN_STRINGS.find((known) => known.toLowerCase() === text.toLowerCase())
    return meant === undefined || meant === text
      ? []
      : [`The goal has the string "${text}"; did you mean "${meant}"?`]
  })

const SERVER_STRING = /"(s\d+)"/gi
const COMMAND_ARGUMENT = /\b(?:Client|Session)Request\([^()]*"([^"]*)"\s*\)/g

/** Returns one sentence for each server or requested command in the formula that the model lacks. */
export const constantAdvice = (formula: string, servers: number): readonly string[] => {
  const unknown = (kind: string, pattern: RegExp, known: readonly string[]): readonly string[] =>
    [...new Set(Array.from(formula.matchAll(pattern), ([, text = '']) => text))]
      .filter((text) => !known.includes(text))
      .map(
        (text) => `The goal has the ${kind} "${text}", but the model has only ${known.join(', ')}.`,
      )
  return [
    ...unknown('server', SERVER_STRING, serverIds(servers)),
    ...unknown('command', COMMAND_ARGUMENT, COMMANDS),
  ]
}
