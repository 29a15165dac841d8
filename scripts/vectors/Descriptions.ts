/** Generates a vector's descriptive fields: `section` and the first sentence of `why`. */
import type { ActionName } from '../../src/raft/Actions.ts'
import { sameLog, commonPrefixLength } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Server } from '../../src/raft/Server.ts'
import { isSend } from '../../src/trace/RaftTrace.ts'
import type { CoverageGoal } from './Goals.ts'
import { agrees, serializeState } from './Serialize.ts'
import type { VectorCase, VectorStep, VectorOption } from './Step.ts'

/**
 * The section that describes each option. A "D" prefix means the dissertation rather than the
 * paper. A vector with several options is filed under the first one in this list.
 */
const optionSections: readonly (readonly [VectorOption, string])[] = [
  ['AsynchronousStorage', 'D10.2'],
  ['ReadIndex', 'D6.4'],
  ['ClientSessions', 'D6.3'],
  ['Compaction', '7'],
  ['CatchUp', 'D4.2'],
  ['SingleServerChanges', 'D4.1'],
  ['JointConsensus', '6'],
  ['LeadershipTransfer', 'D3.10'],
  ['CheckQuorum', 'D6.2'],
  ['PreVote', 'D9.6'],
  ['LeaderNoOp', '8'],
]

/** Returns the section of the paper or dissertation under which a vector is filed. */
export const sectionOf = ({ setting, input }: VectorCase, goal?: CoverageGoal): string => {
  const [, section] = optionSections.find(([option]) => setting.options.includes(option)) ?? []
  if (section !== undefined) return section
  if (goal?.section?.startsWith('5.')) return goal.section
  if (goal?.name.includes('UpToDate')) return '5.4.1'
  const [action = input.action] = goal?.actions.length === 1 ? goal.actions : []
  const own: Partial<Record<ActionName, string>> = {
    UpdateTerm: '5.1',
    AdvanceCommitIndex: '5.4.2',
    Restart: '5.5',
  }
  return own[action] ?? (/Vote|Timeout|Leader/.test(action) ? '5.2' : '5.3')
}

const roleName = ({ role }: Server): string =>
  role._tag === 'PreCandidate' ? 'pre-candidate' : role._tag.toLowerCase()

/**
 * Turns a clause into a sentence that starts with "On <input>,". Omits that prefix for a restart or
 * a send, which the clause already describes.
 */
const withTrigger = (input: VectorCase['input'], clause: string): string => {
  if ('m' in input) return `On ${input.m.type} from ${input.m.source}, ${clause}`
  return input.action === 'Restart' || isSend(input.action)
    ? clause.charAt(0).toUpperCase() + clause.slice(1)
    : `On ${input.action}, ${clause}`
}

const describeSend = (m: Message): string => {
  if ('voteGranted' in m)
    return `${m.voteGranted ? 'grants' : 'denies'} the ${m.type === 'PreVoteResponse' ? 'pre-vote' : 'vote'}`
  if ('success' in m) return m.success ? 'replies with success' : 'rejects the request'
  return `sends ${m.type} to ${m.dest}`
}

/**
 * Returns a one-sentence summary of a step, without a final period. For example: "On
 * RequestVoteRequest from s1, follower s2 moves to term 1 and grants the vote".
 */
export const describeStep = (
  { setting, before, input }: VectorCase,
  { server, sent, served, actions }: VectorStep,
): string => {
  const subject = `${roleName(before)} ${before.id}`
  if (actions.length === 0)
    return `${input.action} is not enabled on ${subject}, so nothing changes`
  const [was, is] = [serializeState(setting, before), serializeState(setting, server)]
  const changed = Object.keys(is).filter((name) => !agrees(is[name], was[name]))
  const logChanged =
    !changed.includes('snapshot') && input.action !== 'Restart' && !sameLog(before.log, server.log)
  const effects = [
    input.action === 'Restart' && 'restarts',
    changed.includes('currentTerm') && `moves to term ${server.currentTerm}`,
    changed.includes('role') && `becomes ${roleName(server)}`,
    changed.includes('snapshot') &&
      `stores a snapshot through index ${server.snapshot.lastIncludedIndex}`,
    logChanged &&
      (commonPrefixLength(before.log, server.log) < before.log.length
        ? 'replaces the end of its log'
        : 'appends to its log'),
    server.commitIndex > before.commitIndex && `advances commitIndex to ${server.commitIndex}`,
    served.length > 0 && 'serves reads',
    ...sent.map(describeSend),
  ].filter((effect) => effect !== false)
  const list = new Intl.ListFormat('en-US')
  const fallback =
    changed.length === 0 ? 'leaves its state unchanged' : `updates only ${list.format(changed)}`
  return withTrigger(input, `${subject} ${effects.length > 0 ? list.format(effects) : fallback}`)
}
