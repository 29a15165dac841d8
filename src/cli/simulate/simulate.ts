import { InvalidArgumentError, Option } from 'commander'
import type { Either } from 'fp-ts/lib/Either.js'
import { map, right } from 'fp-ts/lib/Either.js'
import { optionsNamed } from '../../raft/Server.ts'
import { plural } from '../../report/Figures.ts'
import { type Config, defaultConfig, serverIds, type Span } from '../../sim/Config.ts'
import { type Operation, operationText } from '../../sim/History.ts'
import { headerOf, type SimulatedStep, simulate } from '../../sim/Simulation.ts'
import type { Tally } from '../../sim/Tally.ts'
import { contradictionIn } from '../../raft/Combination.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { type ExitCode, HOLDS } from '../ExitCode.ts'
import type { Io, TextSink } from '../io/Io.ts'
import { inPieces, intoLogs, type Write } from './logFiles.ts'
import type { Problem } from '../Problem.ts'
import { type Progress, progress } from '../progress.ts'
import { raftOptions } from '../raftOptions.ts'
import {
  type CommonOptions,
  integer,
  type Presentation,
  printJson,
  probability,
  rate,
  refuse,
  type Subcommand,
  subcommand,
} from '../Subcommand.ts'
import { version } from '../version.ts'

const MOST_SERVERS = 99
const DAY = 86_400_000

/** What a run is told by names of its own, or not at all. */
type ToldOtherwise = 'voters' | 'policy' | 'clientTimeout' | 'think' | 'write' | 'partitionTime'

/** What the command line says, under the names of its options. */
export type SimulateOptions = CommonOptions &
  Omit<Config, ToldOtherwise> & {
    readonly voters?: number
    readonly maxEntries: number
    readonly out?: string
    readonly perServer: boolean
    readonly history?: string
  }

const configOf = (given: SimulateOptions): Config => {
  const { json: _, debug: _debug, out: _out, perServer: _each, history: _history, ...rest } = given
  const { maxEntries, ...told } = rest
  return {
    ...defaultConfig,
    ...told,
    voters: given.voters ?? given.servers,
    policy: { ...defaultConfig.policy, maxEntries },
  }
}

const span = (text: string): Span => {
  const parts = /^(\d+)(?:-(\d+))?$/.exec(text)
  const least = Number(parts?.[1])
  const most = Number(parts?.[2] ?? parts?.[1])
  if (!(least <= most && most <= DAY))
    throw new InvalidArgumentError('Expected milliseconds, as 5 or 1-15.')
  return { least, most }
}

/** `s1-s3,s2-s4`. */
const links = (text: string): Config['cut'] =>
  text.split(',').map((link) => {
    const [, one, other] = /^(s\d+)-(s\d+)$/.exec(link) ?? []
    if (one === undefined || other === undefined || one === other)
      throw new InvalidArgumentError('Expected pairs of servers, as s1-s3,s2-s4.')
    return [one, other]
  })

const STEPS_BETWEEN_PROGRESS = 256

/** Writes the trace of a run, and tells what it saw. */
const writeRun = async (
  config: Config,
  write: Write,
  perServer: boolean,
  shown: Progress,
  record: (operation: Operation) => void,
): Promise<Tally> => {
  const run: Generator<SimulatedStep, Tally, undefined> = simulate(config, {}, record)
  await write(`${headerText(headerOf(config, { name: 'raft-conformance', version }))}\n`)
  const pieces = inPieces(write, perServer)
  for (let steps = 1; ; steps += 1) {
    const next = run.next()
    if (next.done === true) {
      await pieces.end()
      return next.value
    }
    const { line } = next.value
    await pieces.add(lineText(line), line.server)
    if (steps % STEPS_BETWEEN_PROGRESS === 0)
      shown.update(() => `simulating: step ${steps} of ${config.steps}`)
  }
}

const intoFile = async <A>(
  io: Io,
  path: string,
  run: (write: TextSink['write']) => Promise<A>,
): Promise<Either<Problem, A>> => {
  const sink = await io.createText(path)
  if (sink._tag === 'Left') return sink
  try {
    const result = await run(sink.right.write)
    return map(() => result)(await sink.right.commit())
  } catch (thrown) {
    await sink.right.discard()
    throw thrown
  }
}

/** What clients saw, a line for each operation. */
const writeHistory = (
  io: Io,
  path: string,
  history: readonly Operation[],
): Promise<Either<Problem, void>> =>
  intoFile(io, path, async (write) => {
    for (const operation of history) await write(`${operationText(operation)}\n`)
  })

/** How many operations of clients there were. */
const operations = (history: readonly Operation[]): readonly string[] => {
  const open = history.filter((operation) => operation.return === null).length
  return [`clients     ${history.length - open} operations answered, ${open} without an answer`]
}

const SECOND = 1000

/** What a run was asked to do beside elections and replication. */
const administration = (
  { options, transfers, changes }: Config,
  tally: Tally,
): readonly string[] => [
  ...(options.PreVote || options.CheckQuorum
    ? [
        `contact     ${tally.preVotes} times votes were asked about, ${tally.stepDowns} leaders stepped down`,
      ]
    : []),
  ...(options.Compaction
    ? [`snapshots   ${tally.snapshots} taken, ${tally.installed} installed from a leader`]
    : []),
  ...(options.ReadIndex
    ? [
        `reads       ${tally.readRounds} rounds begun, ${tally.readsServed} answered, ${tally.leaseReads} reads by lease`,
      ]
    : []),
  ...(changes > 0
    ? [
        `membership  ${tally.changes} changes begun, ${tally.configurations} configurations committed, ${tally.rounds} rounds of catching up`,
      ]
    : []),
  ...(transfers > 0
    ? [
        `transfers   ${tally.transfers} begun, ${tally.successors} leaders by them, ${tally.aborted} given up`,
      ]
    : []),
]

const summary = (config: Config, tally: Tally): readonly string[] => [
  `${tally.steps} steps of ${config.servers} servers in ${(tally.time / SECOND).toFixed(1)} s of virtual time, seed ${config.seed}`,
  `elections   ${plural(tally.leaders, 'leader')} in ${plural(tally.terms, 'term')}`,
  ...administration(config, tally),
  `log         ${tally.requests} requests taken, ${tally.committed} entries committed, ${tally.applied} applied`,
  `messages    ${tally.sent} sent, ${tally.received} received, ${tally.lost} lost, ${tally.duplicated} duplicated`,
  `faults      ${tally.crashes} crashes, ${tally.restarts} restarts, ${tally.partitions} partitions`,
]

const fewer = (config: Config, tally: Tally): readonly string[] =>
  tally.steps < config.steps
    ? [`the cluster came to rest after ${tally.steps} steps; give it requests to do more`]
    : []

const BOTH = '--json and the trace would both go to standard output; add --out FILE'

const NO_FILE = '--per-server writes several files; add --out FILE to name them'

const NO_CLIENTS = '--history has nothing to tell without clients; add --clients N'

/** What of a configuration cannot be, or would do nothing. */
const contradiction = (config: Config): string | null => {
  const { electionTimeout, servers, voters, changes, transfers, cut, options } = config
  if (electionTimeout.most === 0)
    return '--election-timeout 0 leaves no time to hear from a leader; expected at least 1 ms'
  const ids = serverIds(servers)
  const stranger = cut.flat().find((id) => !ids.includes(id))
  if (stranger !== undefined) return `--cut names ${stranger}; expected some of ${ids.join(', ')}`
  if (voters > servers)
    return `--voters ${voters} are more than there are servers; expected from 1 to ${servers}, or more --servers`
  if (changes > 0 && !options.JointConsensus && !options.SingleServerChanges)
    return '--changes has no effect; add JointConsensus or SingleServerChanges to --options'
  if (transfers > 0 && !options.LeadershipTransfer)
    return '--transfers has no effect; add LeadershipTransfer to --options'
  return contradictionIn(OPTIONS.filter((name) => options[name])) ?? null
}

const writeTo = async <A>(
  io: Io,
  { out, perServer }: SimulateOptions,
  servers: readonly string[],
  run: (write: Write) => Promise<A>,
): Promise<Either<Problem, A>> => {
  if (out === undefined) return right(await run((text) => io.stdout(text.trimEnd().split('\n'))))
  return perServer ? intoLogs(io, out, servers, run) : intoFile(io, out, run)
}

/** Runs a cluster of our cores; the trace goes to `--out`, or to standard output. */
export const runSimulate = async (options: SimulateOptions, io: Io): Promise<ExitCode> => {
  const config = configOf(options)
  const noClients = options.history !== undefined && options.clients === 0 ? NO_CLIENTS : null
  const both = options.json && options.out === undefined ? BOTH : null
  const noFile = options.perServer && options.out === undefined ? NO_FILE : null
  const message = contradiction(config) ?? noClients ?? noFile ?? both
  if (message !== null) return refuse(io, options, { message })
  const shown = progress(io)
  const history: Operation[] = []
  const run = (write: Write) =>
    writeRun(config, write, options.perServer, shown, (operation) => history.push(operation))
  const written = await writeTo(io, options, serverIds(config.servers), run)
  shown.clear()
  if (written._tag === 'Left') return refuse(io, options, written.left)
  if (options.history !== undefined) {
    const saved = await writeHistory(io, options.history, history)
    if (saved._tag === 'Left') return refuse(io, options, saved.left)
  }
  io.stderr([
    ...summary(config, written.right),
    ...(config.clients > 0 ? operations(history) : []),
    ...fewer(config, written.right),
  ])
  if (options.json) await printJson(io, { verdict: 'simulated', config, tally: written.right })
  return HOLDS
}

const milliseconds = ({ least, most }: Span): string => `${least}-${most}`

const spanOption = (flags: string, what: string, byDefault: Span): Option =>
  new Option(flags, `${what}, in milliseconds of virtual time`)
    .argParser(span)
    .default(byDefault, milliseconds(byDefault))

const option = <A>(flags: string, what: string, parse: (text: string) => A, byDefault: A): Option =>
  new Option(flags, what).argParser(parse).default(byDefault)

const probabilityOption = (
  flags: string,
  what: string,
  key: 'loss' | 'duplicate' | 'crash' | 'partition',
): Option => option(flags, `probability ${what}`, probability, defaultConfig[key])

const presentation: Presentation = {
  name: 'simulate',
  summary: 'run a cluster of our own cores with faults, and log it as a raft-trace',
  description:
    'Runs a cluster of our own cores in virtual time, over a network that loses, duplicates, ' +
    'delays and reorders messages, with crashes at any point, and writes what every server did ' +
    'as a raft-trace: a header and one line for each step. The same options give the same bytes.',
  exits: {
    holds: 'the trace is written; a summary is on standard error',
    found: 'never: a simulation judges nothing, "check" does',
    undecided: 'never',
  },
  examples: [
    [
      'raft-conformance simulate --servers 5 --steps 100000 --seed 7 --crash 0.001 --out run.ndjson',
      'a long run with crashes',
    ],
    [
      'raft-conformance simulate --servers 7 --voters 3 --changes 1 --options JointConsensus,CatchUp --out changes.ndjson',
      'servers join and leave',
    ],
    [
      'raft-conformance simulate --steps 1000 --loss 0.1 | raft-conformance check -',
      'is what our core does a behaviour of the specification?',
    ],
  ],
}

const CLUSTER: readonly Option[] = [
  option('--servers <n>', 'how many servers', integer(1, MOST_SERVERS), defaultConfig.servers),
  new Option(
    '--voters <n>',
    'how many of them the cluster starts with; the others may join (all if absent)',
  ).argParser(integer(1, MOST_SERVERS)),
  option('--steps <n>', 'how many steps, each a line', integer(1), defaultConfig.steps),
  option('--seed <n>', 'a whole number; another gives another run', integer(0), defaultConfig.seed),
  option(
    '--requests <n>',
    'client requests per second of virtual time',
    integer(0, 1000),
    defaultConfig.requests,
  ),
  option(
    '--clients <n>',
    'clients of a key-value store, with sessions and reads as --options says',
    integer(0, 1000),
    defaultConfig.clients,
  ),
  option(
    '--max-sessions <n>',
    'sessions that a server keeps, with the option ClientSessions',
    integer(1),
    defaultConfig.maxSessions,
  ),
  new Option('--options <names>', `what the paper leaves free: ${OPTIONS.join(',')}`)
    .argParser((text: string) => optionsNamed(raftOptions(text)))
    .default(defaultConfig.options, 'none'),
  option(
    '--max-entries <n>',
    'entries in one AppendEntries, at most',
    integer(1),
    defaultConfig.policy.maxEntries,
  ),
  option(
    '--snapshot-every <n>',
    'entries that a server applies before it takes a snapshot, with the option Compaction',
    integer(1),
    defaultConfig.snapshotEvery,
  ),
]

const ADMINISTRATION: readonly Option[] = [
  option(
    '--changes <n>',
    'how often the members are to be others, per second of virtual time',
    rate,
    defaultConfig.changes,
  ),
  option(
    '--reads <n>',
    'reads that a leader is asked for, per second of virtual time, with the option ReadIndex',
    rate,
    defaultConfig.reads,
  ),
  option(
    '--transfers <n>',
    'how often a leader is to hand over, per second of virtual time',
    rate,
    defaultConfig.transfers,
  ),
]

const FAULTS: readonly Option[] = [
  probabilityOption('--loss <p>', 'that a message is lost', 'loss'),
  probabilityOption('--duplicate <p>', 'that a message arrives twice', 'duplicate'),
  probabilityOption('--crash <p>', 'that a server crashes in a step', 'crash'),
  probabilityOption('--partition <p>', 'that a partition follows a step', 'partition'),
  new Option('--cut <links>', 'pairs of servers that never hear each other, as s1-s3,s2-s4')
    .argParser(links)
    .default(defaultConfig.cut, 'none'),
]

const TIMES: readonly Option[] = [
  spanOption('--delay <ms>', 'how long a message takes', defaultConfig.delay),
  spanOption('--election-timeout <ms>', 'chosen anew each time', defaultConfig.electionTimeout),
  option(
    '--heartbeat <ms>',
    'between two heartbeats of a leader, in milliseconds',
    integer(1, DAY),
    defaultConfig.heartbeat,
  ),
  spanOption('--disk <ms>', 'how long a server writes before it answers', defaultConfig.disk),
  spanOption('--downtime <ms>', 'how long a crashed server is down', defaultConfig.downtime),
]

export const simulateCommand: Subcommand = (io, finish) =>
  [...CLUSTER, ...ADMINISTRATION, ...FAULTS, ...TIMES]
    .reduce((command, one) => command.addOption(one), subcommand(presentation))
    .addOption(new Option('-o, --out <file>', 'where the trace goes (standard output if absent)'))
    .addOption(
      new Option(
        '--per-server',
        'a log for each server: with --out run.ndjson run.s1.ndjson, run.s2.ndjson ...',
      ).default(false),
    )
    .addOption(new Option('--history <file>', 'where what the clients saw goes'))
    .action(async (options: SimulateOptions) => {
      finish(await runSimulate(options, io))
    })
