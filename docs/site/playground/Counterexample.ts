/**
 * Replays the shortest counterexample that the model checker found for a specification mutant (`npm
 * run demo -- break`). The file lists the actions, and the Raft core executes them. For a step at
 * which the mutant and the core disagree, the file also supplies the mutant's result.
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
import type { ServerId } from '../../../src/raft/Scalars.ts'
import { constantsOf, type Server } from '../../../src/raft/Server.ts'
import { PROPERTIES } from '../../../src/sim/scenario/Figure3.ts'
import { narrate } from '../../../src/sim/scenario/narrate.ts'
import {
  firstMoment,
  lastOf,
  type RunMoment,
  momentAfter,
  type ScenarioRun,
} from '../../../src/sim/scenario/Run.ts'
import { showMessage } from '../../../src/trace/RaftValues.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { sentIn } from '../../../src/trace/Observe.ts'

/** The first line of a counterexample file. `breaks` is the name of the violated property. */
export interface CounterexampleHeader {
  readonly bug: string
  readonly breaks: string
  readonly servers: readonly ServerId[]
  readonly initialVoters: readonly ServerId[]
  readonly options: readonly string[]
  readonly maxSessions: number
}

/** The result of an action in the mutated specification, where it differs from correct Raft. */
export interface BuggyStep {
  /** The variables whose values differ from correct Raft, formatted like `votedFor = s2`. */
  readonly differs: readonly string[]
  readonly sent: readonly Message[]
  readonly server: Omit<Server, 'log' | 'stored'> & {
    readonly log: readonly Entry[]
    readonly stored: readonly (readonly Entry[])[]
  }
}

/** One action of a counterexample. Each line after the header has this form. */
export interface CounterexampleStep extends Partial<Omit<Arguments, 'm'>> {
  readonly action: BoundName
  /** The index of the action's message in the cluster's in-flight messages. */
  readonly m?: number
  readonly wrong?: BuggyStep
}

/** A moment produced by a counterexample's action rather than by a scenario command. */
interface ActionMoment extends RunMoment {
  readonly action: BoundAction
  /** The property that this step violates, if it is not one of the five in Figure 3. */
  readonly otherViolation?: string
}

export const isActionMoment = (moment: RunMoment): moment is ActionMoment => 'action' in moment

export const bindAction = (
  { inFlight }: Cluster,
  { m, wrong: _, ...rest }: CounterexampleStep,
): BoundAction => (m === undefined ? rest : { ...rest, m: inFlight[m] }) as BoundAction

/**
 * Runs an action in the unmodified Raft core. Returns the acting server's node and the resulting
 * step, which is null if the action is not enabled. Throws if the server is not in the cluster.
 */
export const runInCore = ({ constants, nodes }: Cluster, action: Label) => {
  const node = nodes['m' in action ? action.m.dest : action.i]
  if (node === undefined)
    throw new Error(`${action.action} refers to a server that is not in the cluster`)
  return { node, step: toNullable(runRule(constants, node.server, action)) }
}

const stepOf = ({ server, sent }: BuggyStep): Step => {
  const { lastIncludedIndex, lastIncludedTerm } = server.snapshot
  const logOf = (entries: readonly Entry[]) =>
    appendAll(startAfter(lastIncludedIndex, lastIncludedTerm), entries)
  return {
    server: { ...server, log: logOf(server.log), stored: server.stored.map(logOf) },
    effects: sent.map((message) => ({ _tag: 'Send', message })),
  }
}

const describeAction = (bound: BoundAction): string => {
  const { action, ...args } = bound
  return 'm' in bound
    ? `${action}, ${bound.m.source} → ${bound.m.dest}: ${showMessage(bound.m)}`
    : `${action}(${Object.values(args).join(', ')})`
}

/**
 * Returns two lines that compare the mutant's result with correct Raft. `correct` is the narration
 * of the correct step, or null if Raft does not enable the action.
 */
const compareWithCore = (
  { differs, sent }: BuggyStep,
  correct: readonly string[] | null,
): readonly string[] => {
  const sends = sent.map((m) => `-> ${m.dest}: ${showMessage(m)}`)
  const joinLines = (lines: readonly string[]): string =>
    lines.map((line) => line.trim().replace(/^->/, 'to')).join('; ')
  return [
    `with the bug: ${joinLines([...differs, ...sends]) || 'enabled'}`,
    `in Raft: ${correct === null ? 'not enabled' : joinLines(correct)}`,
  ]
}

const applyServerAction = (cluster: Cluster, action: Label, wrong: BuggyStep | undefined) => {
  const { constants } = cluster
  const { node, step: correct } = runInCore(cluster, action)
  const step = wrong ? stepOf(wrong) : correct
  if (step === null) throw new Error(`${describeAction(action)} is not enabled`)
  const received = 'm' in action && consumes(action.action) ? action.m : null
  const narrateStep = ({ server: after, effects }: Step): readonly string[] =>
    action.action === 'Restart'
      ? ['restarts as a follower with its persistent state']
      : narrate('', received, {
          constants,
          before: node.server,
          after,
          effects,
          labels: [action],
          sent: sentIn(effects),
        }).slice(1)
  const { server, effects } = step
  const timerResets =
    node.timerResets + effects.filter(({ _tag }) => _tag === 'ResetElectionTimer').length
  return {
    nodes: {
      [server.id]: { ...node, server, disk: diskOf(constants, server), up: true, timerResets },
    },
    sent: sentIn(effects),
    narration: wrong ? compareWithCore(wrong, correct && narrateStep(correct)) : narrateStep(step),
  }
}

/**
 * Applies one counterexample step. Returns the action, the resulting cluster, and the narration.
 */
export const applyStep = (before: Cluster, recorded: CounterexampleStep) => {
  const action = bindAction(before, recorded)
  const { nodes, sent, narration } = hasRule(action)
    ? applyServerAction(before, action, recorded.wrong)
    : { nodes: {}, sent: consumes(action.action) ? [] : [action.m], narration: [] }
  const remaining = before.inFlight.filter((_, k) => k !== recorded.m || !consumes(action.action))
  const cluster: Cluster = {
    ...before,
    nodes: { ...before.nodes, ...nodes },
    inFlight: [...remaining, ...sent],
  }
  return { action, cluster, narration: [describeAction(action), ...narration] }
}

/** Returns a command name that makes the timeline animate the action correctly. */
const animationCommand = (action: BoundAction): string => {
  if (action.action === 'Timeout') return `timeout ${action.i}`
  return hasRule(action) && 'm' in action && consumes(action.action)
    ? `deliver first ${action.m.source} ${action.m.dest}`
    : action.action
}

/**
 * Returns the caption for step `k`. Playback pauses whenever the caption changes, so it pauses
 * before and after each step that the bug affects.
 */
const captionAt = (
  { bug, breaks }: CounterexampleHeader,
  steps: readonly CounterexampleStep[],
  k: number,
): string => {
  const first = steps.findIndex(({ wrong }) => wrong)
  const detail =
    first < 0 || k < first
      ? `Within the model’s bounds, this is the shortest run in which the bug violates ${breaks}.`
      : steps[k]?.wrong
        ? `The bug takes effect in step ${k + 1}.`
        : `The rest of the run leads to a violation of ${breaks}.`
  return `The bug: ${bug}.\n\n${detail}`
}

const specNameOf = (property: string): string => property.replace(/\W/g, '')

/**
 * Marks the header's property as violated in the last moment. The playground cannot always detect
 * the violation itself, because the specification's properties also cover snapshots and sessions.
 */
const withViolation = ({ breaks }: CounterexampleHeader, last: ActionMoment): ActionMoment => ({
  ...last,
  narration: [...last.narration, `${breaks} is violated`],
  violated: PROPERTIES.filter(
    (property) => last.violated.includes(property) || specNameOf(property) === breaks,
  ),
  ...(!PROPERTIES.map(specNameOf).includes(breaks) && { otherViolation: breaks }),
})

/**
 * Parses a counterexample file and returns it as a playable run.
 *
 * @param name the counterexample's name in URLs, such as `break/VotesTwice`
 * @throws Error if an action is not enabled in the core, which means that the file is out of date
 */
export const counterexampleOf = (name: string, text: string): ScenarioRun => {
  const lines = text.trim().split('\n')
  const [header, ...steps] = lines.map((line): unknown => JSON.parse(line)) as [
    CounterexampleHeader,
    ...CounterexampleStep[],
  ]
  const locationOf = (k: number) => ({
    line: k + 2,
    prose: captionAt(header, steps, k),
    quiet: false,
  })
  return steps.reduce<ScenarioRun>(
    (run, recorded, k) => {
      const { action, cluster, narration } = applyStep(lastOf(run).cluster, recorded)
      const moment = momentAfter(
        lastOf(run),
        animationCommand(action),
        { cluster, narration },
        locationOf(k),
      )
      const actionMoment: ActionMoment = { ...moment, action, narration }
      return [...run, k === steps.length - 1 ? withViolation(header, actionMoment) : actionMoment]
    },
    [firstMoment(name, constantsOf(header.servers, header), locationOf(-1))],
  )
}
