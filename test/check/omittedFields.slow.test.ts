/**
 * An omitted field means "not observed". Removing fields from a conforming trace may make it
 * inconclusive, but must never make it deviate.
 */
import test from 'ava'
import { newRng } from '../../src/sim/Rng.ts'
import { defaultConfig, type SimulationConfig } from '../../src/sim/Config.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { nightlyOr } from '../Sweep.ts'
import { createTraceChecker, type InMemoryTrace } from './TestTraces.ts'

const OPTIONS: readonly (readonly string[])[] = [
  [],
  ['ConflictHint', 'LeaderNoOp'],
  ['PreVote'],
  ['PreVote', 'CheckQuorum', 'LeadershipTransfer'],
  ['Compaction', 'LeaderNoOp'],
  ['JointConsensus', 'CatchUp'],
  ['SingleServerChanges', 'LeaderNoOp'],
  ['ReadIndex'],
  ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'PreVote'],
  ['AsynchronousStorage'],
  ['ClientSessions', 'Compaction'],
  ['Compaction', 'SingleServerChanges', 'LeaderNoOp', 'PreVote', 'CheckQuorum'],
]

const PIPELINED: typeof OPTIONS = [
  ['ConflictHint', 'Pipelining'],
  ['ConflictHint', 'Pipelining', 'Compaction', 'LeaderNoOp', 'AsynchronousStorage'],
]

const runOf = (seed: number, names: readonly string[]): InMemoryTrace => {
  const changes = names.includes('JointConsensus') || names.includes('SingleServerChanges')
  const config: SimulationConfig = {
    ...defaultConfig,
    servers: changes ? 5 : 3,
    voters: 3,
    changes: changes ? 3 : 0,
    steps: 200,
    seed,
    loss: 0.05,
    duplicate: 0.05,
    crash: 0.01,
    transfers: names.includes('LeadershipTransfer') ? 1 : 0,
    options: optionsNamed(names),
  }
  return {
    header: headerOf(config, { name: 'simulator' }),
    lines: [...simulate(config)].map(({ line }) => line),
  }
}

/**
 * Returns true if the named field should be omitted. The random choice is made either for each
 * occurrence of the field or once for the entire trace.
 */
type Drops = (name: string) => boolean

const dropping = (seed: number, percent: number, perField: boolean): Drops => {
  const rng = newRng(seed)
  const byName = new Map<string, boolean>()
  return (name) => {
    const known = perField ? byName.get(name) : undefined
    const dropped = known ?? rng.below(100) < percent
    byName.set(name, dropped)
    return dropped
  }
}

/** The fields that are never omitted, because they identify the server or the message. */
const kept: ReadonlySet<string> = new Set(['server', 'type', 'source', 'dest'])

const without = <A extends object>(given: A, drops: Drops): A =>
  Object.fromEntries(Object.entries(given).filter(([name]) => kept.has(name) || !drops(name))) as A

const thinned = (line: TraceLine, drops: Drops): TraceLine => {
  // A line that is left with only these two fields would no longer be a step.
  const { results: _results, applied: _applied, ...step } = line
  const { message, state, sent, args, ...named } = step
  const remaining = without(named, drops)
  return {
    ...remaining,
    ...(args && (remaining.action ?? remaining.actions) && !drops('args') && { args }),
    ...(message && { message: without(message, drops) }),
    ...(state && !drops('state') && { state: without(state, drops) }),
    ...(sent && !drops('sent') && { sent: sent.map((one) => without(one, drops)) }),
  }
}

/** A wrong guess at an unlogged entry can make a correct step look like a benign deviation. */
const FALSE_NOTES: Readonly<Record<string, readonly string[]>> = {
  'seed 47, 33 percent of values': ['vote-requested-freely'],
}

const RUNS_PER_SET = 4

/** CI takes the last run of each set, which includes the seed in `FALSE_NOTES`. */
const runs = [OPTIONS, PIPELINED].flatMap((sets) =>
  Array.from({ length: RUNS_PER_SET * sets.length }, (_, k) => k + 1)
    .slice(-nightlyOr(RUNS_PER_SET, 1) * sets.length)
    .map((seed) => ({ seed, ...runOf(seed, sets[seed % sets.length] ?? []) })),
)
const RUNS = runs.length

for (const [percent, conforming] of [
  [10, 0.95],
  [33, 0.5],
  [50, 0.2],
] as const)
  test(`no run fails with ${percent} percent of its fields omitted`, async (t) => {
    const check = createTraceChecker(await raftSpecification())
    let conforms = 0
    for (const { seed, header, lines } of runs)
      for (const perField of [true, false]) {
        const drops = dropping(seed, percent, perField)
        const { conformance, checked } = check({
          header,
          lines: lines.map((line) => thinned(line, drops)),
        })
        if (conformance === 'conforms') conforms++
        const name = `seed ${seed}, ${percent} percent of ${perField ? 'fields' : 'values'}`
        t.is(checked?.divergence, undefined, name)
        t.deepEqual(checked?.benign ?? [], FALSE_NOTES[name] ?? [], name)
      }
    t.true(conforms >= conforming * 2 * RUNS, `only ${conforms} of ${2 * RUNS} runs conform`)
  })
