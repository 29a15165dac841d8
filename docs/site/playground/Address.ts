/**
 * Encodes playground runs as URL fragments. A fragment has one of these forms:
 *
 * - A scenario with semicolons instead of newlines: `cluster+s1+s2;timeout+s1`.
 * - The name of a scenario in `traces/scenarios`: `Commitment/Figure8e`.
 * - Such a scenario, paused at a step: `LeaderElection/Wins@1`, or `@1:Timeout` to open an action.
 * - A mutant's counterexample: `break/MUTANT`.
 * - A counterexample up to some step, followed by commands: `break/MUTANT@7;crash+s1`.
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
} from '../scenario/Run.ts'
import { counterexampleOf, isActionMoment } from './Counterexample.ts'

/** Percent-encoded characters that are legal in a fragment, and are decoded for readability. */
const SAFE_ESCAPES = /%(?:3B|2C|2A|21|3F|2F|3A|40)/g

const COUNTEREXAMPLE = /^(break\/\w+)(?:@(\d+))?(?:;(.*))?$/

const LINKED_STEP = /@(\d+)(?::(\w+))?$/

const serializeRun = (run: ScenarioRun): string => {
  const [first] = run
  if (!COUNTEREXAMPLE.test(first.command)) return scenarioOf(run)
  const steps = run.filter(isActionMoment).length
  const fork = { ...(run[steps] ?? first), command: `${first.command}@${steps}` }
  return scenarioOf([fork, ...run.slice(steps + 1)])
}

/** Returns the URL fragment that reproduces a run, without the leading `#`. */
export const fragmentOf = (run: ScenarioRun): string =>
  encodeURIComponent(serializeRun(run).replaceAll('\n', ';'))
    .replaceAll('%20', '+')
    .replace(SAFE_ESCAPES, decodeURIComponent)

/** Runs a scenario. Returns Left with an error message for the first command that fails. */
export const runOf = (scenario: string): Either<string, ScenarioRun> =>
  mapLeft(({ command, message }: ScenarioProblem) =>
    command === '' ? message : `${command}: ${message}`,
  )(play(scenario))

/** Loads a scenario or counterexample file by name. Resolves to undefined if it does not exist. */
export type ScenarioLoader = (name: string) => Promise<string | undefined>

const decodeFragment = (fragment: string): string => {
  try {
    return decodeURIComponent(fragment.replace(/^#/, '').replaceAll('+', ' '))
  } catch {
    return fragment
  }
}

/** Returns the step and the action at which a fragment pauses its scenario, or null if none. */
export const linkedStepOf = (
  fragment: string,
): { readonly index: number; readonly action: string | null } | null => {
  const text = decodeFragment(fragment)
  const [, index, action = null] = LINKED_STEP.exec(text) ?? []
  return index === undefined || COUNTEREXAMPLE.test(text) ? null : { index: Number(index), action }
}

/**
 * Returns the run that a URL fragment describes, or Left with an error message if the fragment is
 * invalid. Returns null if the fragment is not a run at all, such as an empty string or a heading's
 * anchor. The leading `#` is optional.
 */
export const runAt = async (
  fragment: string,
  load: ScenarioLoader,
): Promise<Either<string, ScenarioRun> | null> => {
  const text = decodeFragment(fragment)
  if (/^cluster\b/.test(text)) return runOf(text.replace(/;(?! )/g, '\n'))
  const [, name, steps = Infinity, commands] = COUNTEREXAMPLE.exec(text) ?? []
  if (name !== undefined) {
    const file = await load(name)
    if (file === undefined) return left(`unknown counterexample ${name}`)
    return (commands?.split(';') ?? []).reduce(
      (run, command) => flatMap(run, (before) => runCommand(before, command)),
      right<string, ScenarioRun>(upTo(counterexampleOf(name, file), Number(steps))),
    )
  }
  const scenario = text === '' ? undefined : await load(text.replace(LINKED_STEP, ''))
  if (scenario !== undefined) return runOf(scenario)
  return text.includes('/') ? left(`unknown scenario ${text}`) : null
}
