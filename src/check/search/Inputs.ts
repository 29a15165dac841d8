/** The inputs of a server: what a line names, and what it may stand for where it names nothing. */
import { type ActionName, actions } from '../../raft/Actions.ts'
import type { Options } from '../../raft/Server.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { ACTIONS, isSend } from '../../trace/RaftTrace.ts'
import { isPossible, kindOf } from '../../mapping/Correspondence.ts'
import {
  advanceCommitIndex,
  applyEntries,
  chain,
  commitAnything,
  leads,
  sendsBy,
  takeSnapshot,
  type Move,
} from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { attempt, receive, type LineSearch } from './Scene.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import type { Vocabulary } from '../observed/Vocabulary.ts'
import { commandsShown, requestsShown, type SessionRequestShown } from '../observed/Commands.ts'

/**
 * The commands that a client can have sent, as far as the line tells: by its arguments, by the log
 * after it, or by the entries that the leader sent on. What is shown without an index may be that of
 * an earlier entry, so the command may be an unknown one all the same.
 */
const commandsOf = (
  { scene, line, shownBy }: LineSearch,
  { view }: SearchNode,
): readonly Value[] => {
  const { command, unknownCommand } = scene.vocabulary
  if (line.args?.v !== undefined) return [command(line.args.v)]
  const index = lastIndex(view) + 1
  const shown = commandsShown(shownBy, lastIncluded(view))
  const here = shown.find(
    (one) => one.index === index && (one.term ?? view.currentTerm) === view.currentTerm,
  )
  if (here !== undefined) return [command(here.value)]
  const somewhere = shown.filter((one) => one.index === undefined).map(({ value }) => value)
  return [...[...new Set(somewhere)].map(command), unknownCommand(view.currentTerm, index)]
}

const oneRequest: Move = (hunt, point) =>
  chain(commandsOf(hunt, point), (v) => attempt(hunt, point, 'ClientRequest', v))

/** Where the log ends after the line, if that shows it. */
const shownEnd = ({ line }: LineSearch, { view }: SearchNode): number | undefined => {
  const { lastLogIndex, logLength, logTail, log } = line.state ?? {}
  if (logTail !== undefined) return logTail.from - 1 + logTail.entries.length
  return lastLogIndex ?? logLength ?? (log && lastIncluded(view) + log.length)
}

/** A request, or as many as the log shows: many systems write several at once. */
const clientRequest: Move = (hunt, point) => {
  const missing = (shownEnd(hunt, point) ?? 0) - lastIndex(point.view)
  const isBatch = hunt.line.args?.v === undefined && missing <= hunt.effort.left
  let reached = oneRequest(hunt, point)
  for (let n = 1; isBatch && n < missing && reached.length > 0; n++)
    reached = chain(reached, (next) => oneRequest(hunt, next))
  return reached
}

/**
 * What was asked for in a session, as far as the line tells: by its arguments, or by an entry that it
 * shows, which then has to be shown whole.
 */
const requestsOf = ({ line, shownBy }: LineSearch): readonly SessionRequestShown[] => {
  const { c, n, v } = line.args ?? {}
  if (c !== undefined && n !== undefined && v !== undefined)
    return [{ clientId: c, sequenceNum: n, value: v }]
  return requestsShown(shownBy).filter(
    ({ clientId, sequenceNum, value }) =>
      (c ?? clientId) === clientId && (n ?? sequenceNum) === sequenceNum && (v ?? value) === value,
  )
}

const sessionRequest: Move = (hunt, point) =>
  chain(requestsOf(hunt), ({ clientId, sequenceNum, value }) =>
    attempt(
      hunt,
      point,
      'SessionRequest',
      clientId,
      sequenceNum,
      hunt.scene.vocabulary.command(value),
    ),
  )

/** With the server that the arguments give, or with each. */
const withServer = (
  hunt: LineSearch,
  point: SearchNode,
  name: ActionName,
): readonly SearchNode[] => {
  const { scene, line } = hunt
  const { vocabulary } = scene
  const j = line.args?.j
  const servers = j === undefined ? vocabulary.servers : [vocabulary.server(j)]
  return chain(servers, (server) => attempt(hunt, point, name, server))
}

/** Every set of servers but the empty one, one at a time: there may be very many. */
function* serverSets({ interner, servers }: Vocabulary): Iterable<Value> {
  for (let members = 1; members < 2 ** servers.length; members++)
    yield interner.set(servers.filter((_, k) => Math.floor(members / 2 ** k) % 2 === 1))
}

/** With the voters that the arguments give, or with any. */
const changeConfiguration: Move = (hunt, point) => {
  const { scene, line, effort } = hunt
  const { vocabulary } = scene
  const told = line.args?.newVoters
  const reached: SearchNode[] = []
  for (const voters of told === undefined ? serverSets(vocabulary) : [vocabulary.serverSet(told)]) {
    if (effort.left <= 0) break
    reached.push(...attempt(hunt, point, 'ChangeConfiguration', voters))
  }
  return reached
}

/** Reads are answered from what is applied, which nobody may have logged yet. */
const serve = (
  hunt: LineSearch,
  point: SearchNode,
  name: 'ServeRead' | 'ServeLeaseRead',
): readonly SearchNode[] => {
  const { lastApplied, readIndex, commitIndex } = point.view
  const needed = name === 'ServeRead' ? readIndex : commitIndex
  const points = lastApplied < needed ? applyEntries(hunt, point) : [point]
  return chain(points, (applied) => attempt(hunt, applied, name))
}

/** One action that the line names. `m` is the message received, for an action that handles one. */
export const named = (
  hunt: LineSearch,
  point: SearchNode,
  name: ActionName,
  m: FunctionValue | undefined,
): readonly SearchNode[] => {
  if (isSend(name)) return sendsBy(hunt, point, name)
  switch (name) {
    case 'TakeSnapshot':
      return takeSnapshot(hunt, point)
    case 'ServeRead':
    case 'ServeLeaseRead':
      return serve(hunt, point, name)
    case 'ClientRequest':
      return clientRequest(hunt, point)
    case 'SessionRequest':
      return sessionRequest(hunt, point)
    case 'ChangeConfiguration':
      return changeConfiguration(hunt, point)
    case 'AdvanceCommitIndex':
      return advanceCommitIndex(hunt, point)
    default: {
      const { parameters } = actions[name]
      if (parameters.includes('m')) return m === undefined ? [] : receive(hunt, point, name, m)
      if (parameters.includes('j')) return withServer(hunt, point, name)
      return attempt(hunt, point, name)
    }
  }
}

/** What may happen to any server. */
const ofAnyServer: readonly ActionName[] = [
  'Timeout',
  'BecomePreCandidate',
  'ClientRequest',
  'Restart',
  'TakeSnapshot',
  'CompleteWrite',
]

/** What is looked for whatever a line names; and a read, which changes nothing. */
const soughtElsewhere: readonly ActionName[] = ['LeaderContactLapsed', 'ServeLeaseRead']

/** What else clients, an administrator or a clock may make a leader do. */
const ofALeader = ACTIONS.filter(
  (name) =>
    kindOf(name) === 'rule' &&
    !isSend(name) &&
    !actions[name].parameters.includes('m') &&
    !ofAnyServer.includes(name) &&
    !soughtElsewhere.includes(name),
)

/** What is asked of a leader may wait until it has committed what it can, which no line need say. */
const asked = (hunt: LineSearch, point: SearchNode, name: ActionName): readonly SearchNode[] => {
  const reached = named(hunt, point, name, undefined)
  if (reached.length > 0) return reached
  const [committed] = commitAnything(hunt, point)
  return committed === undefined ? [] : named(hunt, committed, name, undefined)
}

const byOptions = new WeakMap<Options, readonly ActionName[]>()

/** Those of both lists that can occur under some options. */
const inputsUnder = (options: Options): readonly ActionName[] => {
  const known = byOptions.get(options)
  if (known !== undefined) return known
  const possible = [...ofAnyServer, ...ofALeader].filter((name) => isPossible(name, options))
  byOptions.set(options, possible)
  return possible
}

/** A restart, the costliest input to try, makes a follower, whose log is no longer than one that it wrote. */
const showsNoRestart = (hunt: LineSearch, point: SearchNode): boolean =>
  hunt.line.state?.role === 'Leader' ||
  (point.view.stored.length < 2 && (shownEnd(hunt, point) ?? 0) > lastIndex(point.view))

/** Every input but a message that a line can stand for which does not name one, or none. */
export const anyInput: Move = (hunt, point) => [
  point,
  ...chain(inputsUnder(hunt.scene.options), (name) => {
    if (name === 'Restart' && showsNoRestart(hunt, point)) return []
    if (ofAnyServer.includes(name)) return named(hunt, point, name, undefined)
    return leads(point) ? asked(hunt, point, name) : []
  }),
]
