import { fc } from '@fast-check/ava'
import test from 'ava'
import { isNone, isSome, type Option } from 'fp-ts/lib/Option.js'
import { bind, instancesOf } from '../../src/mapping/Correspondence.ts'
import { type ActionName, type Label, type Rules, runRule } from '../../src/raft/Actions.ts'
import { contentOf } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Step } from '../../src/raft/Rule.ts'
import { type Constants, constantsOf, type Disk, type Server } from '../../src/raft/Server.ts'
import { crashed, diskAfter, diskOf, written } from '../../src/raft/Disk.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { noOptions } from '../raft/examples.ts'
import {
  compactingSchedule,
  eventfulSchedule,
  type Moved,
  play,
  readingSchedule,
  schedule,
  sessionSchedule,
  writingSchedule,
} from '../raft/schedules.ts'
import { bugs } from './bugs.ts'
import type { Mutant } from './Mutant.ts'
import { mutants } from './mutants.ts'

/** What clients may ask for as the new voters. */
const voterSets = [['s1'], ['s2'], ['s2', 's3'], ['s1', 's2', 's3']]

/** Every instance of an action at a server, enabled or not. */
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

const plain = <A extends Disk>(disk: A) => ({
  ...disk,
  log: contentOf(disk.log),
  stored: disk.stored.map(contentOf),
})

/** What the specification speaks of: enabledness, the state and the messages. */
const seenBySpecification = (result: Option<Step>): string =>
  isNone(result)
    ? 'not enabled'
    : JSON.stringify([
        plain(result.value.server),
        result.value.effects.filter(({ _tag }) => _tag === 'Send'),
      ])

/** Whether at most one Persist comes first and leaves what is durable of the server on disk. */
const durable = (
  constants: Constants,
  before: Server,
  { action }: Label,
  result: Option<Step>,
): boolean => {
  if (isNone(result)) return true
  const { server, effects } = result.value
  const known = diskOf(constants, before)
  // That a write is done, or lost, comes before its server knows of it.
  const lost = action === 'Restart' ? crashed(known) : known
  const disk = diskAfter(action === 'CompleteWrite' ? written(known) : lost, effects)
  return (
    effects.findLastIndex(({ _tag }) => _tag === 'Persist') <= 0 &&
    JSON.stringify(plain(disk)) === JSON.stringify(plain(diskOf(constants, server)))
  )
}

/** What reaches the state machine and those who read, in order. */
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
  const right = runRule(constants, server, label)
  const wrong = attempt(rules, constants, server, label)
  if (wrong === null || seenBySpecification(wrong) !== seenBySpecification(right))
    return 'correspondence'
  if (!durable(constants, server, label, wrong)) return 'durability'
  return applied(wrong) === applied(right) ? 'none' : 'application'
}

/** Whether a mutant is of a cluster whose members change. */
const changes = ({ JointConsensus, SingleServerChanges }: Mutant['options']): boolean =>
  JointConsensus === true || SingleServerChanges === true

const cluster = ({ name, options }: Mutant): Constants => ({
  ...constantsOf(['s1', 's2', 's3'], {
    ...(changes(options) && { initialVoters: ['s1', 's2'] }),
    // One session is soon lost; two are needed where a snapshot may lose one of them.
    maxSessions: name === 'RestoreLastPieceOnly' ? 2 : 1,
  }),
  options: { ...noOptions, ...options },
})

const schedules = fc.sample(schedule, { seed: 11, numRuns: 300 })
const compactingSchedules = fc.sample(compactingSchedule, { seed: 11, numRuns: 1_500 })
/** With registrations in the place of requests. */
const registeringSchedules = compactingSchedules.map((moves) =>
  moves.map((move) =>
    move.kind === 'ClientRequest' ? { ...move, kind: 'RegisterClient' as const } : move,
  ),
)
const eventfulSchedules = fc.sample(eventfulSchedule, { seed: 11, numRuns: 600 })
const readingSchedules = fc.sample(readingSchedule, { seed: 11, numRuns: 300 })
const writingSchedules = fc.sample(writingSchedule, { seed: 11, numRuns: 300 })
const sessionSchedules = fc.sample(sessionSchedule, { seed: 11, numRuns: 300 })

/** What happens is more than elections and replication where a mutant is of more than section 5. */
const schedulesFor = ({ section, options }: Mutant) => {
  if (section === 'D 6.3') return sessionSchedules
  if (section === 'D 10.2') return writingSchedules
  if (options.Compaction === true)
    return options.ClientSessions === true ? registeringSchedules : compactingSchedules
  if (section === 'D 6.4' && !changes(options)) return readingSchedules
  return /^[58]/.test(section) ? schedules : eventfulSchedules
}

/** The states of the server through a step, rule by rule; those of a restart are its end. */
const stages = (constants: Constants, { before, labels, after }: Moved): readonly Server[] => {
  const path = [before]
  labels.forEach((label) => {
    const result = runRule(constants, path.at(-1) ?? before, label)
    if (isSome(result)) path.push(result.value.server)
  })
  return [...path, after]
}

/** The differences between a mutant and the right rules along some runs of the right rules. */
function* differences(mutant: Mutant): Generator<Difference> {
  const constants = cluster(mutant)
  const moves = function* (): Generator<Moved> {
    for (const chosen of schedulesFor(mutant))
      yield* play(constants, chosen, {
        maxEntries: mutant.options.Compaction ? 4 : 1,
        maxPieces: 1,
      })
  }
  for (const moved of moves())
    for (const server of stages(constants, moved))
      for (const action of ACTIONS.filter((name) => name in mutant.replaces))
        for (const label of instances(action, constants, server, moved.world.network))
          yield differenceAt(mutant.replaces, constants, server, label)
}

mutants.forEach((mutant) => {
  test(`${mutant.name} differs from the right rules: ${mutant.describe}`, (t) => {
    for (const difference of differences(mutant)) {
      if (difference === 'none') continue
      t.is(difference, mutant.breaks)
      return
    }
    t.fail('no difference in any state of the schedules')
  })
})

test('no two mutants have the same name, and each replaces a rule', (t) => {
  t.is(new Set(mutants.map(({ name }) => name)).size, mutants.length)
  mutants.forEach(({ name, replaces }) => {
    t.true(Object.keys(replaces).length > 0, name)
  })
})

test('each of the forty bugs has a mutant, awaits its part of Raft or cannot be', (t) => {
  const without = Object.entries(bugs)
    .filter(([, { awaits, impossible }]) => awaits === null && impossible === undefined)
    .filter(([number]) => !mutants.some((mutant) => mutant.number === Number(number)))
  t.deepEqual(without, [])
  t.is(Object.keys(bugs).length, 40)
})

test('no mutant has a bug that awaits its part of Raft, or that cannot be', (t) => {
  const hasMutant = (number: string) => mutants.some((mutant) => mutant.number === Number(number))
  const early = Object.entries(bugs)
    .filter(([, { awaits, impossible }]) => awaits !== null || impossible !== undefined)
    .filter(([number]) => hasMutant(number))
  t.deepEqual(early, [])
})
