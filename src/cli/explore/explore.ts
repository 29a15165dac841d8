/** `explore`: every reachable state of any TLA+ model, in the built-in engine or in TLC. */
import { runInNewContext } from 'node:vm'
import { Argument, Option } from 'commander'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { Exploration } from '../../report/Exploration.ts'
import { explorationToJson, showExploration, verdictOf } from '../../report/Exploration.ts'
import { count } from '../../report/Figures.ts'
import {
  explore as exploreMachine,
  type Limits,
  type Outcome,
  type Progress as SearchProgress,
} from '../../tla/Tla.ts'
import type { ExitCode } from '../ExitCode.ts'
import { FOUND, HOLDS, UNDECIDED, UNUSABLE } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { problemOfDiagnostic, showProblem } from '../Problem.ts'
import { progress } from '../progress.ts'
import { libraryOption, specOption } from '../spec/specOptions.ts'
import type { SpecFiles } from '../spec/SpecFiles.ts'
import { filesOfModel, loadMachine, moduleNameOf } from '../spec/SpecFiles.ts'
import type { CommonOptions, Subcommand } from '../Subcommand.ts'
import { integer, printJson, refuse, subcommand } from '../Subcommand.ts'
import { problemOfDistribution } from './distributed.ts'
import { findTlcJar, runTlc } from './tlc.ts'

export type ExploreOptions = CommonOptions & {
  readonly spec?: string
  readonly library: readonly string[]
  readonly engine: 'builtin' | 'tlc'
  readonly memo: boolean
  readonly workers: number
  readonly distributed?: string
  readonly out?: string
  /** Absent: as the configuration says. */
  readonly checkDeadlock?: boolean
  readonly temporal: boolean
  /** How many random runs. */
  readonly simulate?: number
  readonly depth?: number
  readonly seed?: number
  readonly maxStates?: number
  readonly maxDepth?: number
  readonly maxSeconds?: number
  readonly maxMemory?: number
}

type Result = { readonly outcome: Outcome; readonly peakMemory: number | undefined }

/** Of a random run, as in TLC. */
const DEPTH = 100
const MEGABYTE = 1_000_000

/** Options of one engine that the other would have to ignore in silence. */
const conflict = (options: ExploreOptions): Problem | undefined => {
  if (options.simulate === undefined && (options.depth ?? options.seed) !== undefined)
    return { message: '--depth and --seed concern random runs; add --simulate, or leave them out' }
  const limited = [options.maxStates, options.maxDepth, options.maxSeconds, options.maxMemory]
  if (options.engine === 'tlc') {
    if (limited.some((limit) => limit !== undefined)) {
      return { message: 'TLC knows no --max-... limits; leave them out, or use --engine builtin' }
    }
    const given = Object.entries({
      '--no-memo': !options.memo,
      '--no-temporal': !options.temporal,
      '--check-deadlock': options.checkDeadlock,
      '--simulate': options.simulate,
      '--out': options.out,
    }).find(([, value]) => value)
    return given && { message: `${given[0]} concerns --engine builtin only` }
  }
  if (options.distributed !== undefined) return { message: '--distributed needs --engine tlc' }
  return options.workers === 1
    ? undefined
    : { message: 'the built-in engine uses one worker; leave out --workers, or use --engine tlc' }
}

const limitsOf = (options: ExploreOptions, io: Io, started: number): Limits => {
  const { maxStates, maxDepth, maxSeconds, maxMemory } = options
  const reached = (): string | undefined => {
    if (maxSeconds !== undefined && io.now() - started > maxSeconds * 1000) {
      return `${maxSeconds} seconds`
    }
    return maxMemory !== undefined && io.peakMemory() > maxMemory * MEGABYTE
      ? `${maxMemory} megabytes`
      : undefined
  }
  return {
    ...(maxStates !== undefined && { states: maxStates }),
    ...(maxDepth !== undefined && { depth: maxDepth }),
    reached,
  }
}

const exitCodes: Readonly<Record<ReturnType<typeof verdictOf>, ExitCode>> = {
  holds: HOLDS,
  violated: FOUND,
  undecided: UNDECIDED,
  unusable: UNUSABLE,
}

const exploreWithTlc = async (
  files: SpecFiles,
  { workers, checkDeadlock, distributed }: ExploreOptions,
  io: Io,
): Promise<Either<Problem, Result>> => {
  const problem =
    distributed !== undefined && (await problemOfDistribution(io, files.config, distributed))
  if (problem) return left(problem)
  const jar = await findTlcJar(io)
  if (jar._tag === 'Left') return jar
  const job = {
    ...files,
    module: moduleNameOf(files.spec),
    workers,
    distributed,
    allowsDeadlock: checkDeadlock === false,
  }
  return runTlc(jar.right, job, io.cwd)
}

const showProgress = ({ generated, distinct, depth, queued }: SearchProgress): string =>
  `${count(generated)} generated, ${count(distinct)} distinct, depth ${depth}, ${count(queued)} queued`

/** What the search itself needs to end at its limit, with the counts of each action. */
const GRACE_MS = 1000
const LONGEST_MS = 2 ** 32 - 1
/** The code of the error by which Node ends a script. */
const OVER = 'ERR_SCRIPT_EXECUTION_TIMEOUT'

/** Ends work that never looks at the clock; undefined if its time was over first. */
const within = <A>(milliseconds: number, work: () => A): A | undefined => {
  const timeout = Math.ceil(Math.min(Math.max(milliseconds, 0) + GRACE_MS, LONGEST_MS))
  try {
    return runInNewContext('work()', { work }, { timeout }) as A
  } catch (error) {
    // An Error of the script's own realm, not of ours.
    const isOver = typeof error === 'object' && error && 'code' in error && error.code === OVER
    if (!isOver) throw error
    return undefined
  }
}

const exploreBuiltin = async (
  files: SpecFiles,
  options: ExploreOptions,
  io: Io,
): Promise<Either<Problem, Result>> => {
  const started = io.now()
  const machine = await loadMachine(io, files, (config) => ({
    ...config,
    checkDeadlock: options.checkDeadlock ?? config.checkDeadlock,
    isSafetyOnly: !options.temporal,
  }))
  if (machine._tag === 'Left') return machine
  for (const notice of machine.right.specification.notices) {
    const [first = '', ...rest] = showProblem(problemOfDiagnostic(notice))
    io.stderr([`note: ${first}`, ...rest])
  }
  const shown = progress(io)
  let reached = (): SearchProgress => ({ generated: 0, distinct: 0, depth: 0, queued: 0 })
  const { simulate: runs, depth = DEPTH, seed = 1 } = options
  const search = () =>
    exploreMachine(machine.right, {
      memo: options.memo,
      simulation: runs === undefined ? undefined : { runs, depth, seed },
      limits: limitsOf(options, io, started),
      progress: (now) => {
        reached = now
        shown.update(() => showProgress(now()))
      },
    })
  const { maxSeconds } = options
  const explored =
    maxSeconds === undefined ? search() : within(maxSeconds * 1000 - (io.now() - started), search)
  shown.clear()
  if (explored?._tag === 'Left') return left(problemOfDiagnostic(explored.left))
  if (options.out !== undefined && explored !== undefined && explored.right.states.length > 0) {
    // It brings the codecs of Raft along, which take longer to load than a small model to explore.
    const { writeCounterexample } = await import('./counterexampleFile.ts')
    const written = await writeCounterexample(io, options.out, machine.right, explored.right)
    if (written._tag === 'Left') return written
  }
  const outcome: Outcome = explored?.right.outcome ?? {
    module: machine.right.specification.module,
    engine: 'builtin',
    ending: { _tag: 'LimitReached', limit: `${maxSeconds ?? 0} seconds` },
    ...reached(),
    actions: undefined,
  }
  return right({ outcome, peakMemory: io.peakMemory() })
}

/** Input that gave nothing to explore is one message, as all bad input is. */
const withRun =
  (config: string) =>
  (result: Result): Either<Problem, Result> => {
    const { ending } = result.outcome
    return ending._tag === 'EvaluationError' && ending.trace.length === 0
      ? left({ file: config, ...problemOfDiagnostic(ending.diagnostic) })
      : right(result)
  }

const exploreEither = (
  config: string,
  options: ExploreOptions,
  io: Io,
): Promise<Either<Problem, Result>> => {
  const explore = options.engine === 'tlc' ? exploreWithTlc : exploreBuiltin
  return pipe(
    () => filesOfModel(io, config, options),
    TE.flatMap((files) => () => explore(files, options, io)),
    TE.flatMapEither(withRun(config)),
  )()
}

/** Explores the model that `config` describes, and prints the report or the problem. */
export const exploreAndTell = async (
  config: string,
  options: ExploreOptions,
  io: Io,
): Promise<Either<Problem, Result>> => {
  const problem = conflict(options)
  const started = io.now()
  const result = problem === undefined ? await exploreEither(config, options, io) : left(problem)
  if (result._tag === 'Left') await refuse(io, options, result.left)
  else {
    const exploration: Exploration = { ...result.right, seconds: (io.now() - started) / 1000 }
    if (options.json) await printJson(io, explorationToJson(exploration))
    else await io.stdout(showExploration(exploration))
  }
  return result
}

export const run = async (config: string, options: ExploreOptions, io: Io): Promise<ExitCode> => {
  const result = await exploreAndTell(config, options, io)
  return result._tag === 'Left' ? UNUSABLE : exitCodes[verdictOf(result.right.outcome.ending)]
}

const presentation = {
  name: 'explore',
  summary: 'explore every reachable state of a TLA+ model',
  description: [
    'Explores every reachable state of any TLA+ model, breadth first, and counts exactly as TLC does: states generated, distinct states, depth. Stops at the first violated invariant, action property or deadlock, and prints a shortest run to it. Then it checks the temporal properties, and against one prints a run that ends in a loop.',
    'The specification is X.tla beside X.cfg, or else the only .tla file in that folder. Modules are looked up beside the specification, then in each --library.',
  ].join('\n\n'),
  exits: {
    holds: 'every reachable state was examined and nothing is violated',
    found: 'an invariant, a property, an assertion or an ASSUME is violated, or a deadlock reached',
    undecided: 'a --max-... limit was reached first, or random runs found nothing',
  },
  examples: [
    [
      'raft-conformance explore spec/models/conformance/LeaderElection.cfg --spec spec/models/MCRaft.tla --library spec',
      'elections among three servers',
    ],
    ['raft-conformance explore model.cfg --engine tlc', 'the same in TLC, for a second opinion'],
  ],
} as const

const LIMITS = [
  ['--max-states <n>', 'stop, undecided, at this many distinct states'],
  ['--max-depth <n>', 'stop, undecided, before states at this depth are expanded'],
  ['--max-seconds <n>', 'stop, undecided, after this time'],
  ['--max-memory <megabytes>', 'stop, undecided, when the process has held this much'],
] as const

/** The subcommand `explore`. */
export const exploreCommand: Subcommand = (io, finish) => {
  const command = subcommand(presentation)
    .addArgument(new Argument('<cfg>', 'the configuration file, as TLC reads it'))
    .addOption(specOption())
    .addOption(libraryOption())
    .addOption(
      new Option('--engine <engine>', 'which model checker')
        .choices(['builtin', 'tlc'])
        .default('builtin'),
    )
    .option(
      '--out <file>',
      'write the counterexample: as ITF if the name ends in .json, else as a raft-trace',
    )
    .option('--check-deadlock', 'a state without a successor is a violation, whatever the cfg says')
    .option('--no-check-deadlock', 'it is none')
    .option('--no-temporal', 'leave temporal properties out; the report names them')
    .option('--simulate <runs>', 'make random runs instead of exploring all states', integer(1))
    .option('--depth <n>', `most states of a random run (default: ${DEPTH})`, integer(1))
    .option('--seed <n>', 'of the random runs (default: 1)', integer(0, 2 ** 32 - 1))
    .addOption(new Option('--no-memo', 'evaluate every step: the same counts, slower'))
    .addOption(
      new Option('--workers <n>', 'threads of TLC; the built-in engine uses one')
        .argParser(integer(1))
        .default(1),
    )
    .addOption(
      new Option(
        '--distributed [address]',
        'of TLC: let workers on other machines join at this address',
      ).preset('127.0.0.1'),
    )
  LIMITS.forEach(([flags, text]) =>
    command.addOption(new Option(flags, text).argParser(integer(1))),
  )
  return command.action(async (config: string, options: ExploreOptions) => {
    finish(await run(config, options, io))
  })
}
