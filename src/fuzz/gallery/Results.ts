/**
 * Gallery runs for the results that waiting clients get (§8, dissertation §6.2). A server that says nothing is always
 * correct, so each run looks only for a wrong result, and needs some result to show that the adapter reports them.
 */
import type { Index, ServerId } from '../../raft/Scalars.ts'
import { commandOf, type CommandResults } from '../../trace/Requests.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  abortRun,
  assume,
  commitIndexOf,
  deliver,
  type GalleryCluster,
  hasLogOf,
  intercept,
  isLeader,
  lastIndexOf,
  mustDeliver,
  tryInput,
} from './GalleryCluster.ts'
import { offerHeartbeats } from './Heartbeats.ts'
import { settles } from './Settling.ts'
import { hasSentSnapshot, outgrowLog, TRAILING_ENTRIES } from './SnapshotSteps.ts'
import {
  bootstrap,
  elect,
  exchange,
  propose,
  proposeAndReplicate,
  replicate,
  requestWithEntry,
} from './Steps.ts'

/** A command whose client waits for its result. */
interface WaitingCommand {
  readonly value: string
  readonly index: Index
}

/** Returns the submitted commands with a result of this kind. Under other names, a wrong result would go unnoticed. */
export const reported = (c: GalleryCluster, kind: keyof CommandResults): readonly string[] =>
  c.steps
    .flatMap(({ results }) => results?.[kind]?.map(commandOf) ?? [])
    .filter((command) => c.inputs.some(({ args }) => args?.v === command))

const hasSucceeded = (c: GalleryCluster, commands: readonly WaitingCommand[]): boolean =>
  commands.some(({ value }) => reported(c, 'succeeded').includes(value))

const hasFailed = (c: GalleryCluster, { value }: WaitingCommand): boolean =>
  reported(c, 'failed').includes(value)

/** The reason for which a test does not run on an adapter that has never told a client anything. */
export const NO_RESULTS =
  'the test needs the results of commands, but the adapter does not report them in "results"'

/** Aborts the run unless the adapter has reported a result. Silence must not pass a test. */
const assumeResults = (c: GalleryCluster): void =>
  assume(reported(c, 'succeeded').length + reported(c, 'failed').length > 0, NO_RESULTS)

/** Elects s1 and commits a command. Aborts the run unless that command succeeds. */
export const bootstrapWithSuccess = async (c: GalleryCluster): Promise<void> => {
  await bootstrap(c)
  assume(reported(c, 'succeeded').length > 0, NO_RESULTS)
}

const submit = async (c: GalleryCluster, leader: ServerId): Promise<WaitingCommand> => {
  const index = await propose(c, leader)
  const request = c.inputs.findLast(({ action }) => action === 'ClientRequest')
  return { value: request?.args?.v ?? abortRun('the test needs a command'), index }
}

/** Has a leader append a command and send it to `peer`, whose acknowledgment stays in flight. */
const submitTo = async (c: GalleryCluster, leader: ServerId, peer: ServerId) => {
  const command = await submit(c, leader)
  await mustDeliver(c, await requestWithEntry(c, leader, peer, command.index))
  assume(
    hasLogOf(c, peer, leader),
    `the test needs ${peer} to append an entry from ${leader}, but it did not`,
  )
  return command
}

/** Has a leader commit a new command, and with it all earlier entries, and lets `peers` apply them. */
export const commitAll = async (c: GalleryCluster, leader: ServerId, ...peers: ServerId[]) => {
  const index = await propose(c, leader)
  const isCommitted = () => [leader, ...peers].every((s) => commitIndexOf(c, s) >= index)
  assume(
    await settles(c, [leader, ...peers], isCommitted),
    `the test needs ${peers.join(' and ')} to commit the entries of ${leader}, but replication did not finish`,
  )
  // A server may wait for another step before it applies an entry or reports its result.
  await replicate(c, leader, ...peers)
}

/** The leader that loses its office, its successor, and the server that votes for the successor. */
type Roles = readonly [deposed: ServerId, successor: ServerId, voter: ServerId]

/** Elects the successor. The old leader learns of that from a rejection, which leaves its log as it is. */
const deposeByResponse = async (c: GalleryCluster, [deposed, successor, voter]: Roles) => {
  await elect(c, successor, voter)
  if (isLeader(c, deposed)) await offerHeartbeats(c, deposed, [voter])
  await exchange(c, [deposed, voter])
}

/** The ways in which a leader can lose its office. Each can have its own code for the clients that are waiting. */
const FAILOVERS: readonly ((c: GalleryCluster, roles: Roles) => Promise<void>)[] = [
  // The old leader first hears of the new term in an AppendEntries request.
  async (c, [, successor, voter]) => {
    await elect(c, successor, voter)
    intercept(c, ({ message }) => message.type === 'RequestVoteRequest')
  },
  deposeByResponse,
  async (c, [deposed, successor, voter]) => {
    await elect(c, successor, voter)
    const [request] = intercept(
      c,
      ({ message }) => message.type === 'RequestVoteRequest' && message.dest === deposed,
    )
    if (request !== undefined) await deliver(c, request)
  },
  async (c, [server, successor, voter]) => {
    if (c.options.includes('CheckQuorum'))
      await tryInput(c, { server, action: 'QuorumContactLapsed' })
    await elect(c, successor, voter)
  },
]

/** Returns true if `hasSymptom` does for any of the failovers. Each must leave its successor as the leader of all. */
export const inAnyFailover = async (
  c: GalleryCluster,
  hasSymptom: (roles: Roles, failOver: () => Promise<void>) => Promise<boolean>,
): Promise<boolean> => {
  let roles: Roles = ['s1', 's2', 's3']
  for (const failOver of FAILOVERS) {
    const current = roles
    if (await hasSymptom(current, () => failOver(c, current))) return true
    assumeResults(c)
    roles = [roles[1], roles[2], roles[0]]
  }
  return false
}

const UNKNOWN_OUTCOME =
  'If the error leaves the outcome open, as a timeout does, the adapter must not list the command under "failed".'

export const resultBugs: readonly GalleryBug[] = [
  {
    name: 'SuccessBeforeCommit',
    catalogNumber: 68,
    section: '5.3',
    seenIn: 'redpanda-data/redpanda#3003',
    symptom: 'a server reports success for a command that no other server has',
    advice:
      'If your Raft only confirms that it has accepted a command, the adapter must not list that command under "succeeded".',
    run: async (c) => {
      await bootstrapWithSuccess(c)
      await submitTo(c, 's1', 's2')
      // The commit of an earlier command must not release this one's client.
      const later = await submit(c, 's1')
      intercept(c, ({ message }) => message.source === 's1')
      for (const response of intercept(c)) await deliver(c, response)
      await offerHeartbeats(c, 's1', ['s2'])
      if (hasSucceeded(c, [later])) return true
      await replicate(c, 's1', 's2', 's3')
      return inAnyFailover(c, async ([deposed, successor, voter], failOver) => {
        const { value, index } = await submit(c, deposed)
        await failOver()
        await commitAll(c, successor, voter, deposed)
        return c.steps.some(
          ({ results, state: { commitIndex = index } }) =>
            commitIndex < index && results?.succeeded?.includes(value),
        )
      })
    },
  },
  {
    name: 'SuccessWithoutMajority',
    catalogNumber: 68,
    section: '5.3',
    seenIn: 'textbook',
    symptom: 'a leader reports success for a command that only half of the voters have',
    servers: 4,
    maskedBy: ['SuccessBeforeCommit'],
    run: async (c) => {
      await bootstrapWithSuccess(c)
      const command = await submit(c, 's1')
      await replicate(c, 's1', 's2')
      assume(
        commitIndexOf(c, 's1') < command.index,
        'the test needs an uncommitted entry, but s1 committed one that only half of the voters have',
      )
      return hasSucceeded(c, [command])
    },
  },
  {
    name: 'SuccessForReplacedEntry',
    catalogNumber: 68,
    section: '5.3',
    seenIn: 'textbook',
    symptom: 'a server reports success for a command after another entry is committed at its index',
    maskedBy: ['SuccessBeforeCommit'],
    run: async (c) => {
      await bootstrapWithSuccess(c)
      const lost: WaitingCommand[] = []
      while (lost.length < 4) lost.push(await submit(c, 's1'))
      await elect(c, 's2', 's3')
      await commitAll(c, 's2', 's3')
      await replicate(c, 's2', 's1')
      if (hasSucceeded(c, lost)) return true
      // A server may answer clients only while it leads, so s1 also puts a command of its own at a lost one's index.
      await elect(c, 's1', 's3')
      await commitAll(c, 's1', 's2', 's3')
      return hasSucceeded(c, lost)
    },
  },
  {
    name: 'FailureOnSteppingDown',
    catalogNumber: 69,
    section: 'D 6.2',
    seenIn: 'RedisLabs/redisraft#23',
    symptom: 'a deposed leader reports a definite failure for a command that its successor commits',
    advice: UNKNOWN_OUTCOME,
    run: async (c) => {
      await bootstrap(c)
      return inAnyFailover(c, async ([deposed, successor, voter], failOver) => {
        const command = await submitTo(c, deposed, successor)
        await failOver()
        await commitAll(c, successor, voter, deposed)
        return hasFailed(c, command)
      })
    },
  },
  {
    name: 'FailureOnTruncation',
    catalogNumber: 69,
    section: '5.4.2',
    seenIn: 'textbook',
    symptom:
      'a server reports a definite failure when it deletes an entry, but a later leader commits another copy',
    advice: UNKNOWN_OUTCOME,
    servers: 5,
    maskedBy: ['FailureOnSteppingDown'],
    run: async (c) => {
      await bootstrap(c)
      const command = await submitTo(c, 's1', 's2')
      await elect(c, 's5', 's3', 's4')
      await propose(c, 's5')
      assume(
        await settles(c, ['s5', 's1'], () => hasLogOf(c, 's1', 's5')),
        'the test needs s1 to catch up with s5, but replication did not finish',
      )
      await elect(c, 's2', 's3', 's4')
      await commitAll(c, 's2', 's3', 's1')
      assumeResults(c)
      return hasFailed(c, command)
    },
  },
  {
    name: 'SnapshotDecidesWaitingCommand',
    catalogNumber: 69,
    section: '7',
    seenIn: 'textbook',
    symptom:
      'after a snapshot covers their indexes, a server reports failure for a committed command, or success for a lost one',
    advice: UNKNOWN_OUTCOME,
    optionSets: [['Compaction']],
    maskedBy: ['SuccessBeforeCommit', 'SuccessForReplacedEntry', 'FailureOnSteppingDown'],
    run: async (c) => {
      await bootstrap(c)
      const kept = await submitTo(c, 's1', 's2')
      const lost = await submit(c, 's1')
      // The leader's own snapshot covers neither command, so it must leave both clients waiting.
      if (!c.does.includes('TakeSnapshot'))
        await tryInput(c, { server: 's1', action: 'TakeSnapshot' })
      await elect(c, 's2', 's3')
      await outgrowLog(c, ['s2', 's1'], () => proposeAndReplicate(c, 's2', 's3'))
      const index = lastIndexOf(c, 's2')
      assume(
        await settles(c, ['s2', 's1'], () => commitIndexOf(c, 's1') >= index),
        'the test needs s1 to catch up with s2, but replication did not finish',
      )
      // A client that is still waiting could get the result of a later entry.
      await commitAll(c, 's2', 's3', 's1')
      assumeResults(c)
      assume(hasSentSnapshot(c.network, ['s2', 's1']), TRAILING_ENTRIES.sent)
      return hasFailed(c, kept) || hasSucceeded(c, [lost])
    },
  },
]
