/**
 * What is absent was not observed, without exception: a run that conforms conforms also with less of it
 * logged, or is undecided, and never diverges.
 */
import test from 'ava'
import { draw, seeded } from '../../src/sim/Random.ts'
import { defaultConfig, type Config } from '../../src/sim/Config.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checking, type Trace } from './corrupted.ts'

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

const runOf = (seed: number): Trace => {
  const names = OPTIONS[seed % OPTIONS.length] ?? []
  const changes = names.includes('JointConsensus') || names.includes('SingleServerChanges')
  const config: Config = {
    ...defaultConfig,
    ...{ servers: changes ? 5 : 3, voters: 3, changes: changes ? 3 : 0 },
    ...{ steps: 200, seed, loss: 0.05, duplicate: 0.05, crash: 0.01 },
    transfers: names.includes('LeadershipTransfer') ? 1 : 0,
    options: optionsNamed(names),
  }
  return {
    header: headerOf(config, { name: 'simulator' }),
    lines: [...simulate(config)].map(({ line }) => line),
  }
}

/** Whether something is left out: drawn for each value alone, or once for all of its name. */
type Drops = (name: string) => boolean

const dropping = (seed: number, percent: number, wholeFields: boolean): Drops => {
  let rng = seeded(seed)
  const byName = new Map<string, boolean>()
  const draws = (): boolean => {
    const [n, next] = draw(rng, 100)
    rng = next
    return n < percent
  }
  return (name) => {
    const known = wholeFields ? byName.get(name) : undefined
    const dropped = known ?? draws()
    byName.set(name, dropped)
    return dropped
  }
}

/** Without its kind and its way a message could be any. */
const kept: ReadonlySet<string> = new Set(['server', 'type', 'source', 'dest'])

const without = <A extends object>(given: A, drops: Drops): A =>
  Object.fromEntries(Object.entries(given).filter(([name]) => kept.has(name) || !drops(name))) as A

const thinned = (line: TraceLine, drops: Drops): TraceLine => {
  const { message, state, sent, args, ...named } = line
  const told = without(named, drops)
  return {
    ...told,
    ...(args && (told.action ?? told.actions) && !drops('args') && { args }),
    ...(message && { message: without(message, drops) }),
    ...(state && !drops('state') && { state: without(state, drops) }),
    ...(sent && !drops('sent') && { sent: sent.map((one) => without(one, drops)) }),
  }
}

const RUNS = 48

for (const [percent, conforming] of [
  [10, 0.95],
  [33, 0.5],
  [50, 0.2],
] as const)
  test(`with ${percent} percent left out no run diverges`, async (t) => {
    const check = checking(await raftSpecification())
    let conforms = 0
    for (let seed = 1; seed <= RUNS; seed++)
      for (const wholeFields of [true, false]) {
        const { header, lines } = runOf(seed)
        const drops = dropping(seed, percent, wholeFields)
        const verdict = check({ header, lines: lines.map((line) => thinned(line, drops)) })
        if (verdict.verdict === 'conforms') conforms++
        t.not(verdict.verdict, 'diverges', `seed ${seed}, ${wholeFields ? 'fields' : 'values'}`)
      }
    t.true(conforms >= conforming * 2 * RUNS, `${conforms} of ${2 * RUNS} conform`)
  })
