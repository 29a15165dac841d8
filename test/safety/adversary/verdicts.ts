/** Runs the safety monitor on the adversary's traces. No other part of the adversary calls src. */
import { createMonitor } from '../../../src/safety/Monitor.ts'
import { type AdversaryTrace, runAdversary } from './runAdversary.ts'
import { correctSwitches } from './Switches.ts'
import { thin } from './thin.ts'

export const monitorTrace = ({ header, lines }: AdversaryTrace) => {
  const file = 'adversary'
  const monitor = createMonitor(header, header.order ?? 'causal', () => ({ file, line: 1 }))
  for (const [k, line] of lines.entries()) monitor.add(line, { file, line: k + 2 })
  return monitor.finish()
}

export const correctRun = (seed: number) => runAdversary(seed, correctSwitches(seed), 200)

/** Describes any damage in a correct run, and any violation in its full or thinned traces. */
export const alarmsOf = (seed: number, thinnings: number): readonly string[] => {
  const run = correctRun(seed)
  const describe = (name: string, trace: AdversaryTrace) =>
    monitorTrace(trace).violations.map(
      ({ rule, message, witness }) =>
        `seed ${seed}, ${name}, lines ${witness.map(({ line }) => line).join()}: ${rule}: ${message}`,
    )
  const seeds = Array.from({ length: thinnings }, (_, k) => 100 * seed + k)
  return [
    ...(run.damage === undefined ? [] : [`seed ${seed}: ${run.damage}`]),
    ...describe('full trace', run),
    ...seeds.flatMap((each) => describe(`thinning ${each}`, thin(run, each))),
  ]
}
