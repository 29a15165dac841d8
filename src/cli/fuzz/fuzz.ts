/** The `fuzz` command, which drives an implementation through its adapter and looks for bugs. */
import { resolve } from 'node:path'
import { InvalidArgumentError, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { failureName, type Harness } from '../../adapter/AdapterRun.ts'
import { type AdapterFailure, type AdapterTimeouts, createClient } from '../../adapter/Client.ts'
import {
  fuzz,
  type FuzzFinding,
  type FuzzPhase,
  type FuzzResults,
  type FuzzSettings,
  fuzzVerdict,
  PHASES,
  replayRuns,
} from '../../adapter/Fuzz.ts'
import { gallery } from '../../adapter/gallery/Gallery.ts'
import { clusterOf } from '../../adapter/Transcript.ts'
import { createSpecCache } from '../../check/RaftModel.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import { abbreviate } from '../../report/Format.ts'
import { fuzzResultsToJson, showFuzzResults } from '../../report/Fuzz.ts'
import { initText } from '../../trace/Adapter.ts'
import { MAX_LINE_LENGTH } from '../../trace/read.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { VERDICT_CODES } from '../check/check.ts'
import type { ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { statusLine } from '../statusLine.ts'
import { acceptOption, waiveOption } from '../raftOptions.ts'
import {
  type CommonOptions,
  integer,
  printJson,
  reportProblem,
  subcommand,
  type Subcommand,
} from '../Subcommand.ts'
import { readSavedRuns, readVectors } from './fuzzInputs.ts'

interface FuzzOptions extends CommonOptions, AdapterTimeouts {
  readonly adapter: string
  readonly seconds: number
  readonly runs?: number
  readonly seed: number
  readonly only?: readonly FuzzPhase[]
  readonly accept: readonly string[]
  readonly waive: readonly string[]
  readonly strict?: true
  readonly verbose?: true
  readonly save?: string
}

/** The default time limits for a response, in seconds. */
const INIT_TIMEOUT = 60
const RESPONSE_TIMEOUT = 10

/** Without a terminal, as in CI, a line of progress is printed this often. */
const LOG_INTERVAL_MS = 10_000

const isGalleryTest = (name: string): boolean => gallery.some((bug) => bug.name === name)

const settingsOf = (
  options: FuzzOptions,
  io: Io,
  show: (text: () => string) => void,
): FuzzSettings => {
  const { seed, seconds, runs, only = PHASES, accept } = options
  const startMs = io.now()
  let loggedMs = startMs
  return {
    seed,
    phases: only,
    continues: (done) => (runs === undefined ? io.now() - startMs < 1000 * seconds : done < runs),
    acceptedBugs: accept.filter(isGalleryTest),
    now: io.now,
    onProgress: (status) => {
      const text = (): string => `${Math.round((io.now() - startMs) / 1000)} s: ${status}`
      show(text)
      if (io.stderrIsTerminal || io.now() - loggedMs < LOG_INTERVAL_MS) return
      loggedMs = io.now()
      io.stderr([text()])
    },
  }
}

const problemOf = ({ message, request, stderr }: AdapterFailure): Problem => ({
  message: `the adapter failed: ${message}`,
  details: [
    `request: ${abbreviate(request, 1000)}`,
    ...(stderr === ''
      ? []
      : ['last lines of its standard error:', ...stderr.trimEnd().split('\n')]),
  ],
})

/** Fuzzes the implementation, or replays `files` on it if there are any. */
const test = async (
  files: readonly string[],
  options: FuzzOptions,
  io: Io,
): Promise<E.Either<Problem, FuzzResults>> => {
  const [traces, vectors] = [await readSavedRuns(io, files), await readVectors(io)]
  if (E.isLeft(traces)) return traces
  if (E.isLeft(vectors)) return vectors
  const { adapter, accept, waive, strict = false } = options
  const harness: Harness = {
    client: createClient(() => io.spawnAdapter(adapter, MAX_LINE_LENGTH), options),
    specFor: createSpecCache(await raftSpecification()),
    policy: { accept: accept.filter((name) => !isGalleryTest(name)), waive, strict },
  }
  const line = statusLine(io)
  const settings = settingsOf(options, io, line.update)
  const testing =
    files.length > 0
      ? replayRuns(harness, settings, traces.right)
      : fuzz(harness, settings, vectors.right)
  const results = await testing.finally(() => {
    line.clear()
    return harness.client.close()
  })
  if (E.isLeft(results)) return E.left(problemOf(results.left))
  const { sizes, rejection = '' } = results.right.supported ?? {}
  return sizes?.length === 0
    ? E.left({ message: `the adapter refused every cluster: ${rejection}` })
    : results
}

/** Quotes an argument for a POSIX shell, unless it has only harmless characters. */
const quoted = (argument: string): string =>
  /^[\w./,:=@-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", String.raw`'\''`)}'`

const replayCommandOf = (io: Io, options: FuzzOptions, file: string): string => {
  const { adapter, accept, waive, strict, initTimeout, responseTimeout } = options
  const args = [
    ...['fuzz', '--adapter', adapter],
    ...(accept.length > 0 ? ['--accept', accept.join()] : []),
    ...(waive.length > 0 ? ['--waive', waive.join()] : []),
    ...(strict ? ['--strict'] : []),
    ...(initTimeout === INIT_TIMEOUT ? [] : ['--init-timeout', String(initTimeout)]),
    ...(responseTimeout === RESPONSE_TIMEOUT
      ? []
      : ['--response-timeout', String(responseTimeout)]),
    file,
  ]
  return [io.program, ...args.map(quoted)].join(' ')
}

/** Returns a file name for a failure that is unused or already has this text, so that nothing is lost. */
const chooseFileName = async (io: Io, failure: string, text: string): Promise<string> => {
  for (let k = 1; ; k++) {
    const file = `fuzz-${failure.replace(/[^\w.-]/g, '-')}${k === 1 ? '' : `-${k}`}.ndjson`
    if (!(await io.isFile(file)) || E.toUnion(await io.readText(file)) === text) return file
  }
}

/** Returns a problem if `--save` names a file that is an input or cannot be written. */
const findSaveProblem = async (io: Io, { save: file }: FuzzOptions, inputs: readonly string[]) => {
  if (file === undefined) return undefined
  if (inputs.some((input) => resolve(io.cwd, input) === resolve(io.cwd, file)))
    return { file, message: '--save would overwrite this input; choose another name' }
  const sink = await io.createText(file)
  if (E.isLeft(sink)) return sink.left
  await sink.right.discard()
  return undefined
}

/** Saves the failing run. Returns its file and the command that replays it. */
const save = async (io: Io, options: FuzzOptions, finding: FuzzFinding) => {
  const { header, lines } = finding.run
  if (lines.length === 0) {
    const request = initText(clusterOf(header))
    return { file: '', replayCommand: `echo ${quoted(request)} | sh -c ${quoted(options.adapter)}` }
  }
  const text = [headerText(header), ...lines.map(lineText), ''].join('\n')
  const name = failureName(finding.run, options.strict) ?? finding.knownBug?.name ?? 'failure'
  const file = options.save ?? (await chooseFileName(io, name, text))
  const saved = await io.writeText(file, text)
  // The finding matters more than the file, so a failed write does not change the exit code.
  if (E.isLeft(saved)) io.stderr([`could not save the run to ${file}: ${saved.left.message}`])
  return { file, replayCommand: replayCommandOf(io, options, file) }
}

const runFuzz = async (
  files: readonly string[],
  options: FuzzOptions,
  io: Io,
): Promise<ExitCode> => {
  const problem = await findSaveProblem(io, options, files)
  const results = problem ? E.left(problem) : await test(files, options, io)
  if (E.isLeft(results)) return reportProblem(io, options, results.left)
  const { finding } = results.right
  const context = {
    strict: options.strict === true,
    verbose: options.verbose === true,
    ...(finding === undefined ? { file: '', replayCommand: '' } : await save(io, options, finding)),
  }
  if (options.json) await printJson(io, fuzzResultsToJson(results.right, context))
  else await io.stdout(showFuzzResults(results.right, context))
  return VERDICT_CODES[fuzzVerdict(results.right)]
}

const help = {
  name: 'fuzz',
  summary: 'find bugs in your implementation by driving it through an adapter',
  description: `Find bugs in your implementation by driving it one step at a time. An adapter is a program in any
language that reads inputs from standard input and reports the resulting state and messages. See
docs/check/adapters.md for instructions.

The command tests for bugs that other implementations have had, runs the test vectors, and then
searches with random clusters and faults. It shrinks the first failing run, saves it as a trace, and
draws it. With traces as arguments, it only replays their inputs.`,
  exits: {
    ok: 'no bug was found',
    failed: 'the implementation violates a safety rule, deviates, gets stuck, crashes or hangs',
    invalidInput: 'invalid input, or the adapter did not start or broke the protocol',
    inconclusive: 'inconclusive: too little could be tested',
  },
  examples: [
    ['raft-conformance fuzz --adapter "python3 adapter.py"', 'look for bugs for one minute'],
    [
      'raft-conformance fuzz --adapter ./adapter --seconds 3600 --seed 7',
      'search for an hour, with other runs',
    ],
    ['raft-conformance fuzz --adapter ./adapter fuzz-SingleVote.ndjson', 'replay a saved run'],
  ],
} as const

const phases = (text: string): readonly FuzzPhase[] =>
  text.split(',').map((name) => {
    const phase = PHASES.find((each) => each === name)
    if (phase === undefined) throw new InvalidArgumentError(`Expected any of ${PHASES.join(', ')}.`)
    return phase
  })

const fuzzOptions = (): readonly Option[] => [
  new Option('--adapter <command>', 'shell command that starts the adapter').makeOptionMandatory(),
  new Option('--seconds <n>', 'time after which the search starts no further run')
    .argParser(integer(1))
    .default(60),
  new Option('--runs <n>', 'number of runs in the search, instead of a time limit')
    .argParser(integer(1))
    .conflicts('seconds'),
  new Option('--seed <n>', 'random seed, which determines the sequence of runs')
    .argParser(integer(0))
    .default(1),
  new Option('--only <phases>', `comma-separated phases to run: ${PHASES.join(', ')}`).argParser(
    phases,
  ),
  new Option(
    '--save <file>',
    'file for the failing run (default: fuzz-NAME.ndjson, named after the failure)',
  ),
  acceptOption(isGalleryTest),
  waiveOption(),
  new Option('--strict', 'fail on benign deviations too, unless they are accepted'),
  new Option('--verbose', 'show the whole run, every gallery test, and the details of a finding'),
  new Option('--init-timeout <seconds>', 'time limit for the adapter to create a cluster')
    .argParser(integer(1, 3600))
    .default(INIT_TIMEOUT),
  new Option('--response-timeout <seconds>', 'time after which a step counts as a hang')
    .argParser(integer(1, 3600))
    .default(RESPONSE_TIMEOUT),
]

export const fuzzCommand: Subcommand = (io, finish) => {
  const command = subcommand(help).argument(
    '[traces...]',
    'traces whose inputs to replay, such as a saved run',
  )
  for (const option of fuzzOptions()) command.addOption(option)
  return command.action(async (files: readonly string[], options: FuzzOptions) => {
    finish(await runFuzz(files, options, io))
  })
}
