/** Generates a vector's descriptive fields: `section`, the first sentence of `why`, and `free`. */
import type { ActionName } from '../../src/raft/Actions.ts'
import { sameLog, commonPrefixLength } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { ofPeer, type Server } from '../../src/raft/Server.ts'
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

type OpenChoice = readonly [
  description: string,
  applies: (testCase: VectorCase, step: VectorStep) => boolean,
]

const isRejection = (m: Message): boolean => 'success' in m && !m.success

/** The cases in which the paper and dissertation allow outcomes other than the specification's. */
const openChoices: readonly OpenChoice[] = [
  [
    'The leader may choose how many entries to send in each request.',
    ({ input, before: { role, log } }) =>
      input.action === 'AppendEntries' &&
      role._tag === 'Leader' &&
      input.j in role.nextIndex &&
      ofPeer(role.nextIndex, input.j) + input.n !== log.length + 1,
  ],
  [
    'A candidate may also send requests to servers other than its fellow voters.',
    ({ input, before }, { actions }) =>
      isSend(input.action) &&
      input.action.endsWith('Vote') &&
      before.role._tag.endsWith('Candidate') &&
      actions.length === 0,
  ],
  [
    'The leader may choose how far to lower nextIndex after a rejection.',
    ({ input }, { server }) =>
      'm' in input &&
      isRejection(input.m) &&
      server.role._tag === 'Leader' &&
      input.m.term === server.currentTerm,
  ],
  [
    'A new leader may initialize nextIndex before or after appending its no-op entry.',
    ({ setting }, { actions }) =>
      setting.constants.options.LeaderNoOp && actions.includes('BecomeLeader'),
  ],
  [
    'The contents of the conflict hint in a rejection are up to the implementation.',
    ({ setting }, { sent }) => setting.constants.options.ConflictHint && sent.some(isRejection),
  ],
  [
    'A server may or may not persist commitIndex and its state machine.',
    ({ input, before }) =>
      input.action === 'Restart' && before.commitIndex > before.snapshot.lastIncludedIndex,
  ],
  [
    'Splitting a snapshot into chunks and acknowledging them is up to the implementation.',
    ({ input }, { sent }) =>
      input.action.includes('InstallSnapshot') &&
      [...sent, ...('m' in input ? [input.m] : [])].some((m) => 'done' in m && !m.done),
  ],
  [
    'Tracking learners and deciding when they have caught up is up to the implementation.',
    ({ setting, input }) =>
      /Learner|StartRound/.test(input.action) ||
      (setting.constants.options.CatchUp && /AddServer|ChangeConf/.test(input.action)),
  ],
  [
    'The choice of which client session expires is up to the implementation.',
    ({ before }, { server, applied }) =>
      applied.filter(({ entry }) => 'registration' in entry).length >
      Math.max(0, server.machine.sessions.length - before.machine.sessions.length),
  ],
  [
    'A server may or may not reply to a RequestVote request that it disregards.',
    ({ input }, { sent }) => input.action === 'HandleRequestVoteRequest' && sent.length === 0,
  ],
  [
    'A follower may acknowledge its durable entries immediately, or wait for its pending writes.',
    (_situation, { server, sent }) =>
      server.stored.length > 1 && sent.some((m) => 'success' in m && m.success),
  ],
]

/**
 * Describes how a correct implementation may differ from the specification in this step. Returns
 * undefined if only one outcome is allowed, in which case the vector has the level `must`.
 */
export const openChoiceIn = (testCase: VectorCase, step: VectorStep): string | undefined =>
  openChoices.find(([, applies]) => applies(testCase, step))?.[0]
