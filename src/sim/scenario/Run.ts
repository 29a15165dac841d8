/**
 * Executes a scenario as a sequence of moments, each the state after one atomic command. Each
 * delivered message gets a moment of its own, so that a run can be narrated, drawn, and replayed
 * one step at a time.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { Message } from '../../raft/Message.ts'
import type { Constants } from '../../raft/Constants.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { emptyHistory, type SafetyHistory, type SafetyProperty, observeStep } from './Figure3.ts'
import { type ScenarioCommand, parseCommand } from './Command.ts'
import { parseScript } from './Script.ts'
import {
  newCluster,
  noSuchMessage,
  type AtomicCommand,
  perform,
  select,
  type Cluster,
} from './Cluster.ts'

/** A command's position in its scenario, and the comment that introduces the command. */
interface CommandLocation {
  /** The line number, starting at 1, or 0 if the command is not from a scenario file. */
  readonly line: number
  /** The comment before the command's block, without the `#` markers. */
  readonly prose: string
  /** True for a `quietly` command, whose narration is not printed. */
  readonly quiet: boolean
}

/** A point in a scenario's run: the state after one atomic (indivisible) command. */
export interface RunMoment extends CommandLocation {
  /**
   * The text of the atomic command. A command that delivers several messages is split into one
   * atomic command, and so one `RunMoment`, per message.
   */
  readonly command: string
  /** The lines that describe the command's effects. */
  readonly narration: readonly string[]
  readonly cluster: Cluster
  readonly history: SafetyHistory
  /** The safety properties that have been violated so far. */
  readonly violated: readonly SafetyProperty[]
}

/**
 * The history of a scenario, with one `RunMoment` per atomic command. In the first, the cluster exists
 * but has taken no steps.
 */
export type ScenarioRun = readonly [RunMoment, ...(readonly RunMoment[])]

/** A command that cannot be parsed or executed, with its location and the reason. */
export interface ScenarioProblem {
  /** The line number, starting at 1. */
  readonly line: number
  readonly command: string
  readonly message: string
}

/** Returns the latest moment of a run. */
export const lastOf = (run: ScenarioRun): RunMoment => run.at(-1) ?? run[0]

/** Returns the prefix of a run through index `at`, so that it can be continued differently. */
export const upTo = ([first, ...others]: ScenarioRun, at: number): ScenarioRun => [
  first,
  ...others.slice(0, at),
]

const noLocation: CommandLocation = { line: 0, prose: '', quiet: false }

/** Executes a command. Returns Left if the core throws, which a disabled safety rule can cause. */
const tryPerform = (cluster: Cluster, command: AtomicCommand): ReturnType<typeof perform> => {
  try {
    return perform(cluster, command)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    return E.left(`a server stopped because its state is inconsistent: ${reason}`)
  }
}

const changedServers = (before: Cluster, after: Cluster) =>
  Object.entries(after.nodes).flatMap(([id, { server }]) =>
    before.nodes[id]?.server === server ? [] : [server],
  )

/**
 * Returns the `RunMoment` that follows a command. Checks the safety properties, and adds any new
 * violation to the narration.
 */
export const momentAfter = (
  before: RunMoment,
  command: string,
  { cluster, narration: commandNarration }: Pick<RunMoment, 'cluster' | 'narration'>,
  location: CommandLocation,
): RunMoment => {
  let { history } = before
  const violated: SafetyProperty[] = []
  for (const server of changedServers(before.cluster, cluster)) {
    const observed = observeStep(history, server)
    history = observed.history
    const known = [...before.violated, ...violated]
    violated.push(...observed.violated.filter((property) => !known.includes(property)))
  }
  const narration = [...commandNarration, ...violated.map((property) => `${property} is violated`)]
  return {
    command,
    narration,
    cluster,
    history,
    violated: [...before.violated, ...violated],
    ...location,
  }
}

/**
 * The maximum number of moments in a run, and of messages in flight. The limit is needed because a
 * playground URL can contain any scenario.
 */
const MAX_RUN_SIZE = 2000

const appendMoment = (
  run: ScenarioRun,
  text: string,
  command: AtomicCommand,
  location: CommandLocation,
): E.Either<string, ScenarioRun> => {
  const before = lastOf(run)
  if (run.length >= MAX_RUN_SIZE) return E.left(`a run can have at most ${MAX_RUN_SIZE - 1} steps`)
  if (before.cluster.inFlight.length > MAX_RUN_SIZE)
    return E.left(`at most ${MAX_RUN_SIZE} messages can be in flight`)
  return pipe(
    tryPerform(before.cluster, command),
    E.map((result) => [...run, momentAfter(before, text, result, location)]),
  )
}

const deliverFirstCommand = ({ source, dest }: Message): string => `deliver first ${source} ${dest}`

/**
 * The maximum number of deliveries per command, in case servers exchange messages forever. A
 * correct run needs far fewer.
 */
const MAX_DELIVERIES = 1000

const deliverUntilIdle = (
  run: ScenarioRun,
  isSelected: (m: Message) => boolean,
  location: CommandLocation,
): E.Either<string, ScenarioRun> => {
  let at = run
  for (let count = 0; count < MAX_DELIVERIES; count += 1) {
    const { cluster } = lastOf(at)
    const message = cluster.inFlight.find(isSelected)
    if (message === undefined) return count === 0 ? E.left(noSuchMessage(cluster)) : E.right(at)
    const { source, dest } = message
    const selector = { which: 'first', source, dest, type: null } as const
    const command = { _tag: 'Deliver', selector, crash: null } as const
    const after = appendMoment(at, deliverFirstCommand(message), command, location)
    if (E.isLeft(after)) return after
    at = after.right
  }
  return E.left(`messages are still in flight after ${MAX_DELIVERIES} deliveries`)
}

/** Delivers the matching messages in send order, excluding any that are sent along the way. */
const deliverEach = (
  run: ScenarioRun,
  text: string,
  command: Extract<ScenarioCommand, { readonly _tag: 'Deliver' }>,
  location: CommandLocation,
): E.Either<string, ScenarioRun> => {
  const { type } = command.selector
  const suffix = `${type === null ? '' : ` ${type}`}${/ crash .*|$/.exec(text)?.[0] ?? ''}`
  return select(lastOf(run).cluster, command.selector).reduce<E.Either<string, ScenarioRun>>(
    (result, message) => {
      const { source, dest } = message
      const single = { ...command, selector: { which: 'first', source, dest, type } } as const
      return E.flatMap(result, (at) =>
        appendMoment(at, `${deliverFirstCommand(message)}${suffix}`, single, location),
      )
    },
    E.right(run),
  )
}

/**
 * Parses and executes one command, and returns the extended run. Returns Left with an error message
 * if the command cannot be parsed or executed.
 */
export const runCommand = (
  run: ScenarioRun,
  text: string,
  location: CommandLocation = noLocation,
): E.Either<string, ScenarioRun> => {
  const parsed = parseCommand(text)
  if (E.isLeft(parsed)) return parsed
  const command = parsed.right
  switch (command._tag) {
    case 'Cluster':
      return E.left('a scenario can have only one cluster command')
    case 'DeliverAll':
      return deliverUntilIdle(run, () => true, location)
    case 'Exchange': {
      const { among } = command
      const isAmong = (m: Message): boolean => among.includes(m.source) && among.includes(m.dest)
      return deliverUntilIdle(run, isAmong, location)
    }
    case 'Deliver':
      return command.selector.which === 'all' &&
        select(lastOf(run).cluster, command.selector).length > 0
        ? deliverEach(run, text, command, location)
        : appendMoment(run, text, command, location)
    default:
      return appendMoment(run, text, command, location)
  }
}

const describeCluster = ({ servers, initialVoters, options }: Constants): string => {
  const voters = initialVoters.length
  const joining = servers.length - voters
  const names = OPTIONS.filter((name) => options[name])
  return [
    voters === 1
      ? '1 server starts as a follower in term 0 with an empty log'
      : `${voters} servers start as followers in term 0 with empty logs`,
    ...(joining === 0 ? [] : [`${joining} more can join`]),
    ...(names.length === 0 ? [] : [`options: ${names.join(', ')}`]),
  ].join('; ')
}

/** Returns the moment in which a `cluster` command has just created the cluster. */
export const firstMoment = (
  command: string,
  constants: Constants,
  location: CommandLocation,
): RunMoment => {
  const narration = [describeCluster(constants)]
  return {
    command,
    narration,
    cluster: newCluster(constants),
    history: emptyHistory,
    violated: [],
    ...location,
  }
}

const MISSING_CLUSTER = 'a scenario must start with: cluster ID...'

const startRun = (text: string, location: CommandLocation): E.Either<string, ScenarioRun> =>
  pipe(
    parseCommand(text),
    E.flatMap((command) =>
      command._tag === 'Cluster'
        ? E.right([firstMoment(text, command.constants, location)])
        : E.left(MISSING_CLUSTER),
    ),
  )

const QUIETLY = 'quietly '

const paragraph = (lines: readonly string[]): string =>
  lines
    .map((line) => line.replace(/^#\s?/, ''))
    .join('\n')
    .trim()

/**
 * Runs a scenario to its end and returns its moments. Returns Left with the first command that
 * cannot be parsed or executed.
 */
export const play = (scenario: string): E.Either<ScenarioProblem, ScenarioRun> => {
  let run: ScenarioRun | null = null
  let prose: readonly string[] = []
  for (const block of parseScript(scenario)) {
    if (block._tag === 'Prose') {
      prose = [...prose, block.text]
      continue
    }
    for (const { line, text } of block.commands) {
      const quiet = text.startsWith(QUIETLY)
      const location = { line, prose: paragraph(prose), quiet }
      for (const single of text.slice(quiet ? QUIETLY.length : 0).split('; ')) {
        const command = single.trim()
        const after: E.Either<string, ScenarioRun> =
          run === null ? startRun(command, location) : runCommand(run, command, location)
        if (E.isLeft(after)) return E.left({ line, command, message: after.left })
        run = after.right
      }
    }
    prose = []
  }
  return run === null ? E.left({ line: 1, command: '', message: MISSING_CLUSTER }) : E.right(run)
}

/**
 * Returns the number of consecutive commands, starting at index `from`, that a single `deliver`
 * command can replace. They must deliver messages in send order until none is in flight. Returns 0
 * if they do not.
 */
const deliverAllLength = (run: ScenarioRun, from: number): number => {
  for (let k = from; k < run.length; k += 1) {
    const [message] = run[k - 1]?.cluster.inFlight ?? []
    if (message === undefined || run[k]?.command !== deliverFirstCommand(message)) return 0
    if (run[k]?.quiet !== run[from]?.quiet) return 0
    if (run[k]?.cluster.inFlight.length === 0) return k - from + 1
  }
  return 0
}

/** Returns a scenario that reproduces the run, without comments or narration. */
export const scenarioOf = (run: ScenarioRun): string => {
  const lines: string[] = []
  for (let k = 0; k < run.length;) {
    const { command = '', quiet = false } = run[k] ?? {}
    const count = k === 0 ? 0 : deliverAllLength(run, k)
    lines.push(`${quiet ? QUIETLY : ''}${count > 0 ? 'deliver' : command}`)
    k += Math.max(1, count)
  }
  return lines.join('\n')
}
