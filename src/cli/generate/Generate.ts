/** The `generate` command, which writes behaviors of the specification as raft-traces. */
import { Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { lengthOf } from '../../generate/Behavior.ts'
import type { GeneratedTrace } from '../../generate/GeneratedTrace.ts'
import type { GoalProgress } from '../../generate/GoalSearch.ts'
import { constantAdvice, optionAdvice, spellingAdvice } from '../../generate/GoalAdvice.ts'
import { maxLogOf } from '../../generate/Model.ts'
import { count, plural } from '../../report/Format.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { type ExitCode, EXIT_INCONCLUSIVE, EXIT_OK } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { raftOptions } from '../raftOptions.ts'
import { statusOrLog } from '../statusLine.ts'
import {
  type CommandHelp,
  type CommonOptions,
  integer,
  outputPath,
  printJson,
  reportProblem,
  type Subcommand,
  subcommand,
} from '../Subcommand.ts'
import { directoryOutput, fileOutput, standardOutput, type TraceOutput } from './Output.ts'
import {
  DEFAULT_SETTINGS,
  type GoalTrace,
  randomTraces,
  type TraceSettings,
  traceToGoals,
} from './Traces.ts'

type GenerateOptions = CommonOptions &
  TraceSettings & {
    readonly runs?: number
    readonly goal?: readonly string[]
    readonly out?: string
  }

const MAX_SERVERS = 9
const MAX_STEPS = 10_000

/** The traces of `--runs` stay in memory until all of them can be written. */
const MAX_TOTAL_STEPS = 200_000

/** Returns an error message if the options conflict. */
const findConflict = (options: GenerateOptions): string | undefined => {
  const { servers, voters = servers, steps, runs, out, json } = options
  if (voters > servers)
    return `--voters ${voters} exceeds the number of servers; use a value from 1 to ${servers} or increase --servers`
  if (runs !== undefined && out === undefined)
    return '--runs writes one file per trace; add --out DIRECTORY'
  if (runs !== undefined && runs * steps > MAX_TOTAL_STEPS)
    return `--runs and --steps ask for ${count(runs * steps)} steps, expected at most ${count(MAX_TOTAL_STEPS)}; run the command several times with different seeds`
  if (!Number.isSafeInteger(options.seed + (runs ?? 0)))
    return '--seed is too large to give each run its own seed; use a smaller one'
  return json && out === undefined
    ? '--json and the trace cannot both use standard output; add --out FILE'
    : undefined
}

const outputOf = (io: Io, { out, runs }: GenerateOptions): TraceOutput => {
  if (out === undefined) return standardOutput(io)
  return runs === undefined ? fileOutput(io, out) : directoryOutput(io, out)
}

/** Names a goal in a message, given its 0-based position. */
const goalName = (goals: readonly string[], goal: number): string =>
  goals.length === 1 ? 'the goal' : `goal ${goal + 1} of ${goals.length}`

const summaryOf = ({ out, runs, goal }: GenerateOptions, steps: number): string => {
  const traces = runs === undefined ? 'a trace' : plural(runs, 'trace')
  const reached =
    goal?.length === 1 ? 'The last step reaches the goal' : 'It reaches the goals in order'
  const ending = goal === undefined ? '' : ` ${reached}.`
  return `Wrote ${traces} with ${runs === undefined ? '' : 'a total of '}${plural(steps, 'step')} of spec/Raft.tla to ${out ?? 'standard output'}.${ending}`
}

/** Writes the traces, prints a summary and returns the exit code. */
const writeTraces = async (
  traces: readonly GeneratedTrace[],
  options: GenerateOptions,
  io: Io,
): Promise<ExitCode> => {
  const written = await outputOf(io, options).write(traces)()
  if (E.isLeft(written)) return reportProblem(io, options, written.left)
  const described = written.right.map(({ file, trace }) => ({
    file,
    steps: trace.lines.length,
    command: trace.header.note,
  }))
  const steps = described.reduce((sum, trace) => sum + trace.steps, 0)
  io.stderr([summaryOf(options, steps)])
  if (options.json) await printJson(io, { verdict: 'generated', traces: described })
  return EXIT_OK
}

const generateRandom = async (options: GenerateOptions, io: Io): Promise<ExitCode> => {
  const { runs = 1 } = options
  const status = statusOrLog(io)
  const traces = await randomTraces(io, options, runs, (done) => {
    status.update(() => `generating: trace ${count(done + 1)} of ${count(runs)}`)
  })
  status.clear()
  return E.isLeft(traces)
    ? reportProblem(io, options, traces.left)
    : writeTraces(traces.right, options, io)
}

const progressText = (
  goals: readonly string[],
  { goal, runs, maxRuns, shortest }: GoalProgress,
): string =>
  shortest === undefined
    ? `searching: ${count(runs)} of at most ${plural(maxRuns, 'run')} for ${goalName(goals, goal)}`
    : `shrinking: the shortest trace to ${goalName(goals, goal)} so far has ${plural(lengthOf(shortest), 'step')}`

/** Explains that no run reached a goal, and returns exit code 3. */
const reportUnreached = async (
  { goal, runs }: GoalTrace,
  advice: readonly string[],
  options: GenerateOptions,
  io: Io,
): Promise<ExitCode> => {
  const { steps, goal: goals = [] } = options
  const subject = goals.length === 1 ? 'The goal' : `Goal ${goal + 1} of ${goals.length}`
  const maxLog = maxLogOf(options)
  io.stderr([
    `${subject} was not reached in ${plural(runs, 'random run')} of up to ${plural(steps, 'step')}, with logs of at most ${maxLog} entries. No trace was written.`,
    ...(goals.length === 1 ? [] : [`  ${goals[goal] ?? ''}`]),
    ...(advice.length > 0
      ? advice
      : [
          'It may be unreachable or only rare. Check --options and --servers, put an easier --goal before it, or try another --seed, or more --steps for longer runs and logs.',
        ]),
  ])
  if (options.json)
    await printJson(io, { verdict: 'inconclusive', goal: goal + 1, runs, steps, maxLog, advice })
  return EXIT_INCONCLUSIVE
}

const generateToGoals = async (
  goals: readonly string[],
  options: GenerateOptions,
  io: Io,
): Promise<ExitCode> => {
  const advice = goals.map((goal) => [
    ...optionAdvice(goal, options.options),
    ...spellingAdvice(goal),
    ...constantAdvice(goal, options.servers),
  ])
  const warnings = [...new Set(advice.flat())].map((sentence) => `warning: ${sentence}`)
  const status = statusOrLog(io)
  const result = await traceToGoals(io, options, goals, (progress) => {
    // The user should not have to wait for the end of a search that is likely to fail.
    if (progress.shortest === undefined && warnings.length > 0) io.stderr(warnings.splice(0))
    status.update(() => progressText(goals, progress))
  })
  status.clear()
  if (E.isLeft(result)) return reportProblem(io, options, result.left)
  const { goal, trace } = result.right
  return trace === undefined
    ? reportUnreached(result.right, advice[goal] ?? [], options, io)
    : writeTraces([trace], options, io)
}

const run = async (options: GenerateOptions, io: Io): Promise<ExitCode> => {
  const conflict = findConflict(options)
  if (conflict !== undefined) return reportProblem(io, options, { message: conflict })
  const prepared = await outputOf(io, options).prepare()
  if (E.isLeft(prepared)) return reportProblem(io, options, prepared.left)
  const { goal } = options
  return goal === undefined ? generateRandom(options, io) : generateToGoals(goal, options, io)
}

const help: CommandHelp = {
  name: 'generate',
  summary: 'generate traces from the specification',
  description: `Write a behavior of the TLA+ specification as a raft-trace, with one line per action. The same
options always produce the same trace, and its header records the command. Replay a trace on the reference
implementation with "conform FILE", or view it with "check FILE --html REPORT". "fuzz --adapter COMMAND FILE"
replays a trace, or a directory of them, on another Raft. That suits short traces, because the result is
inconclusive unless that Raft follows at least one of them to the end.

By default, the behavior is random. With --goal, it is a short behavior whose last step reaches the goal.
It is found by shrinking random runs, so a shorter one may exist. For a longer scenario, repeat --goal with
one goal per event. Each search continues from the end of the previous one.

A goal is a TLA+ formula on one line, about a state or, with primes or actions, about a step. It can use
variables such as role[i], currentTerm[i], commitIndex[i] and log[i][k].term, operators such as LastIndex(i)
and LastTerm(i), and actions such as BecomeLeader(i) and Restart(i). The servers are "s1", "s2" and so on,
and the commands are "x" and "y". See "Goals" in docs/reference/command-line.md for the vocabulary, and
traces/golden/README.md for commands that generate the paper's scenarios, such as Figures 7 and 8.`,
  exits: {
    ok: 'the traces were written',
    invalidInput: 'invalid input, such as an error in a goal',
    inconclusive: 'a goal was not reached, and no trace was written',
  },
  examples: [
    [
      String.raw`raft-conformance generate --options Compaction --goal '\E i \in Server : InstallsSnapshot(i)' -o snapshot.ndjson`,
      'write a trace in which a follower installs a snapshot',
    ],
    [
      `raft-conformance generate --goal 'commitIndex["s2"] > 1' -o commit.ndjson`,
      'write a trace in which s2 learns that two entries are committed',
    ],
    [
      String.raw`raft-conformance generate --goal "\E i \in Server : Len(log'[i]) < Len(log[i])"`,
      'print a trace whose last step shortens a log',
    ],
    [
      `raft-conformance generate --goal 'commitIndex["s1"] > 0' --goal 'Restart("s1")' --goal 'BecomeLeader("s2")'`,
      'print a trace in which s1 commits an entry and crashes, and s2 takes over',
    ],
    [
      'raft-conformance generate --servers 5 --voters 3 --options JointConsensus --runs 10 -o runs',
      'write ten random traces with membership changes to a new directory',
    ],
    [
      "raft-conformance fuzz --adapter 'RAFT_BUG=CommitsOldTerm python3 examples/adapters/raft.py' traces/golden/safety/figure-8.ndjson",
      'in a clone, find a bug in a Python Raft with a generated trace',
    ],
  ],
}

const OPTION_LIST: readonly Option[] = [
  new Option('--servers <n>', 'number of servers')
    .argParser(integer(1, MAX_SERVERS))
    .default(DEFAULT_SETTINGS.servers),
  new Option(
    '--voters <n>',
    'number of initial voters; the other servers can join later (default: all servers)',
  ).argParser(integer(1, MAX_SERVERS)),
  new Option('--options <names>', `comma-separated Raft options to enable: ${OPTIONS.join(', ')}`)
    .argParser(raftOptions)
    .default(DEFAULT_SETTINGS.options, 'none'),
  new Option(
    '--goal <formula>',
    'TLA+ formula that a state or a step must satisfy; repeat it to reach several goals in order',
  ).argParser((formula, earlier: readonly string[] | undefined) => [...(earlier ?? []), formula]),
  new Option(
    '--runs <n>',
    'number of random traces, with consecutive seeds, to write to a directory',
  )
    .argParser(integer(1))
    .conflicts('goal'),
  new Option('--steps <n>', 'number of steps in each random run')
    .argParser(integer(1, MAX_STEPS))
    .default(DEFAULT_SETTINGS.steps),
  new Option('--seed <n>', 'random seed').argParser(integer(0)).default(DEFAULT_SETTINGS.seed),
  new Option(
    '-o, --out <path>',
    'write to a file that is new, empty or written by generate or, with --runs, to a new or empty directory',
  ).argParser(outputPath),
]

export const generateCommand: Subcommand = (io, finish) =>
  OPTION_LIST.reduce((command, option) => command.addOption(option), subcommand(help)).action(
    async (options: GenerateOptions) => {
      finish(await run(options, io))
    },
  )
