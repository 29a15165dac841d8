/**
 * Executes the step that a vector tests: one input, followed by all enabled internal actions. The
 * server does not send requests unless the input asks for one. The actions can come from the
 * specification, the core, or a faulty variant of either.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { isPossible } from '../../src/mapping/Correspondence.ts'
import { type ActionName, type Label, type Rules, runRule } from '../../src/raft/Actions.ts'
import { afterCrash, diskAfter, diskOf, initialServer, afterWrite } from '../../src/raft/Disk.ts'
import type { Entry } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { constantsOf, type Disk, type Server } from '../../src/raft/Server.ts'
import { internalActions } from '../../src/raft/step.ts'
import { sentIn } from '../../src/trace/Observe.ts'
import { isSend, OPTIONS } from '../../src/trace/RaftTrace.ts'

/**
 * An option specific to vectors. It makes ApplyEntry an input, so lastApplied can lag commitIndex.
 */
export const SLOW_APPLY = 'SlowStateMachine'

export const VECTOR_OPTIONS = [...OPTIONS, SLOW_APPLY] as const

export type VectorOption = (typeof VECTOR_OPTIONS)[number]

/** LeaseRead and the options that it requires. */
export const LEASE_OPTIONS: readonly VectorOption[] = ['CheckQuorum', 'ReadIndex', 'LeaseRead']

/** Returns an option together with the options that it requires. */
export const withRequired = (option: VectorOption): readonly VectorOption[] => {
  if (option === 'LeaseRead') return LEASE_OPTIONS
  return option === 'Pipelining' ? ['ConflictHint', option] : [option]
}

/** The options and cluster under which a vector runs. */
export interface Setting {
  readonly options: readonly VectorOption[]
  readonly constants: Constants
  /** The actions that a server takes automatically after an input, in priority order. */
  readonly internal: readonly ActionName[]
}

/** The maximum number of client sessions. It is low so that a session can expire in a short run. */
const maxSessions = 2

export const settingOf = (
  named: readonly VectorOption[],
  servers: readonly string[],
  initialVoters = servers,
): Setting => {
  const constants = constantsOf(servers, {
    options: named.filter((name) => name !== SLOW_APPLY),
    initialVoters,
    maxSessions,
  })
  const others = named.includes(SLOW_APPLY) ? ['UpdateTerm', 'ApplyEntry'] : ['UpdateTerm']
  return {
    options: VECTOR_OPTIONS.filter((name) => named.includes(name)),
    constants,
    internal: internalActions.filter(
      (name) => isPossible(name, constants.options) && !others.includes(name),
    ),
  }
}

/** The result of one or more actions. */
export interface ActionResult {
  readonly server: Server
  /**
   * The persistent state, excluding changes made after a message is sent. Leaving those out exposes
   * a bug that responds before it persists.
   */
  readonly disk: Disk
  /** The number of entries that synchronous writes deleted from the end of the log. */
  readonly deleted: number
  readonly sent: readonly Message[]
  readonly applied: readonly { readonly index: number; readonly entry: Entry }[]
  /** The read rounds that were served. */
  readonly served: readonly number[]
  /** True if the election timer was reset. Always false for the specification, which has no timers. */
  readonly electionTimerReset: boolean
}

/** Takes one action and returns the result, or undefined if the action is not enabled. */
export type ActionExecutor = (
  setting: Setting,
  from: ActionResult,
  label: Label,
) => ActionResult | undefined

/** Returns an executor that runs the core, with `rules` replacing the rules of the same names. */
export const coreWith =
  (rules: Rules): ActionExecutor =>
  ({ constants }, from, label) => {
    const result = runRule(constants, from.server, label, rules)
    if (isNone(result)) return undefined
    const { server, effects } = result.value
    const known = label.action === 'Restart' ? afterCrash(from.disk) : from.disk
    const send = effects.findIndex(({ _tag }) => _tag === 'Send')
    const keep = effects.find((effect) => effect._tag === 'Persist')?.change.log?.keep
    return {
      server,
      disk: diskAfter(
        label.action === 'CompleteWrite' ? afterWrite(known) : known,
        send < 0 ? effects : effects.slice(0, send),
      ),
      deleted: keep === undefined ? 0 : known.log.length - keep,
      sent: sentIn(effects),
      applied: effects.filter((effect) => effect._tag === 'Apply'),
      served: effects.filter((effect) => effect._tag === 'AnswerRead').map(({ round }) => round),
      electionTimerReset: effects.some(({ _tag }) => _tag === 'ResetElectionTimer'),
    }
  }

export const core = coreWith({})

/** An attempted action, whether or not it was enabled, and the server's state at that time. */
export interface StepAttempt {
  readonly server: Server
  readonly label: Label
}

export interface VectorStep extends ActionResult {
  /** The actions that were taken. Empty if the input was not enabled. */
  readonly actions: readonly ActionName[]
  readonly attempts: readonly StepAttempt[]
}

/** Returns the instances of an internal action. For AdvanceCommitIndex, the highest N is first. */
const instancesAt = ({ id: i, log }: Server, action: ActionName): readonly Label[] =>
  action === 'AdvanceCommitIndex'
    ? Array.from({ length: log.length }, (_, k) => ({ action, i, N: log.length - k }))
    : [{ action, i } as Label]

/** Limits the length of a step, because a faulty action may stay enabled forever. */
const maxActions = 30

/** Runs an input and the internal actions that follow it. For a message, tries UpdateTerm first. */
export const stepOf = (
  executor: ActionExecutor,
  setting: Setting,
  before: Server,
  input: Label,
): VectorStep => {
  let done: ActionResult = {
    server: before,
    disk: diskOf(setting.constants, before),
    deleted: 0,
    sent: [],
    applied: [],
    served: [],
    electionTimerReset: false,
  }
  const actions: ActionName[] = []
  const attempts: StepAttempt[] = []
  const attempt = (label: Label): boolean => {
    attempts.push({ server: done.server, label })
    const next = executor(setting, done, label)
    if (next === undefined) return false
    actions.push(label.action)
    done = {
      server: next.server,
      disk: next.disk,
      deleted: done.deleted + next.deleted,
      sent: [...done.sent, ...next.sent],
      applied: [...done.applied, ...next.applied],
      served: [...done.served, ...next.served],
      electionTimerReset: done.electionTimerReset || next.electionTimerReset,
    }
    return true
  }
  if ('m' in input) attempt({ action: 'UpdateTerm', m: input.m })
  // Sending a request cannot enable an internal action.
  let continues = attempt(input) && !isSend(input.action)
  while (continues && actions.length < maxActions)
    continues = setting.internal.some((action) => instancesAt(done.server, action).some(attempt))
  return Object.assign(done, { actions, attempts })
}

/** A server state, with the sequence of inputs that reaches it from the initial state. */
export interface ReachableState {
  readonly setting: Setting
  readonly run: readonly Label[]
  readonly before: Server
  /** The last action of the run, or undefined if there is none. */
  readonly previous: ActionName | undefined
}

/** A reachable state and the input to test in that state. */
export interface VectorCase extends ReachableState {
  readonly input: Label
}

/**
 * Returns the correct step for a test case. Uses the core, which is faster than the specification.
 */
export const correctStep = ({ setting, before, input }: VectorCase): VectorStep =>
  stepOf(core, setting, before, input)

/** Returns the state that server `id` reaches from its initial state after the inputs in `run`. */
export const stateAfter = (
  executor: ActionExecutor,
  setting: Setting,
  id: string,
  run: readonly Label[],
): ReachableState =>
  run.reduce<ReachableState>(
    (place, input) => {
      const { server, actions } = stepOf(executor, setting, place.before, input)
      return { ...place, before: server, previous: actions.at(-1) }
    },
    { setting, run, before: initialServer(setting.constants, id), previous: undefined },
  )
