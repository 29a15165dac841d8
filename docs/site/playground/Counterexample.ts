/**
 * The shortest run that the engine has found in a broken specification (`npm run demo -- break`), as a run to play. Its
 * file names the actions. The core takes them, and only where the bug does something else does the file say what.
 */
import { toNullable } from 'fp-ts/lib/Option.js'
import {
  type BoundAction,
  type BoundName,
  consumes,
  hasRule,
} from '../../../src/mapping/Correspondence.ts'
import { type Arguments, type Label, runRule } from '../../../src/raft/Actions.ts'
import { diskOf } from '../../../src/raft/Disk.ts'
import { appendAll, type Entry, startAfter } from '../../../src/raft/Log.ts'
import type { Message } from '../../../src/raft/Message.ts'
import type { Step } from '../../../src/raft/Rule.ts'
import { constantsOf, type Server, type ServerId } from '../../../src/raft/Server.ts'
import { PROPERTIES } from '../../../src/sim/Figure3.ts'
import { narrate } from '../../../src/sim/scenario/narrate.ts'
import {
  firstMoment,
  lastOf,
  type Moment,
  momentAfter,
  type Run,
} from '../../../src/sim/scenario/Run.ts'
import { showMessage } from '../../../src/sim/scenario/show.ts'
import type { Cluster } from '../../../src/sim/scenario/Stage.ts'
import { sentIn } from '../../../src/trace/observe.ts'

/** The first line of a file. */
export interface Heading {
  readonly bug: string
  readonly breaks: string
  readonly servers: readonly ServerId[]
  readonly initialVoters: readonly ServerId[]
  readonly options: readonly string[]
  readonly maxSessions: number
}

/** What comes of an action with the bug. */
export interface Wrong {
  /** The variables that Raft would leave otherwise: `votedFor = s2`. */
  readonly differs: readonly string[]
  readonly sent: readonly Message[]
  readonly server: Omit<Server, 'log' | 'stored'> & {
    readonly log: readonly Entry[]
    readonly stored: readonly (readonly Entry[])[]
  }
}

/** Each further line. */
export interface Written extends Partial<Omit<Arguments, 'm'>> {
  readonly action: BoundName
  /** Which of the messages on their way, from 0. */
  readonly m?: number
  readonly wrong?: Wrong
}

/** A moment that an action of the specification has led to, and no command. */
interface Found extends Moment {
  readonly action: BoundAction
}

export const isFound = (moment: Moment): moment is Found => 'action' in moment

export const boundIn = ({ onTheWay }: Cluster, { m, wrong: _, ...rest }: Written): BoundAction =>
  (m === undefined ? rest : { ...rest, m: onTheWay[m] }) as BoundAction

/** Whose action it is, and what Raft makes of it; null: it is not enabled. */
export const inRaft = ({ constants, machines }: Cluster, action: Label) => {
  const machine = machines['m' in action ? action.m.dest : action.i]
  if (machine === undefined) throw new Error(`${action.action} is of no server of the cluster`)
  return { machine, step: toNullable(runRule(constants, machine.server, action)) }
}

const stepOf = ({ server, sent }: Wrong): Step => {
  const { lastIncludedIndex, lastIncludedTerm } = server.snapshot
  const logOf = (entries: readonly Entry[]) =>
    appendAll(startAfter(lastIncludedIndex, lastIncludedTerm), entries)
  return {
    server: { ...server, log: logOf(server.log), stored: server.stored.map(logOf) },
    effects: sent.map((message) => ({ _tag: 'Send', message })),
  }
}

const opening = (bound: BoundAction): string => {
  const { action, ...given } = bound
  return 'm' in bound
    ? `${action}, ${bound.m.source} → ${bound.m.dest}: ${showMessage(bound.m)}`
    : `${action}(${Object.values(given).join(', ')})`
}

/** @param right what Raft does, in words; null: the action is not enabled there */
const contrast = ({ differs, sent }: Wrong, right: readonly string[] | null): readonly string[] => {
  const sends = sent.map((m) => `-> ${m.dest}: ${showMessage(m)}`)
  const inOneLine = (lines: readonly string[]): string =>
    lines.map((line) => line.trim().replace(/^->/, 'to')).join('; ')
  return [
    `with the bug: ${inOneLine([...differs, ...sends]) || 'it is taken'}`,
    `in Raft: ${right === null ? 'not enabled' : inOneLine(right)}`,
  ]
}

const byServer = (stage: Cluster, action: Label, wrong: Wrong | undefined) => {
  const { constants } = stage
  const { machine, step: right } = inRaft(stage, action)
  const step = wrong ? stepOf(wrong) : right
  if (step === null) throw new Error(`${opening(action)} is not enabled`)
  const received = 'm' in action && consumes(action.action) ? action.m : null
  const inWords = ({ server: after, effects }: Step): readonly string[] =>
    action.action === 'Restart'
      ? ['starts again as a follower, with what is on its disk']
      : narrate('', received, {
          ...{ constants, before: machine.server, after, effects },
          ...{ labels: [action], sent: sentIn(effects) },
        }).slice(1)
  const { server, effects } = step
  const timer = machine.timer + effects.filter(({ _tag }) => _tag === 'ResetElectionTimer').length
  return {
    machines: { [server.id]: { server, disk: diskOf(constants, server), up: true, timer } },
    sent: sentIn(effects),
    told: wrong ? contrast(wrong, right && inWords(right)) : inWords(step),
  }
}

/** What one line of a file does. */
export const take = (before: Cluster, written: Written) => {
  const action = boundIn(before, written)
  const { machines, sent, told } = hasRule(action)
    ? byServer(before, action, written.wrong)
    : { machines: {}, sent: consumes(action.action) ? [] : [action.m], told: [] }
  const left = before.onTheWay.filter((_, k) => k !== written.m || !consumes(action.action))
  const stage: Cluster = {
    ...before,
    machines: { ...before.machines, ...machines },
    onTheWay: [...left, ...sent],
  }
  return { action, stage, told: [opening(action), ...told] }
}

/** The command that looks the same in a film. */
const commandLike = (action: BoundAction): string => {
  if (action.action === 'Timeout') return `timeout ${action.i}`
  return hasRule(action) && 'm' in action && consumes(action.action)
    ? `deliver first ${action.m.source} ${action.m.dest}`
    : action.action
}

/** A player rests where these words change: before the bug, and behind it. */
const proseAt = ({ bug, breaks }: Heading, steps: readonly Written[], k: number): string => {
  const first = steps.findIndex(({ wrong }) => wrong)
  const now =
    first < 0 || k < first
      ? `This is the shortest run in which it breaks ${breaks}.`
      : steps[k]?.wrong
        ? 'Here it makes a difference.'
        : `From here the run leads to where ${breaks} is broken. What you do yourself goes by the right rules.`
  return `The bug: ${bug}.\n\n${now}`
}

/** The lamps take the engine's word: the specification asks more than they do, of snapshots and sessions. */
const violating = ({ breaks }: Heading, last: Found): Found => ({
  ...last,
  told: [...last.told, `${breaks} is violated`],
  broken: PROPERTIES.filter(
    (one) => last.broken.includes(one) || one.replace(/\W/g, '') === breaks,
  ),
})

/**
 * @param name by which an address has it
 * @throws Error where the core does not take an action: the file is then out of date
 */
export const counterexampleOf = (name: string, text: string): Run => {
  const lines = text.trim().split('\n')
  const [heading, ...steps] = lines.map((line): unknown => JSON.parse(line)) as [
    Heading,
    ...Written[],
  ]
  const placeOf = (k: number) => ({ line: k + 2, prose: proseAt(heading, steps, k), quiet: false })
  return steps.reduce<Run>(
    (run, written, k) => {
      const { action, stage, told } = take(lastOf(run).stage, written)
      const moment = momentAfter(lastOf(run), commandLike(action), { stage, told }, placeOf(k))
      const found: Found = { ...moment, action, told }
      return [...run, k === steps.length - 1 ? violating(heading, found) : found]
    },
    [firstMoment(name, constantsOf(heading.servers, heading), placeOf(-1))],
  )
}
