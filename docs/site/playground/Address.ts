/**
 * Converts between a run and its address, the part of a link that says which run to open. An
 * address has one of these forms:
 *
 * - A scenario with semicolons instead of newlines: `cluster s1 s2;timeout s1`.
 * - The name of a scenario in `traces/scenarios`: `Commitment/Figure8e`.
 * - A mutant's counterexample: `break/MUTANT`.
 * - A counterexample up to some step, followed by any commands: `break/MUTANT@7;crash s1`.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { flatMap, left, mapLeft, right } from 'fp-ts/lib/Either.js'
import {
  runCommand,
  play,
  type ScenarioRun,
  type ScenarioProblem,
  scenarioOf,
  upTo,
} from '../../../src/sim/scenario/Run.ts'
import { counterexampleOf, isActionMoment } from './Counterexample.ts'

const COUNTEREXAMPLE = /^(break\/\w+)(?:@(\d+))?(?:;(.*))?$/

const scenarioFrom = (run: ScenarioRun): string => {
  const [first] = run
  if (!COUNTEREXAMPLE.test(first.command)) return scenarioOf(run)
  const steps = run.filter(isActionMoment).length
  const fork = { ...(run[steps] ?? first), command: `${first.command}@${steps}` }
  return scenarioOf([fork, ...run.slice(steps + 1)])
}

/** Returns the address that reproduces a run. */
export const addressOf = (run: ScenarioRun): string => scenarioFrom(run).replaceAll('\n', ';')

/** Runs a scenario. Returns Left with an error message for the first command that fails. */
export const runOf = (scenario: string): Either<string, ScenarioRun> =>
  mapLeft(({ command, message }: ScenarioProblem) =>
    command === '' ? message : `${command}: ${message}`,
  )(play(scenario))

/** Loads a scenario or counterexample file by name. Resolves to undefined if it does not exist. */
export type ScenarioLoader = (name: string) => Promise<string | undefined>

/** Returns the run at an address, or Left with an error message. Rejects if `load` does. */
export const runAt = async (
  address: string,
  load: ScenarioLoader,
): Promise<Either<string, ScenarioRun>> => {
  if (/^cluster\b/.test(address)) return runOf(address.replace(/;(?! )/g, '\n'))
  const [, name, steps, commands] = COUNTEREXAMPLE.exec(address) ?? []
  if (name !== undefined) {
    const file = await load(name)
    if (file === undefined) return left(`unknown counterexample ${name}`)
    const whole = counterexampleOf(name, file)
    const at = Number(steps ?? whole.length - 1)
    // The commands were meant for a state that this counterexample does not have.
    if (commands !== undefined && at >= whole.length)
      return left(`it names step ${at}, but the run ends at step ${whole.length - 1}`)
    return (commands?.split(';') ?? []).reduce(
      (run, command) => flatMap(run, (before) => runCommand(before, command)),
      right<string, ScenarioRun>(upTo(whole, at)),
    )
  }
  const scenario = await load(address)
  return scenario === undefined ? left(`unknown scenario ${address}`) : runOf(scenario)
}
