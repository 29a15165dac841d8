/** Simulations in which the leader changes while it sends a snapshot (Figure 13, step 2). */
import test from 'ava'
import { compactionMutants } from '../../scripts/mutants/Compaction.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { HandleInstallSnapshotRequest, InstallSnapshot } from '../../src/raft/Compaction.ts'
import type { EncodedMachine } from '../../src/raft/EncodedMachine.ts'
import type { InstallSnapshotRequest } from '../../src/raft/Message.ts'
import { optionsNamed, type Server } from '../../src/raft/Server.ts'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { defaultConfig, hostSettingsOf, type SimulationConfig } from '../../src/sim/Config.ts'
import { completeHeaderOf, run, start } from '../../src/sim/Simulation.ts'
import { newWorld, nodeOf, type SimulatedWorld } from '../../src/sim/World.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { nightlyOr, sweepSize } from '../Sweep.ts'

const LAGGARD = 's3'
const INTERRUPTIONS = 2
const TIME_LIMIT_MS = 60_000

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, k) => k + 1)

const configOf = (seed: number): SimulationConfig => ({
  ...defaultConfig,
  seed,
  servers: seed % 3 === 0 ? 5 : 3,
  voters: seed % 3 === 0 ? 5 : 3,
  steps: Infinity,
  options: optionsNamed(seed % 2 === 0 ? ['Compaction', 'PreVote'] : ['Compaction']),
  // Every server then has a snapshot at the same index once the commands stop.
  snapshotEvery: 1,
  requests: 50,
  loss: 0.1,
  duplicate: 0.2,
  crash: 0,
})

interface TransferRun {
  readonly servers: readonly Server[]
  readonly lines: readonly TraceLine[]
  /** The number of leaders that were cut off after the laggard had accepted some of their chunks. */
  readonly interruptions: number
}

/**
 * Lets the laggard miss some commands. The first leaders that try to catch it up are cut off once it
 * has the given number of chunks.
 */
const interruptTransfers = (
  world: SimulatedWorld,
  { commands, chunks }: { readonly commands: number; readonly chunks: number },
): TransferRun => {
  const lines: TraceLine[] = []
  const servers = () => world.nodes.map(({ host }) => host.server)
  const laggard = () => nodeOf(world, LAGGARD).host.server
  const steps = run(world)
  const runUntil = (isDone: () => boolean): boolean => {
    while (!isDone()) {
      const step = steps.next()
      if (step.done === true || world.stats.time > TIME_LIMIT_MS) return false
      lines.push(step.value.line)
    }
    return true
  }
  const isolate = (id: string | undefined): void => {
    world.isolated.clear()
    if (id !== undefined) world.isolated.add(id)
  }
  const lastIndex = () => Math.max(...servers().map(({ log }) => log.length))
  const isUpToDate = (s: Server): boolean => s.snapshot.lastIncludedIndex === lastIndex()

  isolate(LAGGARD)
  start(world)
  runUntil(() => lastIndex() >= commands)
  world.config = { ...world.config, requests: 0 }
  const lastCommandMs = world.stats.time + 100
  runUntil(
    () =>
      world.stats.time > lastCommandMs && servers().every((s) => s.id === LAGGARD || isUpToDate(s)),
  )
  isolate(undefined)

  let interruptions = 0
  while (interruptions < INTERRUPTIONS) {
    const { incoming } = laggard()
    const hasNewChunk = () =>
      laggard().incoming !== incoming && (laggard().incoming?.data.length ?? 0) >= chunks
    if (!runUntil(() => hasNewChunk() || isUpToDate(laggard())) || isUpToDate(laggard())) break
    const { currentTerm: term } = laggard()
    isolate(servers().find((s) => s.role._tag === 'Leader' && s.currentTerm === term)?.id)
    runUntil(() => laggard().currentTerm > term)
    if (!isUpToDate(laggard())) interruptions += 1
  }
  isolate(undefined)
  runUntil(() => servers().every(isUpToDate))
  return { servers: servers(), lines, interruptions }
}

/** A list of commands, which a snapshot divides into chunks of `size` commands. */
const listMachine = (size: number): EncodedMachine => ({
  initial: [],
  apply: (state, command) => ({ state: [...(state as string[]), command], response: null }),
  snapshot: (state) =>
    (state as string[]).flatMap((_, k, all) => (k % size === 0 ? [all.slice(k, k + size)] : [])),
  canSave: () => true,
  restore: (chunks) => (chunks as string[][]).flat(),
})

/** Runs a cluster in which server sN sends chunks of N commands. */
const runWithDifferentChunks = (seed: number, rules: Rules = {}): TransferRun => {
  const config = configOf(seed)
  const settings = hostSettingsOf(config)
  const world = newWorld(config, {
    hostSettings: { ...settings, constants: { ...settings.constants, machine: listMachine(1) } },
    rules: {
      ...rules,
      InstallSnapshot: (constants, s, argument) =>
        InstallSnapshot({ ...constants, machine: listMachine(Number(s.id[1])) }, s, argument),
    },
  })
  // The first chunk holds the sessions, and is the same on every server.
  return interruptTransfers(world, { commands: 20, chunks: 2 + (seed % 2) })
}

const hasEqualStates = ({ servers }: TransferRun): boolean =>
  new Set(servers.map(({ lastApplied, machine }) => JSON.stringify([lastApplied, machine])))
    .size === 1

const mixesLeaders = compactionMutants.find(
  ({ name }) => name === 'ChunksOfTwoLeadersMixed',
)?.replaces

test('bug 32: a follower catches up with leaders that divide their snapshots differently', (t) => {
  for (const seed of seeds(sweepSize(nightlyOr(1000, 100), 10))) {
    const result = runWithDifferentChunks(seed)
    t.true(result.interruptions > 0, `seed ${seed} interrupts a transfer`)
    t.true(hasEqualStates(result), `seed ${seed} ends with equal states`)
  }
})

test('bug 32: a follower that keeps the chunks of an earlier leader ends with the wrong state', (t) => {
  t.false(seeds(10).every((seed) => hasEqualStates(runWithDifferentChunks(seed, mixesLeaders))))
})

/** Returns the rules of a follower that discards its partial snapshot when `discards` holds. */
const discarding = (discards: (m: InstallSnapshotRequest, s: Server) => boolean): Rules => ({
  HandleInstallSnapshotRequest: (constants, s, { m }) => {
    const isCurrent = m.type === 'InstallSnapshotRequest' && m.term === s.currentTerm
    const before = isCurrent && discards(m, s) ? { ...s, incoming: null } : s
    return HandleInstallSnapshotRequest(constants, before, { m })
  },
})

const otherRafts: Readonly<Record<string, Rules | undefined>> = {
  'resumes the transfer of an earlier leader': mixesLeaders,
  'starts over at every first chunk': discarding((m) => m.offset === 0),
  'starts over at an unexpected offset': discarding((m, s) => m.offset !== s.incoming?.data.length),
}

for (const [behavior, rules] of Object.entries(otherRafts))
  test(`check passes a follower that ${behavior}`, async (t) => {
    for (const seed of seeds(sweepSize(20, 2))) {
      const config = configOf(seed)
      const world = newWorld(config, { rules: rules ?? {} })
      const { lines } = interruptTransfers(world, { commands: 3, chunks: 1 })
      const trace = [completeHeaderOf(config, { name: 'simulator' }), ...lines]
      const result = await checkTrace(trace.map((line) => JSON.stringify(line)).join('\n'))
      t.is(result.verdict, 'passed', `seed ${seed}: ${result.explanation}`)
    }
  })
