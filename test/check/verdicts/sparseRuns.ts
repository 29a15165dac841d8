/** Logs runs in the sparse ways for which `check` may doubt a failure. */
import type { Server } from '../../../src/raft/Server.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { fromMessages, type HeaderAndLines, REMOVALS, without } from '../runs/Removals.ts'
import { runOf, withBasicState } from './mutantRuns.ts'
import type { PinnedRun } from './PinnedVerdicts.ts'

const STYLES = {
  'no sent or matchIndex': (trace: HeaderAndLines) =>
    fromMessages('matchIndex')(REMOVALS.sent(trace)),
  'no messages': (trace: HeaderAndLines) => REMOVALS.message(REMOVALS.sent(trace)),
}

interface SimulatedRun {
  readonly name: string
  readonly header: TraceHeader
  readonly steps: readonly { readonly line: TraceLine; readonly server: Server }[]
}

/** Returns a run in each style, with the six basic fields and without a declared order. */
export const sparseRuns = ({ name, header, steps }: SimulatedRun): readonly PinnedRun[] => {
  const basic = steps.map(({ line, server }) => withBasicState(line, server))
  return Object.entries(STYLES).map(([style, remove]) => {
    const [sparse, ...lines] = remove([without(header, 'order', 'complete'), ...basic])
    return runOf(`${name}, ${style}`, sparse, lines)
  })
}

/** Writes the lines of one server only at every tenth line of the file, as a buffered logger does. */
export const withLateLines = (run: SimulatedRun, id: string): SimulatedRun => {
  const position = ({ line }: SimulatedRun['steps'][number], k: number): number =>
    line.server === id ? Math.ceil(k / 10) * 10 + 0.5 : k
  const steps = run.steps
    .map((step, k) => ({ step, at: position(step, k) }))
    .toSorted((a, b) => a.at - b.at)
    .map(({ step }) => step)
  return { ...run, name: `${run.name} with late lines`, steps }
}
