/**
 * The step of a vector: an input, and then all that the server does by itself but to send requests.
 * Whose actions it takes is left open: the specification's, the core's, or wrong ones.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { isPossible } from '../../src/mapping/Correspondence.ts'
import { type ActionName, type Label, type Rules, runRule } from '../../src/raft/Actions.ts'
import { crashed, diskAfter, diskOf, initialServer, written } from '../../src/raft/Disk.ts'
import type { Entry } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { type Constants, constantsOf, type Disk, type Server } from '../../src/raft/Server.ts'
import { internalActions } from '../../src/raft/step.ts'
import { sentIn } from '../../src/trace/observe.ts'
import { isSend, OPTIONS } from '../../src/trace/RaftTrace.ts'

/** An option of the vectors alone: ApplyEntry is an input, so that a server can be behind with it. */
export const SLOW = 'SlowStateMachine'

export const VECTOR_OPTIONS = [...OPTIONS, SLOW] as const

export type VectorOption = (typeof VECTOR_OPTIONS)[number]

/** LeaseRead, with what it needs. */
export const LEASES: readonly VectorOption[] = ['CheckQuorum', 'ReadIndex', 'LeaseRead']

export interface Setting {
  readonly options: readonly VectorOption[]
  readonly constants: Constants
  /** What a server does by itself behind an input, in the order in which it tries. */
  readonly internal: readonly ActionName[]
}

/** Few, so that one expires in a short run. */
const maxSessions = 2

export const settingOf = (
  named: readonly VectorOption[],
  servers: readonly string[],
  initialVoters = servers,
): Setting => {
  const constants = constantsOf(servers, {
    options: named.filter((name) => name !== SLOW),
    initialVoters,
    maxSessions,
  })
  const others = named.includes(SLOW) ? ['UpdateTerm', 'ApplyEntry'] : ['UpdateTerm']
  return {
    options: VECTOR_OPTIONS.filter((name) => named.includes(name)),
    constants,
    internal: internalActions.filter(
      (name) => isPossible(name, constants.options) && !others.includes(name),
    ),
  }
}

/** What comes of one action, or of several. */
export interface Done {
  readonly server: Server
  /** Without what an action writes only after it has sent. */
  readonly disk: Disk
  readonly sent: readonly Message[]
  readonly applied: readonly { readonly index: number; readonly entry: Entry }[]
  /** The rounds whose reads were answered. */
  readonly served: readonly number[]
}

/** Takes one action; undefined: it is not enabled. */
export type Actor = (setting: Setting, from: Done, label: Label) => Done | undefined

export const coreWith =
  (rules: Rules): Actor =>
  ({ constants }, from, label) => {
    const result = runRule(constants, from.server, label, rules)
    if (isNone(result)) return undefined
    const { server, effects } = result.value
    const known = label.action === 'Restart' ? crashed(from.disk) : from.disk
    const send = effects.findIndex(({ _tag }) => _tag === 'Send')
    return {
      server,
      disk: diskAfter(
        label.action === 'CompleteWrite' ? written(known) : known,
        send < 0 ? effects : effects.slice(0, send),
      ),
      sent: sentIn(effects),
      applied: effects.filter((effect) => effect._tag === 'Apply'),
      served: effects.filter((effect) => effect._tag === 'AnswerRead').map(({ round }) => round),
    }
  }

export const core = coreWith({})

/** An action that was tried, enabled or not. */
export interface Attempt {
  readonly server: Server
  readonly label: Label
}

export interface Stepped extends Done {
  /** None: the input is refused. */
  readonly actions: readonly ActionName[]
  readonly attempts: readonly Attempt[]
}

/** Of AdvanceCommitIndex the greatest first. */
const instancesAt = ({ id: i, log }: Server, action: ActionName): readonly Label[] =>
  action === 'AdvanceCommitIndex'
    ? Array.from({ length: log.length }, (_, k) => ({ action, i, N: log.length - k }))
    : [{ action, i } as Label]

/** Wrong actions may never come to rest. */
const mostActions = 30

export const stepOf = (actor: Actor, setting: Setting, before: Server, input: Label): Stepped => {
  let done: Done = {
    server: before,
    disk: diskOf(setting.constants, before),
    sent: [],
    applied: [],
    served: [],
  }
  const actions: ActionName[] = []
  const attempts: Attempt[] = []
  const attempt = (label: Label): boolean => {
    attempts.push({ server: done.server, label })
    const next = actor(setting, done, label)
    if (next === undefined) return false
    actions.push(label.action)
    done = {
      server: next.server,
      disk: next.disk,
      sent: [...done.sent, ...next.sent],
      applied: [...done.applied, ...next.applied],
      served: [...done.served, ...next.served],
    }
    return true
  }
  if ('m' in input) attempt({ action: 'UpdateTerm', m: input.m })
  // A send enables nothing.
  let goesOn = attempt(input) && !isSend(input.action)
  while (goesOn && actions.length < mostActions)
    goesOn = setting.internal.some((action) => instancesAt(done.server, action).some(attempt))
  return Object.assign(done, { actions, attempts })
}

/** A server, and how it came to be so. */
export interface Place {
  readonly setting: Setting
  readonly run: readonly Label[]
  readonly before: Server
  /** The last action of the run. */
  readonly previous: ActionName | undefined
}

/** What a vector asks. */
export interface Situation extends Place {
  readonly input: Label
}

/** By the core, which is far quicker than the specification. */
export const rightStep = ({ setting, before, input }: Situation): Stepped =>
  stepOf(core, setting, before, input)

/** Where a server is after these inputs, from the start. */
export const placeAfter = (
  actor: Actor,
  setting: Setting,
  id: string,
  run: readonly Label[],
): Place =>
  run.reduce<Place>(
    (place, input) => {
      const { server, actions } = stepOf(actor, setting, place.before, input)
      return { ...place, before: server, previous: actions.at(-1) }
    },
    { setting, run, before: initialServer(setting.constants, id), previous: undefined },
  )
