/** Generates traces from the specification in this package, without printing or writing them. */
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { makeWalker, randomBehavior } from '../../generate/Behavior.ts'
import { type GeneratedTrace, traceOf } from '../../generate/GeneratedTrace.ts'
import { compileGoals, type GoalError } from '../../generate/Goal.ts'
import { type GoalProgress, searchForGoals } from '../../generate/GoalSearch.ts'
import {
  BASE_MODULE,
  type ModelSettings,
  modelText,
  type SpecSources,
} from '../../generate/Model.ts'
import { attempt, compileSpecification, loadSpecification } from '../../tla/Embedding.ts'
import type { Io } from '../io/Io.ts'
import { type Problem, problemOfDiagnostic } from '../Problem.ts'
import { shellQuote } from '../shellQuote.ts'
import { readGrammar } from '../spec/Grammar.ts'
import { readModules } from '../spec/SpecFiles.ts'

/** The settings that determine a trace. */
export interface TraceSettings extends ModelSettings {
  readonly seed: number
}

export const DEFAULT_SETTINGS: TraceSettings = { servers: 3, options: [], steps: 400, seed: 1 }

/** Returns the command line that generates a trace again. Of the defaults, it has only the seed. */
const commandOf = (settings: TraceSettings, goals: readonly string[] = []): string => {
  const { servers, voters = servers, options, steps, seed } = settings
  const args = [
    ...(servers === DEFAULT_SETTINGS.servers ? [] : ['--servers', `${servers}`]),
    ...(voters === servers ? [] : ['--voters', `${voters}`]),
    ...(options.length === 0 ? [] : ['--options', options.join()]),
    ...(steps === DEFAULT_SETTINGS.steps ? [] : ['--steps', `${steps}`]),
    '--seed',
    `${seed}`,
    ...goals.flatMap((goal) => ['--goal', goal]),
  ]
  return `raft-conformance generate ${args.map(shellQuote).join(' ')}`
}

const readSources = (io: Io): TE.TaskEither<Problem, SpecSources> => {
  const library = join(io.packageRoot, 'spec')
  const spec = join(library, 'models', `${BASE_MODULE}.tla`)
  return pipe(
    TE.Do,
    TE.bind('read', () => () => readModules(io, { spec, libraries: [library] })),
    TE.bindW('grammar', () => TE.fromTask(readGrammar)),
  )
}

/**
 * Returns the traces of `runs` random behaviors, which have consecutive seeds from `settings.seed` on.
 * Each has `settings.steps` lines. Returns a `Problem` if the specification cannot be read or evaluated.
 *
 * @param onProgress receives the number of traces so far
 */
export const randomTraces = (
  io: Io,
  settings: TraceSettings,
  runs: number,
  onProgress?: (done: number) => void,
): Promise<E.Either<Problem, readonly GeneratedTrace[]>> => {
  const generate = (sources: SpecSources): readonly GeneratedTrace[] => {
    const walker = makeWalker(compileSpecification(loadSpecification(modelText(sources, settings))))
    return Array.from({ length: runs }, (_, done) => {
      onProgress?.(done)
      const seed = settings.seed + done
      const { behavior } = randomBehavior(walker, { seed, steps: settings.steps })
      return traceOf(walker, behavior, { seed, note: commandOf({ ...settings, seed }) })
    })
  }
  return pipe(
    readSources(io),
    TE.flatMapEither((sources) =>
      pipe(
        attempt(() => generate(sources)),
        E.mapLeft(problemOfDiagnostic),
      ),
    ),
  )()
}

/** Returns true if a goal has one of JavaScript's logical or equality operators outside its strings. */
const hasJavaScriptOperator = (goal: string): boolean => {
  const code = goal.replace(/"[^"]*"/g, '""')
  // TLA+ itself uses == in the definitions of a LET, and ! before the path in an EXCEPT.
  return /&&|\|\||===|!(?!\s*[[.])/.test(code) || code.replace(/\bLET\b.*\bIN\b/, '').includes('==')
}

/** Returns advice on a server's ID without quotes or on JavaScript's operators, or else an empty string. */
const hintFor = (goal: string, column: number): string => {
  const [id] = /^s\d\b/.exec(goal.slice(column - 1)) ?? []
  if (id !== undefined) return ` A server's ID is a string, so write "${id}".`
  return hasJavaScriptOperator(goal)
    ? String.raw` In TLA+, write = for ==, # for !=, ~ for !, /\ for && and \/ for ||.`
    : ''
}

/** Returns a problem that quotes the goal's first line, with a caret under the error. */
const problemOfGoal = (
  goals: readonly string[],
  { goal, column, message, code }: GoalError,
): Problem => {
  const formula = goals[goal] ?? ''
  const option = goals.length === 1 ? '--goal' : `--goal ${goal + 1} of ${goals.length}`
  return {
    message: `${option}, column ${column}: ${message}${hintFor(formula, column)}`,
    ...(code !== undefined && { code }),
    details: [formula.replace(/\p{Cc}.*/su, ''), '^'.padStart(column)],
  }
}

/** The result of a search for goals. */
export interface GoalTrace {
  /** The 0-based position of the furthest goal that the search tried. */
  readonly goal: number
  /** The number of random runs in the failed attempts at that goal. */
  readonly runs: number
  /** The trace, or undefined if no run reached that goal. */
  readonly trace: GeneratedTrace | undefined
}

/**
 * Searches for a short trace that reaches `goals` in order. Each is a TLA+ formula about a state or a step.
 * Returns a `Problem` that points into the formula if a goal is invalid.
 */
export const traceToGoals = (
  io: Io,
  settings: TraceSettings,
  goals: readonly string[],
  onProgress: (progress: GoalProgress) => void,
): Promise<E.Either<Problem, GoalTrace>> => {
  const { seed, steps } = settings
  const origin = { seed, note: commandOf(settings, goals) }
  const generate = (sources: SpecSources): E.Either<Problem, GoalTrace> =>
    pipe(
      compileGoals(sources, settings, goals),
      E.flatMap((compiled) => searchForGoals(compiled, { seed, steps, onProgress })),
      E.mapLeft((error) => problemOfGoal(goals, error)),
      E.map(({ walker, goal, runs, shortest }) => ({
        goal,
        runs,
        trace: shortest && traceOf(walker, shortest, origin),
      })),
    )
  return pipe(readSources(io), TE.flatMapEither(generate))()
}
