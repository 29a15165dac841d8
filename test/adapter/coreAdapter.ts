/**
 * Our own core behind the adapter protocol: with each option, and at two grains. `step` takes an
 * input and then does all that it does by itself; `rule` takes one rule at a time.
 */
import { isNone, none } from 'fp-ts/lib/Option.js'
import type { Conversation } from '../../src/cli/io/conversation.ts'
import { eventsIn } from '../../src/conform/transitions/StepReplay.ts'
import { bind, kindOf } from '../../src/mapping/Correspondence.ts'
import { type ActionName, type Rules, runRule } from '../../src/raft/Actions.ts'
import { crashed, diskAfter, emptyDisk, initialServer, written } from '../../src/raft/Disk.ts'
import type { Effect } from '../../src/raft/Effect.ts'
import type { Event } from '../../src/raft/Event.ts'
import type { Message } from '../../src/raft/Message.ts'
import { constantsOf, type Constants, type Disk, type Server } from '../../src/raft/Server.ts'
import { opening, step } from '../../src/raft/step.ts'
import type { ClusterAsked } from '../../src/trace/Adapter.ts'
import { sentIn, shown, stateOf } from '../../src/trace/observe.ts'
import {
  ACTIONS,
  isSend,
  type ObservedArguments,
  type OptionName,
} from '../../src/trace/RaftTrace.ts'

export interface Asked {
  readonly server: string
  readonly action: ActionName
  readonly args?: ObservedArguments
  readonly message?: Message
  readonly crash?: number
  readonly meanwhile?: Message
}

type Taken = { readonly server: Server; readonly effects: readonly Effect[] } | undefined

const doesByItself = ACTIONS.filter((name) => kindOf(name) === 'internal' || isSend(name))

/** The event that makes `step` begin with an action: of several the one that does least besides. */
const eventOf = ({ server, action, args = {}, message }: Asked): Event => {
  if (message !== undefined) return { _tag: 'Receive', message }
  const { j = '', v = '', c = 0, n = 0, newVoters = [] } = args
  const sessions = { clientIds: [c], sequenceNums: [n] }
  return (
    eventsIn({ servers: [j], commands: [v], voterSets: [newVoters], ...sessions, maxLog: 0 })
      .filter((event) => opening(server, event).some((label) => label.action === action))
      .toSorted((a, b) => opening(server, a).length - opening(server, b).length)[0] ?? {
      _tag: 'HeartbeatTimeout',
    }
  )
}

const byStep = (constants: Constants, server: Server, asked: Asked, rules: Rules): Taken => {
  if (asked.action === 'Restart') return byRule(constants, server, asked, rules)
  const {
    server: after,
    effects,
    labels,
  } = step(constants, server, eventOf(asked), undefined, rules)
  return labels.length === 0 ? undefined : { server: after, effects }
}

const byRule = (constants: Constants, server: Server, asked: Asked, rules: Rules): Taken => {
  const { action, args, message } = asked
  const label = bind(action, { i: server.id, ...args, ...(message && { m: message }) })
  const taken = label === undefined ? none : runRule(constants, server, label, rules)
  return isNone(taken) ? undefined : taken.value
}

export interface CoreAdapter {
  readonly grain: 'step' | 'rule'
  readonly rules?: Rules
  /** The options that it has, if not those that are asked for. */
  readonly options?: readonly OptionName[]
  /** What it does not do by itself, although its grain is the step. */
  readonly waitsFor?: readonly ActionName[]
  /** The rules of a step that a message has come into, by the server as it was before that. */
  readonly interrupted?: (before: Server) => Rules
  /** Whether an answer says what was executed. */
  readonly executes?: true
  /** What an answer says of a state. */
  readonly show?: (state: ReturnType<typeof stateOf>, server: Server) => object
}

/** Answers one line, as the process of an adapter would. */
export const coreAdapter = (given: CoreAdapter): ((line: string) => string) => {
  const { grain, rules = {}, waitsFor = [], show = (state: object): object => state } = given
  const does = grain === 'step' ? doesByItself.filter((name) => !waitsFor.includes(name)) : []
  const waiting: Rules = Object.fromEntries(waitsFor.map((name) => [name, () => none]))
  let constants = constantsOf([])
  const cluster = new Map<string, Server>()
  const disks = new Map<string, Disk>()
  const begin = (): string => {
    cluster.clear()
    disks.clear()
    const implementation = { name: 'the core', version: '1' }
    return JSON.stringify({
      ready: true,
      implementation,
      does,
      can: ['crash', 'meanwhile'],
      options: given.options,
    })
  }
  const serverOf = (id: string): Server => cluster.get(id) ?? initialServer(constants, id)
  /** Gives the effects that came about; undefined: refused. */
  const take = (asked: Asked, by: Rules = rules): readonly Effect[] | undefined => {
    const { server, action, crash } = asked
    const known = disks.get(server) ?? emptyDisk(constants)
    const disk =
      action === 'Restart' ? crashed(known) : action === 'CompleteWrite' ? written(known) : known
    const { currentTerm, votedFor, log, snapshot } = disk
    const before = {
      ...serverOf(server),
      ...(action === 'Restart' && { currentTerm, votedFor, log, snapshot }),
    }
    const taken =
      grain === 'step' && !waitsFor.includes(action)
        ? byStep(constants, before, asked, { ...by, ...waiting })
        : byRule(constants, before, asked, by)
    if (taken === undefined) return undefined
    const effects = taken.effects
      .filter(({ _tag }) => ['Persist', 'Write', 'Send'].includes(_tag))
      .slice(0, crash)
    cluster.set(server, taken.server)
    disks.set(server, diskAfter(disk, effects))
    if (crash !== undefined) take({ server, action: 'Restart' })
    return effects
  }
  const takeBoth = (asked: Asked, message: Message): readonly Effect[] => {
    const stale = given.interrupted?.(serverOf(asked.server))
    const first = take({ server: asked.server, action: `Handle${message.type}`, message })
    return [...(first ?? []), ...(take(asked, { ...rules, ...stale }) ?? [])]
  }
  return (line) => {
    const { init, event } = JSON.parse(line) as {
      readonly init?: ClusterAsked
      readonly event?: Asked
    }
    if (init !== undefined)
      constants = constantsOf(init.servers, { ...init, options: given.options ?? init.options })
    if (event === undefined) return begin()
    const effects = event.meanwhile ? takeBoth(event, event.meanwhile) : take(event)
    if (effects === undefined) return JSON.stringify({ refused: 'no rule is enabled' })
    const server = serverOf(event.server)
    const state = show(stateOf(constants, server), server)
    return JSON.stringify({
      state,
      sent: sentIn(effects).map(shown),
      ...(given.executes && { executed: server.machine.state }),
    })
  }
}

/** A conversation with what answers at once. */
export const conversationWith = (answer: (line: string) => string): Conversation => ({
  ask: (line) => Promise.resolve({ _tag: 'Right', right: answer(line) }),
  complaints: () => '',
  close: () => Promise.resolve(),
})
