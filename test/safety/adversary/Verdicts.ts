/** Runs the safety monitor on the adversary's traces. No other part of the adversary calls src. */
import { monitorLines } from '../ScriptedTraces.ts'
import { type AdversaryTrace, runAdversary } from './runAdversary.ts'
import { correctSwitches } from './Switches.ts'
import { thin } from './thin.ts'

export const monitorTrace = ({ header, lines }: AdversaryTrace) => monitorLines(lines, header)

export const correctRun = (seed: number) => runAdversary(seed, correctSwitches(seed), 200)

/** Describes any broken rule in a correct run, and any violation in its full or thinned traces. */
export const alarmsOf = (seed: number, thinnings: number): readonly string[] => {
  const run = correctRun(seed)
  const describe = (name: string, trace: AdversaryTrace) =>
    monitorTrace(trace).violations.map(
      ({ rule, message, witness }) =>
        `seed ${seed}, ${name}, lines ${witness.map(({ line }) => line).join()}: ${rule}: ${message}`,
    )
  const seeds = Array.from({ length: thinnings }, (_, k) => 100 * seed + k)
  return [
    ...[...run.broken.keys()].map((rule) => `seed ${seed}: the oracle reports ${rule}`),
    ...describe('full trace', run),
    ...seeds.flatMap((each) => describe(`thinning ${each}`, thin(run, each))),
    ...describe('trace with clients', run.clients),
    ...seeds.flatMap((each) => describe(`thinning ${each} with clients`, thin(run.clients, each))),
  ]
}
