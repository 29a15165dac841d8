import { fc } from '@fast-check/ava'
import test from 'ava'
import { isNone, isSome, type Option } from 'fp-ts/lib/Option.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { bind, instancesOf } from '../../src/mapping/Correspondence.ts'
import { type ActionName, type Label, type Rules, runRule } from '../../src/raft/Actions.ts'
import { contentOf } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Step } from '../../src/raft/Rule.ts'
import { type Constants, constantsOf, type Disk, type Server } from '../../src/raft/Server.ts'
import { afterCrash, diskAfter, diskOf, afterWrite } from '../../src/raft/Disk.ts'
import { serverIds } from '../../src/sim/Config.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { noOptions } from '../raft/fixtures.ts'
import {
  compactionSchedule,
  membershipSchedule,
  type ScheduleMove,
  type ScheduleStep,
  runSchedule,
  readSchedule,
  schedule,
  sessionSchedule,
  asyncStorageSchedule,
} from '../raft/schedules.ts'
import type { Mutant } from './Mutant.ts'
import { mutants } from './mutants.ts'

/** The sets of voters to try in ChangeConfiguration. */
const voterSets = [['s1'], ['s2'], ['s2', 's3'], ['s1', 's2', 's3']]

/** Returns every instance of an action on a server, whether or not it is enabled. */
const instances = (
  action: ActionName,
  { servers }: Constants,
  { id, log }: Server,
  messages: readonly Message[],
): readonly Label[] => {
  const sessions = { clientIds: [1], sequenceNums: [1, 2] }
  const maxLog = Math.max(2, log.length)
  return [
    ...instancesOf(action, { servers, commands: ['x'], voterSets, ...sessions, maxLog }),
    ...messages.flatMap((m) => bind(action, { m }) ?? []),
  ].filter((label) => id === ('m' in label ? label.m.dest : label.i))
}

const comparable = <A extends Disk>(disk: A) => ({
  ...disk,
  log: contentOf(disk.log),
  stored: disk.stored.map(contentOf),
})

/**
 * Serializes the parts of a step that the specification models: the state and the sent messages.
 */
const modeledOutcome = (result: Option<Step>): string =>
  isNone(result)
    ? 'not enabled'
    : JSON.stringify([
        comparable(result.value.server),
        result.value.effects.filter(({ _tag }) => _tag === 'Send'),
      ])

/**
 * Returns true if the step has at most one Persist effect, performs it first, and leaves the disk
 * equal to the server's persistent state.
 */
const persistsCorrectly = (
  constants: Constants,
  before: Server,
  { action }: Label,
  result: Option<Step>,
): boolean => {
  if (isNone(result)) return true
  const { server, effects } = result.value
  const known = diskOf(constants, before)
  // The disk completes or loses a pending write before the server's step runs.
  const lost = action === 'Restart' ? afterCrash(known) : known
  const disk = diskAfter(action === 'CompleteWrite' ? afterWrite(known) : lost, effects)
  return (
    effects.findLastIndex(({ _tag }) => _tag === 'Persist') <= 0 &&
    JSON.stringify(comparable(disk)) === JSON.stringify(comparable(diskOf(constants, server)))
  )
}

/** Serializes the effects that apply entries or respond to reads, in order. */
const applied = (result: Option<Step>): string =>
  isNone(result)
    ? ''
    : JSON.stringify(
        result.value.effects.filter(({ _tag }) => _tag === 'Apply' || _tag === 'AnswerRead'),
      )

type Difference = Mutant['breaks'] | 'none'

const attempt = (rules: Rules, constants: Constants, server: Server, label: Label) => {
  try {
    return runRule(constants, server, label, rules)
  } catch {
    return null
  }
}

const differenceAt = (
  rules: Rules,
  constants: Constants,
  server: Server,
  label: Label,
): Difference => {
  const correct = runRule(constants, server, label)
  const faulty = attempt(rules, constants, server, label)
  if (faulty === null || modeledOutcome(faulty) !== modeledOutcome(correct)) return 'correspondence'
  if (!persistsCorrectly(constants, server, label, faulty)) return 'durability'
  return applied(faulty) === applied(correct) ? 'none' : 'application'
}

/** Returns true if the options enable membership changes. */
const hasMembershipChanges = ({
  JointConsensus,
  SingleServerChanges,
}: Mutant['options']): boolean => JointConsensus === true || SingleServerChanges === true

const cluster = ({ name, options, minServers = 3 }: Mutant): Constants => ({
  ...constantsOf(serverIds(minServers), {
    ...(hasMembershipChanges(options) && { initialVoters: ['s1', 's2'] }),
    // Allow only one session, so that sessions expire early. The RestoreLastPieceOnly mutant needs
    // two sessions to show its bug.
    maxSessions: name === 'RestoreLastPieceOnly' ? 2 : 1,
  }),
  options: { ...noOptions, ...options },
})

const schedules = fc.sample(schedule, { seed: 11, numRuns: 300 })
const compactingSchedules = fc.sample(compactionSchedule, { seed: 11, numRuns: 1_500 })
/** The compaction schedules, with each client request replaced by a client registration. */
const registeringSchedules = compactingSchedules.map((moves) =>
  moves.map((move) =>
    move.kind === 'ClientRequest' ? { ...move, kind: 'RegisterClient' as const } : move,
  ),
)
/** A schedule in which s3 joins, becomes leader, removes itself and restarts. This is rare at random. */
const removedLeaderRestarts: readonly ScheduleMove[] = (
  [
    { kind: 'ElectionTimeout', at: 0 },
    { kind: 'ClientRequest', at: 0 },
    { kind: 'AddServer', of: 2, leader: 0 },
    { kind: 'ElectionTimeout', at: 2 },
    { kind: 'ClientRequest', at: 2 },
    { kind: 'RemoveServer', of: 2, leader: 0 },
    { kind: 'Restart', at: 2 },
  ] as const
).flatMap((move) => [move, ...RA.replicate(20, { kind: 'Deliver', nth: 0, again: false } as const)])
const eventfulSchedules = [
  ...fc.sample(membershipSchedule, { seed: 11, numRuns: 600 }),
  removedLeaderRestarts,
]
const readingSchedules = fc.sample(readSchedule, { seed: 11, numRuns: 300 })
const writingSchedules = fc.sample(asyncStorageSchedule, { seed: 11, numRuns: 300 })
/** The schedules for asynchronous writes, with each restart replaced by a snapshot. */
const writingAndCompactingSchedules = writingSchedules.map((moves) =>
  moves.map((move) =>
    move.kind === 'Restart' ? { ...move, kind: 'TakeSnapshot' as const } : move,
  ),
)
const sessionSchedules = fc.sample(sessionSchedule, { seed: 11, numRuns: 300 })

/** Returns random schedules that exercise the feature that the mutant changes. */
const schedulesFor = ({ section, options }: Mutant) => {
  if (section === 'D 6.3') return sessionSchedules
  if (section === 'D 10.2')
    return options.Compaction === true ? writingAndCompactingSchedules : writingSchedules
  if (options.Compaction === true)
    return options.ClientSessions === true ? registeringSchedules : compactingSchedules
  if (section === 'D 6.4' && !hasMembershipChanges(options)) return readingSchedules
  return /^[58]/.test(section) ? schedules : eventfulSchedules
}

/** Returns the server's state before a step, after each of the step's rules, and after the step. */
const intermediateStates = (
  constants: Constants,
  { before, labels, after }: ScheduleStep,
): readonly Server[] => {
  const path = [before]
  labels.forEach((label) => {
    const result = runRule(constants, path.at(-1) ?? before, label)
    if (isSome(result)) path.push(result.value.server)
  })
  return [...path, after]
}

/**
 * Runs the correct core on random schedules. In each state reached, compares the mutant's rules
 * with the correct ones and yields the kind of difference.
 */
function* differences(mutant: Mutant): Generator<Difference> {
  const constants = cluster(mutant)
  const moves = function* (): Generator<ScheduleStep> {
    for (const chosen of schedulesFor(mutant))
      yield* runSchedule(constants, chosen, {
        maxEntries: mutant.options.Compaction || mutant.options.AsynchronousStorage ? 4 : 1,
        maxChunks: 1,
      })
  }
  for (const moved of moves())
    for (const server of intermediateStates(constants, moved))
      for (const action of ACTIONS.filter((name) => name in mutant.replaces))
        for (const label of instances(action, constants, server, moved.world.network))
          yield differenceAt(mutant.replaces, constants, server, label)
}

mutants.forEach((mutant) => {
  test(`${mutant.name} differs from the core: ${mutant.describe}`, (t) => {
    for (const difference of differences(mutant)) {
      if (difference === 'none') continue
      t.is(difference, mutant.breaks)
      return
    }
    t.fail('the mutant matches the core in every state that the schedules reach')
  })
})

test('every mutant has a unique name and replaces at least one rule', (t) => {
  t.is(new Set(mutants.map(({ name }) => name)).size, mutants.length)
  mutants.forEach(({ name, replaces }) => {
    t.true(Object.keys(replaces).length > 0, name)
  })
})
