/**
 * Replays behaviors of Ongaro's raft.tla on the core, with no options enabled. After each step, it
 * compares the server's variables, its disk, the messages that it sent and the entries that it applied.
 */
import deepEqual from 'deep-eql'
import { toNullable } from 'fp-ts/lib/Option.js'
import { type Label, type Rules, runRule } from '../../src/raft/Actions.ts'
import { diskAfter, emptyDisk, recover } from '../../src/raft/Disk.ts'
import type { Event } from '../../src/raft/Event.ts'
import { toEntries } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { defaultPolicy } from '../../src/raft/Policy.ts'
import type { Step } from '../../src/raft/Rule.ts'
import type { Index, ServerId } from '../../src/raft/Scalars.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { constantsOf, type Disk, type Server } from '../../src/raft/Server.ts'
import { step as coreStep } from '../../src/raft/step.ts'
import {
  type CanonicalBehavior,
  type CanonicalState,
  type CanonicalStep,
  readCommitted,
} from './Behavior.ts'
import {
  type Differ,
  type DifferenceName,
  DIFFERENCES,
  expectedAfterMessage,
  expectedMessages,
} from './Differences.ts'

export interface ReplayResult {
  readonly behaviors: number
  /** The number of steps that matched. */
  readonly steps: number
  /** The number of requests and responses that raft.tla sent in those steps. */
  readonly messages: number
  /** The number of times that each documented difference occurred. */
  readonly differences: Readonly<Record<DifferenceName, number>>
  /** One line for each behavior that the core did not follow, describing the first mismatch. */
  readonly mismatches: readonly string[]
}

interface Replica {
  readonly server: Server
  readonly disk: Disk
  /** The highest commitIndex that the server has had in raft.tla since its last restart. */
  readonly highestCommit: Index
}

interface Cluster {
  readonly constants: Constants
  readonly rules: Rules
  readonly replicas: Map<ServerId, Replica>
  /** The core's version of each message of the behavior. Servers receive these, not raft.tla's. */
  readonly messages: Message[]
}

/** The message fields that only options use, with the values that they must have in basic Raft. */
const OPTION_FIELDS = {
  RequestVoteRequest: { leadershipTransfer: false },
  RequestVoteResponse: {},
  AppendEntriesRequest: { readRound: 0 },
  AppendEntriesResponse: { readRound: 0, conflictTerm: 0, conflictIndex: 0 },
}

/** Returns a server's initial state in raft.tla, where terms start at 1. */
const initialReplica = (constants: Constants, id: ServerId): Replica => {
  const disk = { ...emptyDisk(constants), currentTerm: 1 }
  return { server: recover(constants, id, disk), disk, highestCommit: 0 }
}

const variablesOf = ({
  role,
  currentTerm,
  votedFor,
  log,
  commitIndex,
}: Server): CanonicalState => ({
  role: role._tag,
  currentTerm,
  votedFor,
  log: toEntries(log),
  commitIndex,
  ...(role._tag === 'Candidate' ? { votesGranted: role.votesGranted } : {}),
  ...(role._tag === 'Leader' ? { nextIndex: role.nextIndex, matchIndex: role.matchIndex } : {}),
})

/**
 * Gives a server raft.tla's indexes, so that both start the next step in the same state. This
 * changes the server only after a documented difference.
 */
const withIndexes = (
  s: Server,
  { commitIndex, nextIndex = {}, matchIndex = {} }: CanonicalState,
): Server => ({
  ...s,
  commitIndex,
  role: s.role._tag === 'Leader' ? { ...s.role, nextIndex, matchIndex } : s.role,
})

const messageAt = ({ messages }: Cluster, number: number): Message => {
  const message = messages[number]
  if (message === undefined) throw new Error(`message ${number} has not been sent`)
  return message
}

/** Performs a step's action on the core. */
const perform = (cluster: Cluster, server: Server, step: CanonicalStep): Step => {
  const { constants, rules } = cluster
  const run = (label: Label): Step =>
    toNullable(runRule(constants, server, label, rules)) ?? { server, effects: [] }
  // The behavior decides when requests are sent, so those that the core's policy adds are dropped.
  const handle = (event: Event): Step => {
    const outcome = coreStep(constants, server, event, defaultPolicy, rules)
    const effects = outcome.effects.filter(
      (effect) => effect._tag !== 'Send' || !effect.message.type.endsWith('Request'),
    )
    return { server: outcome.server, effects }
  }
  const { i } = step
  switch (step.action) {
    case 'Restart':
      return run({ action: 'Restart', i })
    case 'RequestVote':
      return run({ action: 'RequestVote', i, j: step.j })
    case 'AppendEntries': {
      const [request] = step.sent
      const n = request?.type === 'AppendEntriesRequest' ? request.entries.length : 0
      return run({ action: 'AppendEntries', i, j: step.j, n })
    }
    case 'Timeout':
      return handle({ _tag: 'ElectionTimeout' })
    case 'ClientRequest':
      return handle({ _tag: 'ClientRequest', value: step.v })
    case 'Receive':
      return handle({ _tag: 'Receive', message: messageAt(cluster, step.message) })
  }
}

const assertEqual = (name: string, actual: unknown, expected: unknown): void => {
  if (!deepEqual(actual, expected))
    throw new Error(`${name}: got ${JSON.stringify(actual)}, expected ${JSON.stringify(expected)}`)
}

const VARIABLES = [
  'role',
  'currentTerm',
  'votedFor',
  'log',
  'commitIndex',
  'votesGranted',
  'nextIndex',
  'matchIndex',
] as const

/** Replays one step and updates the cluster. Throws at the first mismatch. */
const replayStep = (cluster: Cluster, step: CanonicalStep, differ: Differ): void => {
  const { i, state } = step
  const before = cluster.replicas.get(i) ?? initialReplica(cluster.constants, i)
  const { server, effects } = perform(cluster, before.server, step)

  const actual = variablesOf(server)
  const expected =
    step.action === 'Receive'
      ? expectedAfterMessage(
          variablesOf(before.server),
          state,
          messageAt(cluster, step.message),
          differ,
        )
      : state
  for (const name of VARIABLES) assertEqual(name, actual[name], expected[name])

  const disk = diskAfter(before.disk, effects)
  assertEqual('currentTerm on disk', disk.currentTerm, state.currentTerm)
  assertEqual('votedFor on disk', disk.votedFor, state.votedFor)
  assertEqual('log on disk', toEntries(disk.log), state.log)

  const sent = effects.filter((effect) => effect._tag === 'Send').map(({ message }) => message)
  const expectedSent = expectedMessages(step, differ).map((m) => ({
    ...m,
    ...OPTION_FIELDS[m.type],
  }))
  assertEqual('sent', sent, expectedSent)

  const applied = effects.filter((effect) => effect._tag === 'Apply')
  const committed = state.log.slice(before.highestCommit, state.commitIndex)
  assertEqual(
    'applied',
    applied.map(({ index, entry }) => ({ index, entry })),
    committed.map((entry, k) => ({ index: before.highestCommit + k + 1, entry })),
  )

  if (step.sent.length > 0) cluster.messages.push(...sent)
  cluster.replicas.set(i, {
    server: withIndexes(server, state),
    disk,
    highestCommit: step.action === 'Restart' ? 0 : before.highestCommit + committed.length,
  })
}

/**
 * Replays each behavior up to its first mismatch. An exception in the core counts as a mismatch.
 *
 * @param rules replacements for some of the core's rules, used in mutation testing
 */
export const replay = (behaviors: Iterable<CanonicalBehavior>, rules: Rules = {}): ReplayResult => {
  const counts = { behaviors: 0, steps: 0, messages: 0 }
  const differences = Object.fromEntries(DIFFERENCES.map((name) => [name, 0])) as Record<
    DifferenceName,
    number
  >
  const mismatches: string[] = []
  const differ: Differ = (name, value) => {
    differences[name]++
    return value
  }
  for (const { seed, servers, steps } of behaviors) {
    const cluster: Cluster = {
      constants: constantsOf(servers),
      rules,
      replicas: new Map(),
      messages: [],
    }
    counts.behaviors++
    for (const [k, step] of steps.entries()) {
      try {
        replayStep(cluster, step, differ)
      } catch (error) {
        const problem = error instanceof Error ? error.message : String(error)
        mismatches.push(`seed ${seed}, step ${k + 1}, ${step.action} on ${step.i}: ${problem}`)
        break
      }
      counts.steps++
      counts.messages += step.sent.length
    }
  }
  return { ...counts, differences, mismatches }
}

/** Replays the behaviors in `traces/canonical`. The working directory must be the repository root. */
export const replayCommitted = (): ReplayResult => replay(readCommitted())
