/** Executes single runs of an adapter, by default in memory. */
import * as E from 'fp-ts/lib/Either.js'
import {
  executeRun,
  type Harness,
  type RunPlan,
  type RunResult,
} from '../../src/fuzz/AdapterRun.ts'
import type { RunPolicy } from '../../src/fuzz/CheckedSteps.ts'
import { createClient } from '../../src/fuzz/Client.ts'
import { recordedSchedule } from '../../src/fuzz/RecordedSchedule.ts'
import type { Inputs, ScheduleView } from '../../src/fuzz/Schedule.ts'
import { createSpecCache } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { inMemoryAdapter } from './coreAdapter.ts'

export const specFor = createSpecCache(await raftSpecification())

export const harnessFor = (respond: (line: string) => string, policy: RunPolicy = {}): Harness => ({
  client: createClient(() => inMemoryAdapter(respond), { initTimeout: 1, responseTimeout: 1 }),
  specFor,
  policy,
})

/** Executes a run, and throws if the adapter refuses the cluster or breaks the protocol. */
export const runWith = async (harness: Harness, plan: RunPlan): Promise<RunResult> => {
  const run = await executeRun(harness, plan)
  if (E.isLeft(run) || 'refused' in run.right) throw new Error(JSON.stringify(run))
  return run.right
}

export const runOn = (
  respond: (line: string) => string,
  plan: RunPlan,
  policy: RunPolicy = {},
): Promise<RunResult> => runWith(harnessFor(respond, policy), plan)

/** Returns the plan that replays lines on three servers, without a recovery. */
export const replayOf = (options: readonly OptionName[], lines: readonly TraceLine[]): RunPlan => ({
  cluster: { servers: ['s1', 's2', 's3'], options },
  schedule: recordedSchedule(lines),
  mode: 'schedule',
})

/** Returns the plan that gives a script's inputs to three servers, without a recovery. */
export const scriptOf = (
  options: readonly OptionName[],
  script: (view: ScheduleView) => Inputs<unknown>,
): RunPlan => ({
  ...replayOf(options, []),
  *schedule(view) {
    yield* script(view)
    return 0
  },
})
