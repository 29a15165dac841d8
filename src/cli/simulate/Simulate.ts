import { InvalidArgumentError, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import type { RangeMs } from '../../host/HostSettings.ts'
import { optionsNamed } from '../../raft/Server.ts'
import { count, plural } from '../../report/Format.ts'
import { type SimulationConfig, defaultConfig, serverIds } from '../../sim/Config.ts'
import { type ClientOperation, formatOperation } from '../../sim/History.ts'
import type { SimulatedStep } from '../../sim/Machine.ts'
import { completeHeaderOf, simulate } from '../../sim/Simulation.ts'
import type { SimulationStats } from '../../sim/Stats.ts'
import { findOptionConflict } from '../../raft/OptionConflicts.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { headerText, lineText } from '../../trace/Write.ts'
import { type ExitCode, EXIT_OK } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { bufferedWriter, SIMULATOR, withFiles, type Write, writeTo } from './LogFiles.ts'
import type { Problem } from '../Problem.ts'
import { type StatusLine, statusLine } from '../statusLine.ts'
import { raftOptions } from '../raftOptions.ts'
import {
  type CommonOptions,
  integer,
  type CommandHelp,
  outputPath,
  printJson,
  probability,
  rate,
  reportProblem,
  type Subcommand,
  subcommand,
} from '../Subcommand.ts'
import { version } from '../version.ts'

const MAX_SERVERS = 99
const DAY_MS = 86_400_000

/** The simulation parameters that have no command-line option with the same name and type. */
type UnmappedParameter =
  | 'requests'
  | 'changes'
  | 'reads'
  | 'transfers'
  | 'cut'
  | 'disk'
  | 'voters'
  | 'policy'
  | 'maxBatchSize'
  | 'maxBatchesInFlight'
  | 'clientTimeout'
  | 'think'
  | 'write'
  | 'partitionTime'

/** The parsed command-line options of `simulate`. */
export type SimulateOptions = CommonOptions &
  Omit<SimulationConfig, UnmappedParameter> & {
    readonly voters?: number
    readonly maxEntries: number
    readonly requestRate: number
    readonly reconfigRate: number
    readonly readRate: number
    readonly transferRate: number
    readonly partitionLinks: SimulationConfig['cut']
    readonly diskLatency: RangeMs
    readonly out?: string
    readonly perServer: boolean
    readonly history?: string
  }

/** Converts the command-line options into simulation parameters, using defaults for the rest. */
const configOf = ({
  json: _json,
  debug: _debug,
  out: _out,
  perServer: _perServer,
  history: _history,
  voters,
  maxEntries,
  requestRate,
  reconfigRate,
  readRate,
  transferRate,
  partitionLinks,
  diskLatency,
  ...parameters
}: SimulateOptions): SimulationConfig => ({
  ...defaultConfig,
  ...parameters,
  voters: voters ?? parameters.servers,
  policy: { ...defaultConfig.policy, maxEntries },
  requests: requestRate,
  changes: reconfigRate,
  reads: readRate,
  transfers: transferRate,
  cut: partitionLinks,
  disk: diskLatency,
})

const parseRange = (text: string): RangeMs => {
  const parts = /^(\d+)(?:-(\d+))?$/.exec(text)
  const least = Number(parts?.[1])
  const most = Number(parts?.[2] ?? parts?.[1])
  if (!(least <= most && most <= DAY_MS))
    throw new InvalidArgumentError(
      'Expected milliseconds as a number or a range, such as 5 or 1-15.',
    )
  return { least, most }
}

/** Parses a comma-separated list of server pairs, such as `s1-s3,s2-s4`. */
const parseLinks = (text: string): SimulationConfig['cut'] =>
  text.split(',').map((link) => {
    const [, one, other] = /^(s\d+)-(s\d+)$/.exec(link) ?? []
    if (one === undefined || other === undefined || one === other)
      throw new InvalidArgumentError('Expected pairs of different servers, such as s1-s3,s2-s4.')
    return [one, other]
  })

const STEPS_BETWEEN_PROGRESS = 256

/** Runs the simulation, writes its trace, and returns its statistics. */
const writeRun = async (
  config: SimulationConfig,
  write: Write,
  perServer: boolean,
  progressLine: StatusLine,
  record: (operation: ClientOperation) => void,
): Promise<SimulationStats> => {
  const run: Generator<SimulatedStep, SimulationStats, undefined> = simulate(config, {}, record)
  const order = perServer ? 'per-server' : 'real-time'
  const header = completeHeaderOf(config, { name: SIMULATOR, version }, order)
  await write(`${headerText(header)}\n`)
  const writer = bufferedWriter(write, perServer)
  for (let steps = 1; ; steps += 1) {
    const next = run.next()
    if (next.done === true) {
      await writer.flush()
      return next.value
    }
    const { line } = next.value
    await writer.add(lineText(line), line.server)
    if (steps % STEPS_BETWEEN_PROGRESS === 0)
      progressLine.update(() => `simulating: step ${steps} of ${config.steps}`)
  }
}

/** Writes the client history, one operation per line. */
const writeHistory = (
  io: Io,
  path: string,
  history: readonly ClientOperation[],
): Promise<E.Either<Problem, void>> =>
  withFiles(io, [path], async ([sink]) => {
    for (const operation of history) await sink?.write(`${formatOperation(operation)}\n`)
  })

/** Returns the summary line that counts client operations. */
const clientSummary = (history: readonly ClientOperation[]): readonly string[] => {
  const pending = history.filter((operation) => operation.return === null).length
  return [
    `clients     ${plural(history.length - pending, 'operation')} completed, ${count(pending)} without a response`,
  ]
}

const SECOND_MS = 1000

/** Returns the summary lines for the optional features that were enabled. */
const featureSummary = (
  { options, transfers, changes }: SimulationConfig,
  stats: SimulationStats,
): readonly string[] => [
  ...(options.PreVote || options.CheckQuorum
    ? [
        `leadership  ${plural(stats.preVotes, 'pre-vote round')}, ${plural(stats.stepDowns, 'leader')} stepped down`,
      ]
    : []),
  ...(options.Compaction
    ? [
        `snapshots   ${count(stats.snapshots)} taken, ${count(stats.installed)} installed from a leader`,
      ]
    : []),
  ...(options.ReadIndex
    ? [
        `reads       ${plural(stats.readRounds, 'round')} started, ${count(stats.readsServed)} completed, ${plural(stats.leaseReads, 'lease read')}`,
      ]
    : []),
  ...(changes > 0
    ? [
        `membership  ${plural(stats.changes, 'change')} started, ${plural(stats.configurations, 'configuration')} committed, ${plural(stats.rounds, 'catch-up round')}`,
      ]
    : []),
  ...(transfers > 0
    ? [
        `transfers   ${count(stats.transfers)} started, ${count(stats.successors)} succeeded, ${count(stats.aborted)} aborted`,
      ]
    : []),
]

const summary = (config: SimulationConfig, stats: SimulationStats): readonly string[] => [
  `${plural(stats.steps, 'step')} on ${plural(config.servers, 'server')} in ${(stats.time / SECOND_MS).toFixed(1)} s of virtual time, seed ${config.seed}`,
  `elections   ${plural(stats.leaders, 'leader')} in ${plural(stats.terms, 'term')}`,
  ...featureSummary(config, stats),
  `log         ${plural(stats.requests, 'request')} accepted, ${plural(stats.committed, 'entry', 'entries')} committed, ${count(stats.applied)} applied`,
  `messages    ${count(stats.sent)} sent, ${count(stats.received)} received, ${count(stats.lost)} lost, ${count(stats.duplicated)} duplicated`,
  `faults      ${plural(stats.crashes, 'crash', 'crashes')}, ${plural(stats.restarts, 'restart')}, ${plural(stats.partitions, 'partition')}`,
]

const idleNotice = (config: SimulationConfig, stats: SimulationStats): readonly string[] =>
  stats.steps < config.steps
    ? [
        `the cluster became idle after ${plural(stats.steps, 'step')}; increase --request-rate for a longer run`,
      ]
    : []

const STDOUT_CONFLICT = '--json and the trace cannot both use standard output; add --out FILE'

const NO_FILE = '--per-server requires a file name; add --out FILE'

const NO_CLIENTS = '--history requires simulated clients; add --clients N'

/** Returns an error message if options conflict or an option has no effect, or else null. */
const validateConfig = (config: SimulationConfig): string | null => {
  const { electionTimeout, servers, voters, changes, transfers, cut, options } = config
  if (electionTimeout.most === 0) return '--election-timeout is 0, expected at least 1 ms'
  const ids = serverIds(servers)
  const unknown = cut.flat().find((id) => !ids.includes(id))
  if (unknown !== undefined)
    return `--partition-links has the unknown server ${unknown}; expected one of ${ids.join(', ')}`
  if (voters > servers)
    return `--voters ${voters} exceeds the number of servers; use a value from 1 to ${servers} or increase --servers`
  if (changes > 0 && !options.JointConsensus && !options.SingleServerChanges)
    return '--reconfig-rate has no effect; add JointConsensus or SingleServerChanges to --options'
  if (transfers > 0 && !options.LeadershipTransfer)
    return '--transfer-rate has no effect; add LeadershipTransfer to --options'
  return findOptionConflict(OPTIONS.filter((name) => options[name])) ?? null
}

/**
 * Runs a simulation and returns the exit code. Writes the trace to `--out` or standard output, and
 * a summary to standard error.
 */
export const runSimulate = async (options: SimulateOptions, io: Io): Promise<ExitCode> => {
  const config = configOf(options)
  const noClients = options.history !== undefined && options.clients === 0 ? NO_CLIENTS : null
  const stdoutConflict = options.json && options.out === undefined ? STDOUT_CONFLICT : null
  const hasFileName = /[^/\\]$/.test(options.out ?? '')
  const noFile = options.perServer && !hasFileName ? NO_FILE : null
  const message = validateConfig(config) ?? noClients ?? noFile ?? stdoutConflict
  if (message !== null) return reportProblem(io, options, { message })
  const progressLine = statusLine(io)
  const history: ClientOperation[] = []
  const run = (write: Write) =>
    writeRun(config, write, options.perServer, progressLine, (operation) => history.push(operation))
  const written = await writeTo(io, options, serverIds(config.servers), run)
  progressLine.clear()
  if (E.isLeft(written)) return reportProblem(io, options, written.left)
  if (options.history !== undefined) {
    const saved = await writeHistory(io, options.history, history)
    if (E.isLeft(saved)) return reportProblem(io, options, saved.left)
  }
  io.stderr([
    ...summary(config, written.right),
    ...(config.clients > 0 ? clientSummary(history) : []),
    ...idleNotice(config, written.right),
  ])
  if (options.json) await printJson(io, { verdict: 'simulated', config, tally: written.right })
  return EXIT_OK
}

const formatRange = ({ least, most }: RangeMs): string => `${least}-${most}`

const rangeOption = (flags: string, description: string, defaultValue: RangeMs): Option =>
  new Option(flags, `${description}, as a number or a range`)
    .argParser(parseRange)
    .default(defaultValue, formatRange(defaultValue))

const option = <A>(
  flags: string,
  description: string,
  parse: (text: string) => A,
  defaultValue: A,
): Option => new Option(flags, description).argParser(parse).default(defaultValue)

const probabilityOption = (
  flags: string,
  description: string,
  key: 'loss' | 'duplicate' | 'crash' | 'partition',
): Option => option(flags, `probability ${description}`, probability, defaultConfig[key])

const help: CommandHelp = {
  name: 'simulate',
  summary: 'simulate a Raft cluster with faults and write its trace',
  description:
    "Simulate a cluster that runs this package's reference implementation, and write the run as a raft-trace " +
    'with one line per step. Messages can be lost, duplicated, delayed, and reordered, and ' +
    'servers can crash. The simulation is deterministic, so the same options always produce the same trace. All times and rates refer to virtual time.',
  exits: {
    ok: 'the trace was written, and a summary was printed to standard error',
  },
  examples: [
    [
      'raft-conformance simulate --servers 5 --steps 100000 --seed 7 --crash 0.001 --out run.ndjson',
      'simulate a long run with crashes',
    ],
    [
      'raft-conformance simulate --servers 7 --voters 3 --reconfig-rate 1 --options JointConsensus,CatchUp --out changes.ndjson',
      'simulate membership changes',
    ],
    [
      'raft-conformance simulate --steps 1000 --loss 0.1 | raft-conformance check -',
      'check a simulated run against the specification',
    ],
  ],
}

const CLUSTER: readonly Option[] = [
  option('--servers <n>', 'number of servers', integer(1, MAX_SERVERS), defaultConfig.servers),
  new Option(
    '--voters <n>',
    'number of initial voters; the other servers can join later (default: all servers)',
  ).argParser(integer(1, MAX_SERVERS)),
  option('--steps <n>', 'number of steps to simulate', integer(1), defaultConfig.steps),
  option('--seed <n>', 'random seed', integer(0), defaultConfig.seed),
  option(
    '--request-rate <n>',
    'commands submitted directly to the leader per second',
    integer(0, 1000),
    defaultConfig.requests,
  ),
  option(
    '--clients <n>',
    'number of key-value store clients, which use sessions and reads if --options enables them',
    integer(0, 1000),
    defaultConfig.clients,
  ),
  option(
    '--max-sessions <n>',
    'maximum number of client sessions per server, with ClientSessions',
    integer(1),
    defaultConfig.maxSessions,
  ),
  new Option('--options <names>', `comma-separated Raft options to enable: ${OPTIONS.join(', ')}`)
    .argParser((text: string) => optionsNamed(raftOptions(text)))
    .default(defaultConfig.options, 'none'),
  option(
    '--max-entries <n>',
    'maximum number of entries per AppendEntries request',
    integer(1),
    defaultConfig.policy.maxEntries,
  ),
  option(
    '--snapshot-every <n>',
    'number of applied entries between snapshots, with Compaction',
    integer(1),
    defaultConfig.snapshotEvery,
  ),
]

const WORKLOAD: readonly Option[] = [
  option(
    '--reconfig-rate <n>',
    'membership changes per second, with JointConsensus or SingleServerChanges',
    rate,
    defaultConfig.changes,
  ),
  option(
    '--read-rate <n>',
    'read-only queries per second, with ReadIndex',
    rate,
    defaultConfig.reads,
  ),
  option(
    '--transfer-rate <n>',
    'leadership transfers per second, with LeadershipTransfer',
    rate,
    defaultConfig.transfers,
  ),
]

const FAULTS: readonly Option[] = [
  probabilityOption('--loss <p>', 'that a message is lost', 'loss'),
  probabilityOption('--duplicate <p>', 'that a message is duplicated', 'duplicate'),
  probabilityOption('--crash <p>', 'that a server crashes during a step', 'crash'),
  probabilityOption('--partition <p>', 'that a network partition starts after a step', 'partition'),
  new Option(
    '--partition-links <links>',
    'pairs of servers that can never communicate directly, such as s1-s3,s2-s4',
  )
    .argParser(parseLinks)
    .default(defaultConfig.cut, 'none'),
]

const TIMES: readonly Option[] = [
  rangeOption('--delay <ms>', 'network delay', defaultConfig.delay),
  rangeOption('--election-timeout <ms>', 'election timeout', defaultConfig.electionTimeout),
  option(
    '--heartbeat <ms>',
    'interval between heartbeats',
    integer(1, DAY_MS),
    defaultConfig.heartbeat,
  ),
  rangeOption('--disk-latency <ms>', 'latency of a synchronous disk write', defaultConfig.disk),
  rangeOption('--downtime <ms>', 'time until a crashed server restarts', defaultConfig.downtime),
]

export const simulateCommand: Subcommand = (io, finish) =>
  [...CLUSTER, ...WORKLOAD, ...FAULTS, ...TIMES]
    .reduce((command, one) => command.addOption(one), subcommand(help))
    .option(
      '-o, --out <file>',
      'write the trace to a file, which must be new, empty or written by simulate',
      outputPath,
    )
    .addOption(
      new Option(
        '--per-server',
        'write one file per server; --out run.ndjson produces run.s1.ndjson, run.s2.ndjson, and so on',
      ).default(false),
    )
    .option(
      '--history <file>',
      'write the history of client operations to a file, for linearizability checking',
      outputPath,
    )
    .action(async (options: SimulateOptions) => {
      finish(await runSimulate(options, io))
    })
