/**
 * A run in the address bar, behind the `#`: as a scenario with a semicolon for each end of a line, or by the
 * name of one of `traces/`. A counterexample is `break/MUTANT`; `break/MUTANT@7;crash s1` leaves it behind step 7.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { flatMap, left, mapLeft, right } from 'fp-ts/lib/Either.js'
import {
  follow,
  play,
  type Run,
  type ScenarioProblem,
  scenarioOf,
  upTo,
} from '../../../src/sim/scenario/Run.ts'
import { counterexampleOf, isFound } from './Counterexample.ts'

/** Signs that mean the same in an address. */
const PLAIN = /%(?:3B|2C|2A|21|3F|2F|3A|40)/g

const COUNTEREXAMPLE = /^(break\/\w+)(?:@(\d+))?(?:;(.*))?$/

const textOf = (run: Run): string => {
  const [first] = run
  if (!COUNTEREXAMPLE.test(first.command)) return scenarioOf(run)
  const steps = run.filter(isFound).length
  const fork = { ...(run[steps] ?? first), command: `${first.command}@${steps}` }
  return scenarioOf([fork, ...run.slice(steps + 1)])
}

export const fragmentOf = (run: Run): string =>
  encodeURIComponent(textOf(run).replaceAll('\n', ';'))
    .replaceAll('%20', '+')
    .replace(PLAIN, decodeURIComponent)

/** Plays a scenario. @returns left: the first command that cannot be read or done, and why */
export const runOf = (scenario: string): Either<string, Run> =>
  mapLeft(({ command, message }: ScenarioProblem) =>
    command === '' ? message : `${command}: ${message}`,
  )(play(scenario))

/** What a name stands for: the text of `traces/NAME.scenario`, or of a counterexample; undefined: there is none. */
export type Shelf = (name: string) => Promise<string | undefined>

const decoded = (fragment: string): string => {
  try {
    return decodeURIComponent(fragment.replace(/^#/, '').replaceAll('+', ' '))
  } catch {
    return fragment
  }
}

/**
 * The run that an address names.
 *
 * @param fragment with or without its `#`
 * @returns null: it names none; left: what is wrong with it
 */
export const runAt = async (
  fragment: string,
  shelf: Shelf,
): Promise<Either<string, Run> | null> => {
  const text = decoded(fragment)
  if (/^cluster\b/.test(text)) return runOf(text.replace(/;(?! )/g, '\n'))
  const [, name, steps = Infinity, commands] = COUNTEREXAMPLE.exec(text) ?? []
  if (name !== undefined) {
    const found = await shelf(name)
    if (found === undefined) return left(`there is no counterexample ${name}`)
    return (commands?.split(';') ?? []).reduce(
      (run, command) => flatMap(run, (before) => follow(before, command)),
      right<string, Run>(upTo(counterexampleOf(name, found), Number(steps))),
    )
  }
  const scenario = text === '' ? undefined : await shelf(text)
  if (scenario !== undefined) return runOf(scenario)
  return text.includes('/') ? left(`there is no scenario ${text}`) : null
}
