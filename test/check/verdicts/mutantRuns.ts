/** Simulates a short run of each mutant, and logs it with all fields and with fewer. */
import deepEqual from 'deep-eql'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import { lastTerm } from '../../../src/raft/Log.ts'
import type { Server } from '../../../src/raft/Server.ts'
import type { SimulationConfig } from '../../../src/sim/Config.ts'
import { completeHeaderOf } from '../../../src/sim/Simulation.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../../src/trace/Write.ts'
import { configOf, linesOf, stepsOf } from '../../mutants/killByCheck.ts'
import type { Mutant } from '../../../scripts/mutants/Mutant.ts'
import { mutants } from '../../../scripts/mutants/mutants.ts'
import type { PinnedRun } from './PinnedVerdicts.ts'

const SEEDS = 3

/** A run ends soon after the faulty step, so that most runs show a bug before it does damage. */
const LINES_AFTER_FAULT = 20

const correctRuns = new Map<string, readonly TraceLine[]>()

const correctRun = (config: SimulationConfig): readonly TraceLine[] => {
  const key = JSON.stringify(config)
  const lines = correctRuns.get(key) ?? linesOf(config, {})
  correctRuns.set(key, lines)
  return lines
}

/** Returns the first run in which the mutant behaves differently from the core, if there is one. */
const faultyRun = (mutant: Mutant) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const config = configOf(seed, mutant)
    const correct = correctRun(config)
    const steps = []
    let fault: number | undefined
    for (const step of stepsOf(config, mutant.replaces)) {
      if (fault === undefined && !deepEqual(step.line, correct[steps.length])) fault = steps.length
      steps.push(step)
      if (fault !== undefined && steps.length > fault + LINES_AFTER_FAULT) break
    }
    if (fault !== undefined) return { header: completeHeaderOf(config, { name: 'mutant' }), steps }
  }
  return undefined
}

/** Replaces a line's state with the six basic fields of the quick start. */
export const withBasicState = (
  { digest: _digest, earlierDigests: _earlier, ...line }: TraceLine,
  { currentTerm, votedFor, role, commitIndex, log }: Server,
): TraceLine => ({
  ...line,
  state: {
    currentTerm,
    votedFor,
    role: role._tag,
    commitIndex,
    lastLogIndex: log.length,
    lastLogTerm: lastTerm(log),
  },
})

export const runOf = (
  name: string,
  header: TraceHeader,
  lines: readonly TraceLine[],
): PinnedRun => ({
  name,
  sources: [textSource(name, [headerText(header), ...lines.map(lineText), ''].join('\n'))],
})

/** Yields a run for each mutant that affects one of the simulations. */
export function* faultyRuns() {
  for (const mutant of mutants) {
    const run = faultyRun(mutant)
    if (run !== undefined) yield { name: mutant.name, ...run }
  }
}

/** Yields two traces for each of the faulty runs. */
export function* mutantRuns(): Generator<PinnedRun> {
  for (const { name, header, steps } of faultyRuns()) {
    const complete = steps.map(({ line }) => line)
    const basic = steps.map(({ line, server }) => withBasicState(line, server))
    yield runOf(`${name}, complete`, header, complete)
    yield runOf(`${name}, basic`, { ...header, complete: ['steps', 'received'] }, basic)
  }
}
