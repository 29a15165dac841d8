/**
 * What a scenario leads to, moment by moment: each message that is delivered is a moment of its own, so that a
 * run can be told, drawn and played.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import type { Message } from '../../raft/Message.ts'
import type { Constants } from '../../raft/Server.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { nothingYet, type Past, type Property, witness } from '../Figure3.ts'
import { type Command, parseCommand } from './Command.ts'
import { parseScript } from './Script.ts'
import { newStage, noSuchMessage, type OneThing, perform, select, type Cluster } from './Stage.ts'

/** Where a command stands, and what its author says. */
interface Place {
  /** From 1; 0: in no scenario. */
  readonly line: number
  /** What stands before it, without the signs that mark it. */
  readonly prose: string
  /** It leads up to where the story begins, without a word. */
  readonly quiet: boolean
}

export interface Moment extends Place {
  /** It does one thing: where a scenario has one for many messages, each is delivered by its own. */
  readonly command: string
  /** What it did, in the words of the paper. */
  readonly told: readonly string[]
  readonly stage: Cluster
  readonly past: Past
  /** What has been broken up to now. */
  readonly broken: readonly Property[]
}

/** From the first moment on, in which the cluster is there and nothing has happened. */
export type Run = readonly [Moment, ...(readonly Moment[])]

export interface ScenarioProblem {
  /** From 1. */
  readonly line: number
  readonly command: string
  readonly message: string
}

export const lastOf = (run: Run): Moment => run.at(-1) ?? run[0]

/** The run up to a moment, which is where another one begins. */
export const upTo = ([first, ...others]: Run, at: number): Run => [first, ...others.slice(0, at)]

const nowhere: Place = { line: 0, prose: '', quiet: false }

/** A rule that is wrong can lead a server to where the core refuses to go on. */
const performed = (stage: Cluster, command: OneThing): ReturnType<typeof perform> => {
  try {
    return perform(stage, command)
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    return left(`a server stops here, since its log makes no sense to it any more: ${why}`)
  }
}

const changedIn = (before: Cluster, after: Cluster) =>
  Object.entries(after.machines).flatMap(([id, { server }]) =>
    before.machines[id]?.server === server ? [] : [server],
  )

/** What a command has led to, with the properties that it breaks. */
export const momentAfter = (
  before: Moment,
  command: string,
  { stage, told: done }: Pick<Moment, 'stage' | 'told'>,
  place: Place,
): Moment => {
  let { past } = before
  const broken: Property[] = []
  for (const server of changedIn(before.stage, stage)) {
    const seen = witness(past, server)
    past = seen.past
    const known = [...before.broken, ...broken]
    broken.push(...seen.broken.filter((property) => !known.includes(property)))
  }
  const told = [...done, ...broken.map((property) => `${property} is broken`)]
  return { command, told, stage, past, broken: [...before.broken, ...broken], ...place }
}

/** More moments, or messages at once, than anybody looks at; an address may ask for any number. */
const MOST = 2000

const next = (run: Run, text: string, command: OneThing, place: Place): Either<string, Run> => {
  const before = lastOf(run)
  if (run.length >= MOST) return left(`a run has at most ${MOST} steps`)
  if (before.stage.onTheWay.length > MOST) return left(`at most ${MOST} messages can be on the way`)
  const result = performed(before.stage, command)
  if (result._tag === 'Left') return result
  return right([...run, momentAfter(before, text, result.right, place)])
}

const firstOf = ({ source, dest }: Message): string => `deliver first ${source} ${dest}`

/** More than any run needs; a conversation that does not end is a mistake in it. */
const MOST_DELIVERIES = 1000

const deliverUntilQuiet = (
  run: Run,
  isMeant: (m: Message) => boolean,
  place: Place,
): Either<string, Run> => {
  let at = run
  for (let count = 0; count < MOST_DELIVERIES; count += 1) {
    const { stage } = lastOf(at)
    const message = stage.onTheWay.find(isMeant)
    if (message === undefined) return count === 0 ? left(noSuchMessage(stage)) : right(at)
    const { source, dest } = message
    const selector = { which: 'first', source, dest, type: null } as const
    const command = { _tag: 'Deliver', selector, crash: null } as const
    const after = next(at, firstOf(message), command, place)
    if (after._tag === 'Left') return after
    at = after.right
  }
  return left(`messages do not come to an end within ${MOST_DELIVERIES}`)
}

/** Those that are there now, in their order. */
const deliverEach = (
  run: Run,
  text: string,
  command: Extract<Command, { readonly _tag: 'Deliver' }>,
  place: Place,
): Either<string, Run> => {
  const { type } = command.selector
  const ending = `${type === null ? '' : ` ${type}`}${/ crash .*|$/.exec(text)?.[0] ?? ''}`
  return select(lastOf(run).stage, command.selector).reduce<Either<string, Run>>((so, message) => {
    const { source, dest } = message
    const one = { ...command, selector: { which: 'first', source, dest, type } } as const
    return so._tag === 'Left' ? so : next(so.right, `${firstOf(message)}${ending}`, one, place)
  }, right(run))
}

/**
 * What comes of a command.
 *
 * @returns left: why it cannot be read or done
 */
export const follow = (run: Run, text: string, place: Place = nowhere): Either<string, Run> => {
  const parsed = parseCommand(text)
  if (parsed._tag === 'Left') return parsed
  const command = parsed.right
  switch (command._tag) {
    case 'Cluster':
      return left('there is a cluster already')
    case 'DeliverAll':
      return deliverUntilQuiet(run, () => true, place)
    case 'Exchange': {
      const { among } = command
      const isAmong = (m: Message): boolean => among.includes(m.source) && among.includes(m.dest)
      return deliverUntilQuiet(run, isAmong, place)
    }
    case 'Deliver':
      return command.selector.which === 'all' &&
        select(lastOf(run).stage, command.selector).length > 0
        ? deliverEach(run, text, command, place)
        : next(run, text, command, place)
    default:
      return next(run, text, command, place)
  }
}

const introduction = ({ servers, initialVoters, options }: Constants): string => {
  const voters = initialVoters.length
  const joining = servers.length - voters
  const who = `${voters} ${voters === 1 ? 'server' : 'servers'}`
  const others = joining === 0 ? '' : ` and ${joining} that may join`
  const names = OPTIONS.filter((name) => options[name])
  const how = names.length === 0 ? '' : ` with ${names.join(', ')}`
  return `${who}${others}${how}: followers of term 0 with empty logs`
}

export const firstMoment = (command: string, constants: Constants, place: Place): Moment => {
  const told = [introduction(constants)]
  return { command, told, stage: newStage(constants), past: nothingYet, broken: [], ...place }
}

const BEGINNING = 'a scenario begins with: cluster ID...'

const begin = (text: string, place: Place): Either<string, Run> => {
  const command = parseCommand(text)
  if (command._tag === 'Left') return command
  if (command.right._tag !== 'Cluster') return left(BEGINNING)
  return right([firstMoment(text, command.right.constants, place)])
}

const QUIETLY = 'quietly '

const paragraph = (lines: readonly string[]): string =>
  lines
    .map((line) => line.replace(/^#\s?/, ''))
    .join('\n')
    .trim()

/**
 * Plays a scenario from its beginning to its end.
 *
 * @returns left: the first command that cannot be read or done
 */
export const play = (scenario: string): Either<ScenarioProblem, Run> => {
  let run: Run | null = null
  let prose: readonly string[] = []
  for (const part of parseScript(scenario)) {
    if (part._tag === 'Prose') {
      prose = [...prose, part.text]
      continue
    }
    for (const { line, text } of part.commands) {
      const quiet = text.startsWith(QUIETLY)
      const place = { line, prose: paragraph(prose), quiet }
      for (const one of text.slice(quiet ? QUIETLY.length : 0).split('; ')) {
        const command = one.trim()
        const after: Either<string, Run> =
          run === null ? begin(command, place) : follow(run, command, place)
        if (after._tag === 'Left') return left({ line, command, message: after.left })
        run = after.right
      }
    }
    prose = []
  }
  return run === null ? left({ line: 1, command: '', message: BEGINNING }) : right(run)
}

/** How many moments from one on are those of `deliver`: messages in their order, until none is left. */
const delivered = (run: Run, from: number): number => {
  for (let k = from; k < run.length; k += 1) {
    const [message] = run[k - 1]?.stage.onTheWay ?? []
    if (message === undefined || run[k]?.command !== firstOf(message)) return 0
    if (run[k]?.stage.onTheWay.length === 0) return k - from + 1
  }
  return 0
}

/** The run as a scenario, without what was told. */
export const scenarioOf = (run: Run): string => {
  const lines: string[] = []
  for (let k = 0; k < run.length;) {
    const { command = '', quiet = false } = run[k] ?? {}
    const together = k === 0 ? 0 : delivered(run, k)
    lines.push(`${quiet ? QUIETLY : ''}${together > 0 ? 'deliver' : command}`)
    k += Math.max(1, together)
  }
  return lines.join('\n')
}
