/** Simulates healthy and stuck clusters, and tells them apart without reading their traces. */
import assert from 'node:assert/strict'
import { mapArgument, mapMessages, mapStep, onlyIf } from '../../../scripts/mutants/Patch.ts'
import { actions, type Rules } from '../../../src/raft/Actions.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { HandleAppendEntriesRequest } from '../../../src/raft/LogReplication.ts'
import type { Message } from '../../../src/raft/Message.ts'
import { optionsNamed } from '../../../src/raft/Server.ts'
import { defaultConfig, type SimulationConfig } from '../../../src/sim/Config.ts'
import { crash } from '../../../src/sim/Machine.ts'
import { US_PER_MS } from '../../../src/sim/Rng.ts'
import { completeHeaderOf, randomLeader, run, start, submit } from '../../../src/sim/Simulation.ts'
import { newWorld, nodeOf, type SimulatedWorld } from '../../../src/sim/World.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { expand } from '../../check/runs/guide/expand.ts'
import { createDice } from '../../safety/adversary/Dice.ts'

/** A cluster that has elected a leader. */
interface Stage {
  readonly world: SimulatedWorld
  readonly leader: string
  /** The follower that a fault or a bug affects. */
  readonly victim: string
  readonly followers: readonly string[]
  /** Runs the cluster. The network drops the messages that `isLost` selects, from now on. */
  readonly advance: (durationMs: number, isLost?: (m: Message) => boolean) => void
  /** Submits commands to the leader, if there is one. */
  readonly write: (commands: number) => void
}

export interface StallScenario {
  readonly options?: readonly OptionName[]
  /** Returns faulty rules. `victim` returns undefined until the first leader has committed. */
  readonly bug?: (victim: () => string | undefined) => Rules
  readonly fault?: (stage: Stage) => void
  /** True if a healthy cluster leaves the victim behind. */
  readonly losesVictim?: boolean
  /** How long the trace continues after the fault. */
  readonly durationMs?: number
}

const stop = (world: SimulatedWorld, ids: readonly string[]): void => {
  for (const id of ids) crash(world, nodeOf(world, id))
  world.queue.remove(({ _tag }) => _tag === 'Restart')
}

const fallBehind = ({ world, victim, write }: Stage): void => {
  world.isolated.add(victim)
  write(8)
  world.isolated.clear()
}

const LONGER_THAN_16_ELECTIONS_MS = 4200

export const SCENARIOS: Readonly<Record<string, StallScenario>> = {
  'no fault': {},
  'a follower catches up': { fault: fallBehind },
  'a follower installs a snapshot': { options: ['Compaction'], fault: fallBehind },
  'a follower stops': { losesVictim: true, fault: ({ world, victim }) => stop(world, [victim]) },
  'the leader stops': { fault: ({ world, leader }) => stop(world, [leader]) },
  'the leader restarts': { fault: ({ world, leader }) => crash(world, nodeOf(world, leader)) },
  'the leader is isolated': { fault: ({ world, leader }) => world.isolated.add(leader) },
  'a follower is isolated': { fault: ({ world, victim }) => world.isolated.add(victim) },
  'a follower cannot receive': {
    options: ['PreVote'],
    losesVictim: true,
    fault: ({ advance, victim }) => advance(0, ({ dest }) => dest === victim),
    durationMs: LONGER_THAN_16_ELECTIONS_MS,
  },
  'a follower cannot send': {
    options: ['PreVote'],
    losesVictim: true,
    fault: ({ advance, victim }) => advance(0, ({ source }) => source === victim),
  },
  'a removed server campaigns': {
    options: ['PreVote', 'SingleServerChanges'],
    losesVictim: true,
    fault: (stage) => {
      const { world, leader, victim, followers } = stage
      const voters = [leader, ...followers.filter((id) => id !== victim)].sort()
      submit(world, nodeOf(world, leader), {
        _tag: 'ChangeMembership',
        target: { voters, learners: [] },
      })
      fallBehind(stage)
    },
    durationMs: LONGER_THAN_16_ELECTIONS_MS,
  },
  'all followers stop': { fault: ({ world, followers }) => stop(world, followers) },
  'all but one follower stop': {
    fault: ({ world, leader, followers }) => stop(world, [leader, ...followers.slice(1)]),
  },
  'the leader cannot receive': {
    fault: ({ advance, leader }) => advance(0, ({ dest }) => dest === leader),
  },
  'a follower acknowledges an old index': {
    bug: (victim) => ({
      HandleAppendEntriesRequest: mapArgument(HandleAppendEntriesRequest, ({ m }) => ({
        m: m.type === 'AppendEntriesRequest' && m.dest === victim() ? { ...m, entries: [] } : m,
      })),
    }),
  },
  'the leader sends no entries': {
    bug: (victim) => ({
      AppendEntries: mapArgument(actions.AppendEntries.rule, (label) =>
        label.j === victim() ? { ...label, n: 0 } : label,
      ),
    }),
  },
  'a follower refuses the last chunk': {
    options: ['Compaction', 'PreVote'],
    fault: fallBehind,
    bug: () => ({
      HandleInstallSnapshotRequest: mapStep(
        actions.HandleInstallSnapshotRequest.rule,
        (step, server, { m }) => {
          if (m.type !== 'InstallSnapshotRequest' || !m.done) return step
          const effects = step.effects.filter(({ _tag }) => _tag !== 'Persist')
          return mapMessages({ server, effects }, (response) => ({
            ...response,
            offset: m.offset,
            done: false,
          }))
        },
      ),
    }),
  },
  'the leader abandons a follower': {
    options: ['PreVote'],
    bug: (victim) => ({
      AppendEntries: onlyIf(actions.AppendEntries.rule, (_, { j }) => j !== victim()),
    }),
    durationMs: LONGER_THAN_16_ELECTIONS_MS,
  },
  'the leader stops committing': {
    bug: (victim) => ({
      AdvanceCommitIndex: onlyIf(actions.AdvanceCommitIndex.rule, () => victim() === undefined),
    }),
  },
  'no candidate wins': {
    fault: ({ world, leader }) => stop(world, [leader]),
    bug: (victim) => ({
      BecomeLeader: onlyIf(actions.BecomeLeader.rule, () => victim() === undefined),
    }),
  },
}

const OPTION_SETS = [
  [],
  ['Pipelining', 'ConflictHint'],
  ['PreVote', 'CheckQuorum'],
  ['LeaderNoOp'],
  ['AsynchronousStorage'],
] as const

const configOf = ({ options = [], durationMs }: StallScenario, seed: number): SimulationConfig => {
  const dice = createDice(seed)
  // The long scenarios are small and idle, which saves most of the time.
  const isLong = durationMs !== undefined
  const servers = isLong ? 3 : dice.pick([3, 3, 3, 5])
  return {
    ...defaultConfig,
    seed,
    servers,
    voters: servers,
    steps: Infinity,
    options: optionsNamed([...options, ...dice.pick<readonly OptionName[]>(OPTION_SETS)]),
    requests: isLong ? 0 : dice.pick([0, 0, 10]),
    snapshotEvery: 5,
    crash: 0,
  }
}

/** Runs a scenario. The run is stuck if, after its trace has ended, a new command fails to reach a server. */
export const simulateScenario = (scenario: StallScenario, seed: number) => {
  const affected: { victim?: string } = {}
  const config = configOf(scenario, seed)
  const world = newWorld(config, { rules: scenario.bug?.(() => affected.victim) ?? {} })
  const steps = run(world)
  const lines: TraceLine[] = []
  let drops = (_: Message): boolean => false
  const advance: Stage['advance'] = (durationMs, isLost = drops) => {
    drops = isLost
    for (const endUs = world.nowUs + durationMs * US_PER_MS; world.nowUs < endUs;) {
      world.queue.remove((event) => event._tag === 'Arrival' && drops(event.message))
      const { value } = steps.next()
      assert(value, 'the cluster has stopped')
      lines.push(value.line)
    }
  }
  const write = (commands: number): void => {
    for (let k = 0; k < commands; k++) {
      for (const node of world.nodes.filter(
        ({ up, host }) => up && host.server.role._tag === 'Leader',
      ))
        submit(world, node, { _tag: 'ClientRequest', value: `w${lines.length}` })
      advance(20)
    }
  }
  const highestCommit = () => Math.max(...world.nodes.map(({ host }) => host.server.commitIndex))

  start(world)
  while (highestCommit() < 2) write(1)
  advance(200)
  const leader = randomLeader(world)?.id
  const followers = world.constants.servers.filter((id) => id !== leader)
  const victim = world.rng.oneOf(followers)
  assert(leader !== undefined && victim !== undefined)
  affected.victim = victim
  scenario.fault?.({ world, leader, victim, followers, advance, write })
  advance(500)
  write(2)
  advance(scenario.durationMs ?? 1100)
  const logged = expand([completeHeaderOf(config, { name: 'simulator' }), ...lines], true)

  const committed = highestCommit()
  write(2)
  advance(1000)
  const isStuck = world.nodes
    .filter(({ up, id }) => up && !world.isolated.has(id))
    .filter(({ id }) => id !== victim || scenario.losesVictim !== true)
    .some(({ host }) => host.server.commitIndex <= committed)
  return { logged, isStuck }
}
