/** What a vector says to its reader: its section, what happens in it, and whether the paper insists. */
import type { ActionName } from '../../src/raft/Actions.ts'
import { sameLog, sharedIndex } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { ofPeer } from '../../src/raft/Server.ts'
import { isSend } from '../../src/trace/RaftTrace.ts'
import type { Goal } from './Goals.ts'
import { agrees, stateShown } from './Shown.ts'
import type { Situation, Stepped, VectorOption } from './Step.ts'

/** Of several options the first one here decides. D is the dissertation. */
const ofOptions: readonly (readonly [VectorOption, string])[] = [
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

export const sectionOf = ({ setting, input }: Situation, goal?: Goal): string => {
  const [, section] = ofOptions.find(([option]) => setting.options.includes(option)) ?? []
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

const sending = (m: Message): string => {
  if ('voteGranted' in m)
    return `${m.voteGranted ? 'grants' : 'denies'} the ${m.type === 'PreVoteResponse' ? 'pre-vote' : 'vote'}`
  if ('success' in m) return m.success ? 'answers with success' : 'rejects the request'
  return `sends ${m.dest} its ${m.type}`
}

/** "The follower s2 moves to term 1 and grants the vote". */
export const happening = (
  { setting, before, input }: Situation,
  { server, sent, served, actions }: Stepped,
): string => {
  const who = `The ${before.role._tag.toLowerCase()} ${before.id}`
  if (actions.length === 0) return `${who} refuses ${input.action}`
  const [was, is] = [stateShown(setting, before), stateShown(setting, server)]
  const changed = Object.keys(is).filter((name) => !agrees(is[name], was[name]))
  const grows =
    !changed.includes('snapshot') && input.action !== 'Restart' && !sameLog(before.log, server.log)
  const deeds = [
    input.action === 'Restart' && 'restarts',
    changed.includes('currentTerm') && `moves to term ${server.currentTerm}`,
    changed.includes('role') && `becomes ${server.role._tag.toLowerCase()}`,
    changed.includes('snapshot') &&
      `has a snapshot up to entry ${server.snapshot.lastIncludedIndex}`,
    grows &&
      (sharedIndex(before.log, server.log) < before.log.length
        ? 'replaces the end of its log'
        : 'appends to its log'),
    server.commitIndex > before.commitIndex && `commits entry ${server.commitIndex}`,
    served.length > 0 && 'serves reads',
    ...sent.map(sending),
  ].filter((deed) => deed !== false)
  const list = new Intl.ListFormat('en-GB')
  if (deeds.length > 0) return `${who} ${list.format(deeds)}`
  return `${who} changes ${changed.length === 0 ? 'nothing' : `only ${list.format(changed)}`}`
}

type Freedom = readonly [what: string, applies: (situation: Situation, step: Stepped) => boolean]

const isRejection = (m: Message): boolean => 'success' in m && !m.success

/** Where the specification has chosen one of several ways that paper and dissertation allow. */
const freedoms: readonly Freedom[] = [
  [
    'how many entries a request carries',
    ({ input, before: { role, log } }) =>
      input.action === 'AppendEntries' &&
      role._tag === 'Leader' &&
      input.j in role.nextIndex &&
      ofPeer(role.nextIndex, input.j) + input.n !== log.length + 1,
  ],
  [
    'whom a candidate asks besides the other voters',
    ({ input, before }, { actions }) =>
      isSend(input.action) &&
      input.action.endsWith('Vote') &&
      before.role._tag.endsWith('Candidate') &&
      actions.length === 0,
  ],
  [
    'how far nextIndex goes back after a rejection',
    ({ input }, { server }) =>
      'm' in input &&
      isRejection(input.m) &&
      server.role._tag === 'Leader' &&
      input.m.term === server.currentTerm,
  ],
  [
    'whether nextIndex begins before or behind the no-op',
    ({ setting }, { actions }) =>
      setting.constants.options.LeaderNoOp && actions.includes('BecomeLeader'),
  ],
  [
    'what a rejection says of the conflict',
    ({ setting }, { sent }) => setting.constants.options.ConflictHint && sent.some(isRejection),
  ],
  [
    'whether commitIndex and the state machine are durable',
    ({ input, before }) =>
      input.action === 'Restart' && before.commitIndex > before.snapshot.lastIncludedIndex,
  ],
  [
    'how a snapshot is cut into chunks, and how these are answered',
    ({ input }, { sent }) =>
      input.action.includes('InstallSnapshot') &&
      [...sent, ...('m' in input ? [input.m] : [])].some((m) => 'done' in m && !m.done),
  ],
  [
    'how learners are kept, and when they have caught up',
    ({ setting, input }) =>
      /Learner|StartRound/.test(input.action) ||
      (setting.constants.options.CatchUp && /AddServer|ChangeConf/.test(input.action)),
  ],
  [
    'which session expires',
    ({ before }, { server, applied }) =>
      applied.filter(({ entry }) => 'registration' in entry).length >
      Math.max(0, server.machine.sessions.length - before.machine.sessions.length),
  ],
  [
    'whether a request for a vote that is disregarded gets an answer',
    ({ input }, { sent }) => input.action === 'HandleRequestVoteRequest' && sent.length === 0,
  ],
  [
    'whether a follower answers at once for what is written, or waits for the rest',
    (_situation, { server, sent }) =>
      server.stored.length > 1 && sent.some((m) => 'success' in m && m.success),
  ],
]

/** What is left free in a step; undefined: it must be so. */
export const freeIn = (situation: Situation, step: Stepped): string | undefined =>
  freedoms.find(([, applies]) => applies(situation, step))?.[0]
