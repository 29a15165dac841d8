/** Compares the search that skips ahead in a batch with the search that tries every index. */
import test from 'ava'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { SMALL_BATCH } from '../../../src/check/search/Batches.ts'
import { searchLine } from '../../../src/check/search/Search.ts'
import { EXACT } from '../../../src/check/search/Strategy.ts'
import { acceptLine } from '../../../src/check/state/AcceptLine.ts'
import {
  createCheckerState,
  defaultLimits,
  learnCommands,
  statesOf,
} from '../../../src/check/state/CheckerState.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { optionsNamed } from '../../../src/raft/Server.ts'
import { defaultConfig, type SimulationConfig } from '../../../src/sim/Config.ts'
import { headerOf, simulate } from '../../../src/sim/Simulation.ts'
import { sameState } from '../../../src/tla/Embedding.ts'
import { namesOf, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import { nightlyOr, sweepSize } from '../../Sweep.ts'
import type { InMemoryTrace } from '../TestTraces.ts'

const OPTIONS: readonly (readonly OptionName[])[] = [
  ['AsynchronousStorage', 'LeaderNoOp', 'ReadIndex', 'JointConsensus'],
  ['AsynchronousStorage', 'Compaction', 'ConflictHint', 'Pipelining'],
  ['ConfigurationAppliedLate', 'LeaderNoOp', 'SingleServerChanges', 'ReadIndex'],
  ['AsynchronousStorage', 'LeaderNoOp', 'ClientSessions', 'SingleServerChanges'],
]

const withoutNames = ({ action: _one, actions: _all, args: _args, ...line }: TraceLine) => line

/**
 * Returns a run with slow disks, in which a completed write has no line unless it sends a message. The next
 * line then also covers that write. For some seeds, writes and receives name no action.
 */
const runWithBacklog = (seed: number): InMemoryTrace => {
  const options = optionsNamed(OPTIONS[seed % OPTIONS.length] ?? [])
  const config: SimulationConfig = {
    ...defaultConfig,
    servers: 3,
    voters: 3,
    steps: 250,
    seed,
    options,
    loss: 0.1,
    crash: 0.01,
    requests: 100,
    clients: options.ClientSessions ? 5 : 0,
    changes: options.JointConsensus || options.SingleServerChanges ? 3 : 0,
    snapshotEvery: 5,
    write: { least: 10, most: 60 },
  }
  const namesAll = Math.floor(seed / OPTIONS.length) % 2 === 0
  const lines = [...simulate(config)].flatMap(({ line }) => {
    const isWrite = namesOf(line).includes('CompleteWrite')
    if (isWrite && namesOf(line).length === 1 && line.sent?.length === 0) return []
    return namesAll || !(isWrite || line.message) ? line : withoutNames(line)
  })
  return { header: headerOf(config, { name: 'simulator' }), lines }
}

test('skipping ahead in every batch loses no match, and adds no state', async (t) => {
  const specFor = createSpecCache(await raftSpecification())
  let saved = 0
  for (let seed = 0; seed < sweepSize(nightlyOr(200, 16), 4); seed++) {
    const { header, lines } = runWithBacklog(seed)
    const checkerState = createCheckerState(specFor(header), header, defaultLimits)
    const { context } = checkerState
    for (const [k, line] of lines.entries()) {
      learnCommands(checkerState, line)
      const searchWith = (skipsAhead: boolean) =>
        searchLine(context, statesOf(checkerState, line.server), line, {
          limit: 1e6,
          strategy: { ...EXACT, smallUnnamedBatch: SMALL_BATCH, skipsAhead },
        })
      const [every, notable] = [searchWith(false), searchWith(true)]
      const isKnown = notable.nodes.every(({ state }) =>
        every.nodes.some((known) => sameState(known.state, state)),
      )
      if (notable.nodes.length === 0 || !isKnown) t.fail(`seed ${seed}, line ${k + 2}`)
      saved += notable.left - every.left
      acceptLine(checkerState, { line, number: k + 2 }, notable)
    }
  }
  t.true(saved > 0)
})
