/** Recognizes the steps in which a correct implementation may differ from the specification. */
import type { Message } from '../../src/raft/Message.ts'
import { ofPeer } from '../../src/raft/Server.ts'
import { isSend } from '../../src/trace/RaftTrace.ts'
import type { VectorCase, VectorStep } from './Step.ts'

type OpenChoice = readonly [
  description: string,
  applies: (testCase: VectorCase, step: VectorStep) => boolean,
]

const isRejection = (m: Message): boolean => 'success' in m && !m.success

const isWholeSnapshot = (m: Message): boolean =>
  m.type === 'InstallSnapshotRequest' && m.offset === 0 && m.done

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
      !('m' in input && isWholeSnapshot(input.m)) &&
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
    (_testCase, { server, sent }) =>
      server.stored.length > 1 && sent.some((m) => 'success' in m && m.success),
  ],
]

/**
 * Describes how a correct implementation may differ from the specification in this step. Returns
 * undefined if only one outcome is allowed, in which case the vector has the level `must`.
 */
export const openChoiceIn = (testCase: VectorCase, step: VectorStep): string | undefined =>
  openChoices.find(([, applies]) => applies(testCase, step))?.[0]
