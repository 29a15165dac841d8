/** `replay --adapter`: does an implementation in any language do what the specification does? */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import { givenTrace } from '../../adapter/GivenTrace.ts'
import { createRun, type Ending, type Run, type RunReport } from '../../adapter/Run.ts'
import type { Schedule } from '../../adapter/Stage.ts'
import { totalOf, type Total } from '../../adapter/Total.ts'
import { randomWalk } from '../../adapter/Walk.ts'
import { raftMachines } from '../../check/RaftMachine.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import { drivenToJson, showDriven, type EndedRun } from '../../report/Adapter.ts'
import { plural } from '../../report/Figures.ts'
import { serverIds } from '../../sim/Config.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import {
  initText,
  inputText,
  readReady,
  readTaken,
  resetText,
  type ClusterAsked,
  type Ready,
} from '../../trace/Adapter.ts'
import {
  FORMAT,
  VERSION,
  type OptionName,
  type TraceHeader,
  type TraceLine,
} from '../../trace/RaftTrace.ts'
import { contradictionIn } from '../../raft/Combination.ts'
import { headerText, lineText } from '../../trace/write.ts'
import type { Conversation } from '../io/conversation.ts'
import { FOUND, HOLDS, UNDECIDED, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { progress } from '../progress.ts'
import { printJson, refuse } from '../Subcommand.ts'
import { openTraceFile, type TraceOptions } from '../traceFiles.ts'

export interface AdapterOptions extends TraceOptions {
  readonly adapter: string
  readonly walks: number
  readonly steps: number
  readonly seed: number
  readonly servers: number
  readonly options: readonly OptionName[]
  readonly accept: readonly string[]
  readonly startWithin: number
  readonly answerWithin: number
  readonly longestLine: number
  readonly save?: string
}

/** A run to be: where its inputs come from, and the cluster that they are for. */
interface Play {
  readonly name: string
  readonly cluster: ClusterAsked
  readonly schedule: Schedule
}

/** Most lines of a trace that is played: they are held in memory. */
const mostLines = 100_000

const playOfFile = async (
  io: Io,
  file: string,
  options: AdapterOptions,
): Promise<Either<Problem, Play>> => {
  const opened = await openTraceFile(io, file, options.itfOptions)
  if (isLeft(opened)) return opened
  const { header, batches } = opened.right
  const lines: TraceLine[] = []
  for await (const batch of batches) {
    if (isLeft(batch)) return batch
    for (const { line, number } of batch.right.lines)
      if (lines.push(line) > mostLines)
        return left({
          file,
          line: number,
          message: `an implementation is driven by ${mostLines} lines at most; cut it`,
        })
  }
  const { servers, initialVoters, maxSessions, options: named } = header
  if (header.initial !== undefined)
    return left({
      file,
      line: 1,
      message:
        'the header gives "initial", but an implementation is driven from its initial state; give a trace that starts there',
    })
  return right({
    name: file,
    cluster: {
      servers,
      ...(initialVoters && { initialVoters }),
      ...(maxSessions && { maxSessions }),
      options: named ?? [],
    },
    schedule: givenTrace(lines),
  })
}

const playOfSeed = (seed: number, options: AdapterOptions): Play => ({
  name: `seed ${seed}`,
  cluster: {
    servers: serverIds(options.servers),
    options: options.options,
  },
  schedule: randomWalk(seed, options.steps),
})

async function* plays(
  io: Io,
  files: readonly string[],
  options: AdapterOptions,
): AsyncIterable<Either<Problem, Play>> {
  for (const file of files) yield await playOfFile(io, file, options)
  if (files.length === 0)
    for (let k = 0; k < options.walks; k++) yield right(playOfSeed(options.seed + k, options))
}

const headerOf = (
  cluster: ClusterAsked,
  ready: Ready,
  { accept }: AdapterOptions,
): TraceHeader => ({
  format: FORMAT,
  version: VERSION,
  ...cluster,
  ...(ready.implementation && { implementation: ready.implementation }),
  options: ready.options ?? cluster.options,
  accept: [...(ready.accept ?? []), ...accept],
})

/** A question to the process, and what is wrong with what it answers. */
export const ask = async <A>(
  conversation: Conversation,
  question: string,
  seconds: number,
  read: (line: string) => Either<string, A>,
): Promise<Either<string, readonly [answer: A, line: string]>> => {
  const answered = await conversation.ask(question, seconds)
  if (answered._tag === 'Left') return left(`it ${answered.left}; it was asked ${question}`)
  const answer = read(answered.right)
  return answer._tag === 'Left'
    ? left(`${answer.left}; it was asked ${question}`)
    : right([answer.right, answered.right])
}

interface Played {
  readonly header: TraceHeader
  readonly run: Run
  readonly ended?: EndedRun
}

/** Asks for one input after the other, until the schedule or the implementation ends the run. */
const drive = async (
  conversation: Conversation,
  { name }: Play,
  run: Run,
  seconds: number,
): Promise<Either<string, EndedRun | undefined>> => {
  const exchanges: Pick<EndedRun, 'asked' | 'answered'>[] = []
  let ending: Ending | undefined
  for (let input = run.next(); input !== undefined; input = run.next()) {
    const asked = inputText(input)
    const answer = await ask(conversation, asked, seconds, readTaken)
    if (answer._tag === 'Left') return answer
    const [taken, answered] = answer.right
    ending = run.answer(input, taken)
    // Of what was taken alone there is a line, to which a divergence can refer.
    if ('state' in taken || ending !== undefined) exchanges.push({ asked, answered })
    if (ending !== undefined) break
  }
  ending ??= run.end()
  const event = ending?.verdict === 'diverges' ? ending.divergence.event : exchanges.length
  const exchange = exchanges[event - 1]
  return right(ending && exchange && { name, ending, ...exchange })
}

/** All that the runs of one implementation have in common. */
interface Session {
  readonly conversation: Conversation
  readonly machineFor: (header: TraceHeader) => CompiledSpec
  readonly options: AdapterOptions
  /** The cluster that the implementation was given last, as text. */
  last: string
}

/** One run; the reason in its place if the implementation does not offer such a cluster. */
const playOne = async (
  session: Session,
  play: Play,
): Promise<Either<string, Played | { readonly refused: string }>> => {
  const { conversation, machineFor, options } = session
  const init = initText(play.cluster)
  const question = session.last === init ? resetText : init
  const begun = await ask(conversation, question, options.startWithin, readReady)
  if (begun._tag === 'Left') return begun
  const [ready] = begun.right
  session.last = 'refused' in ready ? '' : init
  if ('refused' in ready) return right(ready)
  const header = headerOf(play.cluster, ready, options)
  const wrong = contradictionIn(header.options ?? [])
  if (wrong !== undefined) return left(`${wrong}; it was asked ${question}`)
  const run = createRun(machineFor(header), header, ready.does, play.schedule)
  const ended = await drive(conversation, play, run, options.answerWithin)
  return ended._tag === 'Left'
    ? ended
    : right({ header, run, ...(ended.right && { ended: ended.right }) })
}

const save = (io: Io, file: string, { header, run }: Played): Promise<Either<Problem, void>> =>
  io.writeText(file, `${[headerText(header), ...run.lines().map(lineText)].join('\n')}\n`)

interface Outcome {
  /** The last run that was played. */
  readonly last?: Played
  readonly reports: readonly RunReport[]
  /** Those that any of the runs had. */
  readonly options: readonly OptionName[]
  /** Why the implementation did not offer a cluster, by the name of the run. */
  readonly declined: readonly (readonly [name: string, why: string])[]
}

/** Plays until all is played, the implementation diverges, or something cannot be used. */
const playAll = async (
  io: Io,
  session: Session,
  files: readonly string[],
): Promise<Either<Problem, Outcome>> => {
  const reports: RunReport[] = []
  const options = new Set<OptionName>()
  const declined: (readonly [string, string])[] = []
  const line = progress(io)
  let last: Played | undefined
  for await (const play of plays(io, files, session.options)) {
    if (play._tag === 'Left') return play
    const { name } = play.right
    line.update(() => `${name}, after ${plural(reports.length, 'run')}`)
    const played = await playOne(session, play.right)
    line.clear()
    if (played._tag === 'Left') return left({ message: `${name}: ${played.left}` })
    if ('refused' in played.right) declined.push([name, played.right.refused])
    else {
      last = played.right
      reports.push(last.run.report())
      last.header.options?.forEach((option) => options.add(option))
      if (last.ended !== undefined) break
    }
  }
  return right({ reports, options: [...options], declined, ...(last && { last }) })
}

const exits: Readonly<Record<Ending['verdict'], ExitCode>> = {
  diverges: FOUND,
  refused: FOUND,
  undone: FOUND,
  undecided: UNDECIDED,
}

/** Why what was played says nothing, if it does not. */
const emptiness = (total: Total): string | undefined => {
  if (total.driven === 0)
    return 'nothing could be asked for in any run; expected a trace whose inputs the implementation does not take by itself'
  const handles = Object.keys(total.coverage.actions).some((name) => name.startsWith('Handle'))
  if (total.lost > 0 && !handles)
    return 'every message was ignored, so nothing of elections and replication was compared; handle what the servers send'
  const compared = Object.keys(total.coverage.fields).some((name) => !name.startsWith('message.'))
  return compared
    ? undefined
    : 'nothing was compared, since no answer has anything in "state" or "sent"; give what you have'
}

/** What went wrong with the process, and what it has said of that itself. */
export const complaint = (message: string, complaints: string): Problem => ({
  message,
  ...(complaints !== '' && {
    details: ['its standard error ends with:', ...complaints.trimEnd().split('\n')],
  }),
})

/**
 * Drives an implementation by the traces that are given, or else by random walks, up to the first
 * run that diverges.
 */
export const runAdapter = async (
  files: readonly string[],
  options: AdapterOptions,
  io: Io,
): Promise<ExitCode> => {
  const machineFor = raftMachines(await raftSpecification())
  const conversation = io.converse(options.adapter, options.longestLine)
  const played = await playAll(io, { conversation, machineFor, options, last: '' }, files)
  await conversation.close()
  const fail = (message: string): Promise<ExitCode> =>
    refuse(io, options, complaint(message, conversation.complaints()))
  if (played._tag === 'Left')
    return played.left.file === undefined
      ? fail(played.left.message)
      : refuse(io, options, played.left)
  const { last, reports, declined } = played.right
  if (last === undefined) return fail(`no run was accepted: ${declined[0]?.[1] ?? ''}`)
  const saved = options.save === undefined ? right(undefined) : await save(io, options.save, last)
  if (saved._tag === 'Left') return refuse(io, options, saved.left)
  const total = totalOf(reports)
  const empty = last.ended === undefined ? emptiness(total) : undefined
  if (empty !== undefined) return fail(empty)
  const { implementation } = last.header
  const driven = {
    ...(implementation && { implementation }),
    options: played.right.options,
    total,
    declined,
    ...(last.ended && { ended: last.ended }),
  }
  if (options.json) await printJson(io, drivenToJson(driven))
  else await io.stdout(showDriven(driven))
  return last.ended === undefined ? HOLDS : exits[last.ended.ending.verdict]
}
