import test from 'ava'
import { isNone, isSome, type Option } from 'fp-ts/lib/Option.js'
import { checkDeletedEntries } from '../../src/conform/CoreRules.ts'
import type { HostStep } from '../../src/host/HostStep.ts'
import { bind, instancesOf } from '../../src/mapping/Correspondence.ts'
import { type ActionName, type Label, type Rules, runRule } from '../../src/raft/Actions.ts'
import { contentOf } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Step } from '../../src/raft/Rule.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import type { Disk, Server } from '../../src/raft/Server.ts'
import { afterCrash, diskAfter, diskOf, afterWrite } from '../../src/raft/Disk.ts'
import { serverIds } from '../../src/sim/Config.ts'
import { sentIn } from '../../src/trace/Observe.ts'
import { ACTIONS, OPTIONS } from '../../src/trace/RaftTrace.ts'
import { randomRun } from '../check/randomRun.ts'
import { stressRun } from '../sim/stressRun.ts'
import type { Mutant } from '../../scripts/mutants/Mutant.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'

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
 * Returns true if the step has at most one Persist effect, performs it first, deletes no matching
 * entry, and leaves the disk equal to the server's persistent state.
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
    checkDeletedEntries(before, effects) === undefined &&
    // This runs for every instance of every rule, and deep-eql takes more than twice as long.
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

/** Returns the server's state before a step and after each of the step's rules. */
const intermediateStates = (
  constants: Constants,
  { before, labels }: HostStep,
): readonly Server[] => {
  const path = [before]
  labels.forEach((label) => {
    const result = runRule(constants, path.at(-1) ?? before, label)
    if (isSome(result)) path.push(result.value.server)
  })
  return path
}

const SIMULATIONS = 60
const UNTIMED_RUNS = 600

/** Unlike a simulation, an untimed run also has requests that no real client makes. */
type RunId = readonly [kind: 'simulation' | 'untimed', seed: number]

/**
 * The run to try first for each mutant that only a rare state reveals. A stale entry only costs
 * time, because the search then tries all runs.
 */
const REVEALED_BY: Readonly<Record<string, RunId>> = {
  BacksUpTooFarInConflictTerm: ['simulation', 25],
  NewConfigurationDuringTransfer: ['untimed', 38],
  ReadRoundCommitsPastLastNewEntry: ['untimed', 16],
  ConflictIndexIsPrevLogIndex: ['simulation', 4],
  InstallKeepsConflictingEntry: ['simulation', 57],
  InstallKeepsConflictingSuffix: ['simulation', 57],
  OneCaughtUpServerSuffices: ['simulation', 18],
  HigherPrevLogTermAccepted: ['simulation', 16],
  HigherTermEntryKept: ['simulation', 16],
  LeaderIgnoresConflictTerm: ['simulation', 25],
  RemovedLeaderCannotCampaignAfterRestart: ['untimed', 174],
  InstallDropsMatchingSuffix: ['simulation', 222],
}

const runOf = ({ options, minServers = 3 }: Mutant, [kind, seed]: RunId) => {
  const names = OPTIONS.filter((name) => options[name])
  if (kind === 'simulation') return stressRun(seed, names, minServers)
  const servers = serverIds(minServers)
  const initialVoters = options.SingleServerChanges ? servers.slice(0, 2) : servers
  const run = randomRun({ servers, initialVoters, options: names, steps: 300, seed })
  return { constants: run.constants, steps: run.coreSteps }
}

/** Yields simulations and untimed runs in turn, because some mutants need one particular kind. */
function* runsFor(mutant: Mutant) {
  const first = REVEALED_BY[mutant.name]
  if (first !== undefined) yield runOf(mutant, first)
  for (let seed = 1; seed <= UNTIMED_RUNS; seed++) {
    if (seed <= SIMULATIONS) yield runOf(mutant, ['simulation', seed])
    yield runOf(mutant, ['untimed', seed])
  }
}

/**
 * Simulates the correct core. In each state reached, compares the mutant's rules with the correct
 * ones and yields the kind of difference. The rules get the server's latest messages, and a sample
 * of older ones, which the network could have delayed or duplicated.
 */
function* differences(mutant: Mutant): Generator<Difference> {
  const { replaces } = mutant
  const replaced = ACTIONS.filter((name) => name in replaces)
  for (const { constants, steps } of runsFor(mutant)) {
    const sent: Message[] = []
    for (const step of steps) {
      sent.push(...sentIn(step.effects))
      const messages = sent
        .filter(({ dest }) => dest === step.after.id)
        .filter((_, k, { length }) => length - k <= 4 || (length - k) % 8 === 0)
      for (const server of intermediateStates(constants, step))
        for (const action of replaced)
          for (const label of instances(action, constants, server, messages))
            yield differenceAt(replaces, constants, server, label)
    }
  }
}

mutants.forEach((mutant) => {
  test(`${mutant.name} differs from the core: ${mutant.describe}`, (t) => {
    for (const difference of differences(mutant)) {
      if (difference === 'none') continue
      t.is(difference, mutant.breaks)
      return
    }
    t.fail('the mutant matches the core in every state that the runs reach')
  })
})

test('every mutant has a unique name and replaces at least one rule', (t) => {
  t.is(new Set(mutants.map(({ name }) => name)).size, mutants.length)
  mutants.forEach(({ name, replaces }) => {
    t.true(Object.keys(replaces).length > 0, name)
  })
})
