/** Random traces of the specification that together use every option. */
import * as E from 'fp-ts/lib/Either.js'
import { randomTraces, type TraceSettings } from '../../src/cli/generate/Traces.ts'
import type { GeneratedTrace } from '../../src/generate/GeneratedTrace.ts'
import type { ActionName } from '../../src/raft/Actions.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { specIo } from '../cli/specIo.ts'

const CLUSTERS: readonly Omit<TraceSettings, 'seed' | 'steps'>[] = [
  { servers: 3, options: [] },
  {
    servers: 4,
    voters: 3,
    options: ['ConflictHint', 'Pipelining', 'JointConsensus', 'CatchUp', 'AsynchronousStorage'],
  },
  {
    servers: 3,
    voters: 2,
    options: ['LeaderNoOp', 'SingleServerChanges', 'ConfigurationAppliedLate', 'ProgressReset'],
  },
  {
    servers: 3,
    options: ['PreVote', 'CheckQuorum', 'LeadershipTransfer', 'ReadIndex', 'LeaseRead'],
  },
  { servers: 3, options: ['Compaction', 'ClientSessions'] },
]

/** The number of runs per cluster with which every action occurs. */
export const RUNS_FOR_EVERY_ACTION = 6

/** Returns `runs` random traces for each of a few clusters. */
export const tracesWithAllOptions = async (runs: number): Promise<readonly GeneratedTrace[]> => {
  const traces: GeneratedTrace[] = []
  for (const cluster of CLUSTERS) {
    const generated = await randomTraces(specIo({}).io, { ...cluster, seed: 1, steps: 400 }, runs)
    if (E.isLeft(generated)) throw new Error(generated.left.message)
    traces.push(...generated.right)
  }
  return traces
}

export const actionsMissingFrom = (traces: readonly GeneratedTrace[]): readonly ActionName[] => {
  const taken = new Set(traces.flatMap(({ lines }) => lines.map(({ action }) => action)))
  return ACTIONS.filter((action) => !taken.has(action))
}
