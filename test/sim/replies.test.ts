/** Checks the host's promises to its callers under faults, from its inputs and effects alone. */
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { findImplausibility } from '../../src/host/Plausibility.ts'
import type { HostResult } from '../../src/host/Requests.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { defaultConfig, type SimulationConfig } from '../../src/sim/Config.ts'
import { run, start } from '../../src/sim/Simulation.ts'
import { type HandledInput, newWorld, type SimulatedRequest } from '../../src/sim/World.ts'
import { sweep } from '../Sweep.ts'

/** The time without faults that a run gives the pending requests to complete. */
const RECOVERY_MS = 4000

const tagOf = (result?: HostResult | null) => (result ? E.toUnion(result)._tag : undefined)

/** Runs with faults and then without. Returns all inputs, and the number handled with faults. */
const inputsOf = (config: SimulationConfig) => {
  const inputs: HandledInput[] = []
  const world = newWorld(config, { observe: (handled) => inputs.push(handled) })
  start(world)
  Array.from(run(world))
  const faulty = inputs.length
  const faults = { loss: 0, crash: 0, partition: 0, changes: 0, transfers: 0 }
  const calm = { ...config, ...faults, requests: 5, reads: 0, think: { least: 500, most: 500 } }
  const endMs = world.stats.time + RECOVERY_MS
  const steps = run({ ...world, partitioned: false, config: { ...calm, steps: Infinity } })
  while (world.stats.time < endMs && steps.next().done !== true);
  return { inputs, faulty }
}

/** Returns each request's result. It is null if the server crashed first or has not replied yet. */
const resultsOf = (inputs: readonly HandledInput[], faulty: number, problems: string[]) => {
  const results = new Map<SimulatedRequest, HostResult | null>()
  const waiting = new Map<SimulatedRequest, { readonly at: ServerId; readonly position: number }>()
  for (const [position, { server, input, effects, crashed }] of inputs.entries()) {
    for (const { id } of input._tag === 'Submit' ? input.submissions : []) {
      waiting.set(id, { at: server.id, position })
      results.set(id, null)
    }
    for (const { id, result } of effects.filter((effect) => effect._tag === 'Reply')) {
      if (waiting.get(id)?.at !== server.id) problems.push(`${id.request._tag} got an extra reply`)
      waiting.delete(id)
      results.set(id, result)
    }
    if (crashed) for (const [id, { at }] of waiting) if (at === server.id) waiting.delete(id)
  }
  for (const [{ request }, { position }] of waiting)
    if (position < faulty) problems.push(`${request._tag} got no reply`)
  return results
}

/** Returns the commands that were applied at more indexes than they had unrejected submissions. */
const appliedDespiteRejection = (
  inputs: readonly HandledInput[],
  results: ReadonlyMap<SimulatedRequest, HostResult | null>,
): readonly string[] => {
  const applied = new Map(
    inputs
      .flatMap(({ effects }) => effects)
      .flatMap((effect) => (effect._tag === 'Record' ? effect.step.effects : []))
      .flatMap((effect) =>
        effect._tag === 'Apply' && 'value' in effect.entry && effect.entry.value !== null
          ? [[effect.index, effect.entry.value] as const]
          : [],
      ),
  )
  const allowed = [...results].flatMap(([{ request }, result]) =>
    'value' in request && tagOf(result) !== 'Rejected' ? [request.value] : [],
  )
  return [...applied.values()].flatMap((value) => {
    const position = allowed.indexOf(value)
    if (position >= 0) allowed.splice(position, 1)
    return position < 0 ? [`${value} was rejected but applied`] : []
  })
}

const VARIANTS = [
  ['JointConsensus', 'CatchUp', 'LeaderNoOp', 'AsynchronousStorage', 'Compaction', 'PreVote'],
  ['SingleServerChanges', 'CatchUp', 'LeaderNoOp', 'ClientSessions', 'CheckQuorum', 'LeaseRead'],
  ['JointConsensus', 'Compaction', 'ConflictHint'],
]

const configOf = (names: readonly string[], seed: number): SimulationConfig => ({
  ...defaultConfig,
  options: optionsNamed([...names, 'ReadIndex', 'LeadershipTransfer']),
  seed,
  voters: 3,
  steps: 2000,
  clients: 3,
  requests: 60,
  changes: 2,
  transfers: 2,
  snapshotEvery: 10,
  maxBatchesInFlight: 2,
  loss: 0.05,
  duplicate: 0.05,
  crash: 0.005,
  partition: 0.003,
})

for (const names of sweep(VARIANTS, 1))
  test(`every request gets one reply unless its server crashes, and no rejected command is applied (${names.join(', ')})`, (t) => {
    const seen = new Set<string | undefined>()
    for (let seed = 1; seed <= 2; seed += 1) {
      const { inputs, faulty } = inputsOf(configOf(names, seed))
      const problems = inputs.flatMap(({ server, input }) =>
        input._tag === 'Receive' ? RA.fromOption(findImplausibility(server, input.message)) : [],
      )
      const results = resultsOf(inputs, faulty, problems)
      t.deepEqual([...problems, ...appliedDespiteRejection(inputs, results)], [], `seed ${seed}`)
      for (const result of results.values()) seen.add(tagOf(result))
    }
    for (const tag of ['Executed', 'Read', 'Done', 'Rejected', 'OutcomeUnknown'])
      t.true(seen.has(tag), tag)
  })
