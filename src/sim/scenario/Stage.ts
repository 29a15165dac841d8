/**
 * A cluster driven by hand: nothing happens but what a scenario commands. Pure: a command gives the
 * next stage, with what is to be told and the lines of the trace.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { durableIndex } from '../../raft/AsynchronousStorage.ts'
import { crashed, diskAfter, emptyDisk, initialServer, recover, written } from '../../raft/Disk.ts'
import type { Event } from '../../raft/Event.ts'
import type { Rules } from '../../raft/Actions.ts'
import { mayCampaign } from '../../raft/LeaderElection.ts'
import type { Message } from '../../raft/Message.ts'
import type { Constants, Disk, Role, Server, ServerId } from '../../raft/Server.ts'
import { defaultPolicy, type Outcome, step } from '../../raft/step.ts'
import { lineOf, restartLine, sentIn } from '../../trace/observe.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { boundaries, interrupt } from '../Crash.ts'
import type { Command, CrashPoint, Request, Selector } from './Command.ts'
import { type LineName, lines } from './Line.ts'
import { narrate } from './narrate.ts'
import { refusal } from './refusal.ts'
import { showLog, showMessage, showServers } from './show.ts'

export interface Node {
  readonly server: Server
  readonly disk: Disk
  readonly up: boolean
  /** How often its election timer has begun anew. */
  readonly timer: number
}

export interface Cluster {
  readonly constants: Constants
  readonly machines: Readonly<Record<ServerId, Node>>
  /** In the order in which they were sent. */
  readonly onTheWay: readonly Message[]
  /** The steps taken so far. */
  readonly lines: readonly TraceLine[]
  /** The line that has been struck out of the rules. */
  readonly struck: LineName | null
}

/** What a command leads to; left: why it cannot be done. */
export type Performed = Either<
  string,
  { readonly stage: Cluster; readonly told: readonly string[] }
>

const machineOf = (stage: Cluster, id: ServerId): Node | undefined =>
  Object.hasOwn(stage.machines, id) ? stage.machines[id] : undefined

const withMachine = (stage: Cluster, id: ServerId, machine: Node): Cluster => ({
  ...stage,
  machines: { ...stage.machines, [id]: machine },
})

const done = (stage: Cluster, ...told: readonly string[]): Performed => right({ stage, told })

const unknown = (stage: Cluster, id: ServerId): Performed =>
  left(`there is no server ${id}, only ${stage.constants.servers.join(', ')}`)

/** A cluster whose disks are empty. */
export const newStage = (constants: Constants): Cluster => ({
  constants,
  machines: Object.fromEntries(
    constants.servers.map((id) => [
      id,
      { server: initialServer(constants, id), disk: emptyDisk(constants), up: true, timer: 0 },
    ]),
  ),
  onTheWay: [],
  lines: [],
  struck: null,
})

/** Those that run in the place of the core's own. */
export const rulesOf = ({ struck }: Cluster): Rules =>
  struck === null ? {} : lines[struck].without

/** How many effects on the world are done before one is sent that comes behind `sent` others. */
const beforeSending = ({ effects }: Outcome, sent: number): number => {
  let sends = 0
  let done = 0
  for (const { _tag } of effects) {
    if (_tag === 'Send') sends += 1
    if (sends > sent) return done
    if (_tag === 'Persist' || _tag === 'Send') done += 1
  }
  return done
}

/** How many effects on the world are done before the crash. */
const boundaryOf = (whole: Outcome, crash: CrashPoint): number => {
  switch (crash._tag) {
    case 'BeforePersisting':
      return 0
    case 'AfterPersisting':
      return beforeSending(whole, 0)
    case 'AfterSending':
      return Math.min(
        crash.count === 0 ? beforeSending(whole, 0) : beforeSending(whole, crash.count - 1) + 1,
        boundaries(whole) - 1,
      )
  }
}

const CRASHES: Readonly<Record<CrashPoint['_tag'], string>> = {
  BeforePersisting: 'crashes before it has persisted anything: the step did not happen',
  AfterPersisting: 'crashes when it has persisted, before it sends',
  AfterSending: 'crashes while it sends',
}

interface Happening {
  readonly id: ServerId
  readonly event: Event
  readonly crash: CrashPoint | null
  readonly opening: string
}

/** A server that is up takes an event, perhaps into a crash. */
const take = (
  stage: Cluster,
  { server: before, disk: known, timer }: Node,
  { id, event, crash, opening }: Happening,
): Performed => {
  const { constants } = stage
  const rules = rulesOf(stage)
  const whole = step(constants, before, event, defaultPolicy, rules)
  const message = event._tag === 'Receive' ? event.message : null
  if (whole.labels.length === 0)
    return done(stage, `${opening}: ${refusal(constants, before, event)}`)
  const disk = event._tag === 'WriteCompleted' ? written(known) : known
  const {
    happened,
    disk: left,
    sent,
  } = crash === null
    ? { happened: whole, disk: diskAfter(disk, whole.effects), sent: sentIn(whole.effects) }
    : interrupt(constants, before, disk, whole, boundaryOf(whole, crash), rules)
  const after = happened?.server ?? before
  const logged = { before, after, effects: happened?.effects ?? [], labels: happened?.labels ?? [] }
  const resets = logged.effects.filter(({ _tag }) => _tag === 'ResetElectionTimer').length
  const machine = { server: after, disk: left, up: crash === null, timer: timer + resets }
  return done(
    {
      ...withMachine(stage, id, machine),
      onTheWay: [...stage.onTheWay, ...sent],
      lines: happened === null ? stage.lines : [...stage.lines, lineOf(constants, logged)],
    },
    ...(happened === null ? [opening] : narrate(opening, message, { constants, ...logged, sent })),
    ...(crash === null ? [] : [`  ${CRASHES[crash._tag]}`]),
  )
}

const act = (stage: Cluster, happening: Happening): Performed => {
  const machine = machineOf(stage, happening.id)
  if (machine === undefined) return unknown(stage, happening.id)
  return machine.up
    ? take(stage, machine, happening)
    : left(`${happening.id} is down; restart it first`)
}

const matches = (m: Message, { source, dest, type }: Selector): boolean =>
  (source === null || m.source === source) &&
  (dest === null || m.dest === dest) &&
  (type === null || m.type === type)

export const select = (stage: Cluster, selector: Selector): readonly Message[] => {
  const all = stage.onTheWay.filter((m) => matches(m, selector))
  if (selector.which === 'all') return all
  return all.slice(...(selector.which === 'first' ? [0, 1] : [-1]))
}

/** One copy of a message taken off the way. */
const without = (onTheWay: readonly Message[], m: Message): readonly Message[] => {
  const at = onTheWay.indexOf(m)
  return at < 0 ? onTheWay : onTheWay.toSpliced(at, 1)
}

const deliver = (stage: Cluster, message: Message, crash: CrashPoint | null): Performed => {
  const { source, dest } = message
  const taken = { ...stage, onTheWay: without(stage.onTheWay, message) }
  const opening = `${dest} receives from ${source}: ${showMessage(message)}`
  if (machineOf(stage, dest)?.up !== true)
    return done(taken, `${dest} is down: lost from ${source}: ${showMessage(message)}`)
  return act(taken, { id: dest, event: { _tag: 'Receive', message }, crash, opening })
}

export const noSuchMessage = (stage: Cluster): string =>
  `no such message is on the way; there are:\n${messages(stage).join('\n')}`

const messages = ({ onTheWay }: Cluster): readonly string[] =>
  onTheWay.length === 0
    ? ['nothing is on the way']
    : onTheWay.map((m) => `${m.source} -> ${m.dest}: ${showMessage(m)}`)

const restart = (stage: Cluster, id: ServerId): Performed => {
  const machine = machineOf(stage, id)
  if (machine === undefined) return unknown(stage, id)
  const disk = crashed(machine.disk)
  const server = recover(stage.constants, id, disk)
  const told = `${id} restarts as a follower, with what is on its disk: term ${server.currentTerm}, voted for ${server.votedFor ?? 'nobody'}, log ${showLog(server.log)}`
  return done(
    {
      ...withMachine(stage, id, { server, disk, up: true, timer: machine.timer + 1 }),
      lines: [...stage.lines, restartLine(stage.constants, machine.server, server)],
    },
    told,
  )
}

/** One at a time: two together would not show what either is for. */
const strike = (stage: Cluster, line: LineName): Performed => {
  if (stage.struck !== null) return left(`${stage.struck} is struck out already`)
  const { begins, says } = lines[line]
  return done({ ...stage, struck: line }, `struck out: ${begins} ${says}`)
}

const crash = (stage: Cluster, id: ServerId): Performed => {
  const machine = machineOf(stage, id)
  if (machine === undefined) return unknown(stage, id)
  return done(withMachine(stage, id, { ...machine, up: false }), `${id} crashes`)
}

const ROLES: Readonly<Record<Role['_tag'], string>> = {
  Follower: 'follower',
  PreCandidate: 'pre-candidate',
  Candidate: 'candidate',
  Leader: 'leader',
}

/** Where a log may be ahead of the disk, how much of it is there. */
const onDisk = (server: Server): string =>
  server.stored.length === 0 ? '' : `, on disk up to ${durableIndex(server)}`

const show = (stage: Cluster, ids: readonly ServerId[]): Performed => {
  const chosen = ids.length === 0 ? stage.constants.servers : ids
  const stranger = chosen.find((id) => machineOf(stage, id) === undefined)
  if (stranger !== undefined) return unknown(stage, stranger)
  const rows = chosen.map((id) => {
    const machine = machineOf(stage, id)
    const { server, up } = machine ?? { server: initialServer(stage.constants, id), up: false }
    const role = up ? ROLES[server.role._tag] : 'down'
    return [
      id,
      `term ${server.currentTerm}`,
      role,
      `commit ${server.commitIndex}`,
      showLog(server.log) + onDisk(server),
    ]
  })
  const widths = [0, 1, 2, 3].map((k) => Math.max(...rows.map((row) => row[k]?.length ?? 0)))
  return done(
    stage,
    ...rows.map((row) => row.map((cell, k) => cell.padEnd(widths[k] ?? 0)).join('  ')),
  )
}

const tell = (chosen: readonly Message[], what: string): readonly string[] =>
  chosen.map((m) => `${what} ${m.source} -> ${m.dest}: ${showMessage(m)}`)

/** What happens in one step; the beginning, and what takes several, belong to whoever makes the run. */
export type OneThing = Exclude<Command, Told<'Cluster' | 'DeliverAll' | 'Exchange'>>

type Told<Tag extends Command['_tag']> = Extract<Command, { readonly _tag: Tag }>

const asked = (id: ServerId, request: Request): string => {
  switch (request._tag) {
    case 'RegisterClient':
      return `${id} is asked by a client to open a session`
    case 'SessionRequest':
      return `${id} gets request ${request.sequenceNum} of session ${request.clientId}: ${request.value}`
    case 'TransferLeadership':
      return `${id} is asked to hand over to ${request.to}`
    case 'ChangeConfiguration':
      return `${id} is asked to make the voters ${showServers(request.newVoters)}`
    case 'AddLearner':
      return `${id} is asked to add the learner ${request.server}`
    case 'RemoveLearner':
      return `${id} is asked to remove the learner ${request.server}`
    case 'AddServer':
      return `${id} is asked to add ${request.server}`
    case 'RemoveServer':
      return `${id} is asked to remove ${request.server}`
    case 'StartRound':
      return `${id} begins a round of catching up for ${request.server}`
  }
}

interface Opened {
  readonly opening: string
  readonly event: Event
}

const lapse = (id: ServerId, isLeader: boolean): Opened =>
  isLeader
    ? {
        opening: `${id} was answered by no quorum for an election timeout`,
        event: { _tag: 'QuorumContactTimeout' },
      }
    : {
        opening: `${id} has heard from no leader for the minimum election timeout`,
        event: { _tag: 'LeaderContactTimeout' },
      }

export const opened = (
  stage: Cluster,
  command: Told<
    | 'Timeout'
    | 'Heartbeat'
    | 'Lapse'
    | 'Abort'
    | 'Snapshot'
    | 'Read'
    | 'Expire'
    | 'Write'
    | 'Client'
    | 'Ask'
  >,
): Opened => {
  const { id } = command
  switch (command._tag) {
    case 'Timeout': {
      const server = machineOf(stage, id)?.server
      const begins =
        !stage.constants.options.PreVote &&
        server !== undefined &&
        server.role._tag !== 'Leader' &&
        mayCampaign(stage.constants, server)
      const opening = `${id} hears from no leader${begins ? ' and begins an election' : ''}`
      return { opening, event: { _tag: 'ElectionTimeout' } }
    }
    case 'Heartbeat':
      return { opening: `${id} sends heartbeats`, event: { _tag: 'HeartbeatTimeout' } }
    case 'Lapse':
      return lapse(id, machineOf(stage, id)?.server.role._tag === 'Leader')
    case 'Abort':
      return {
        opening: `${id} has waited an election timeout for its successor`,
        event: { _tag: 'TransferTimeout' },
      }
    case 'Snapshot':
      return { opening: `${id} compacts its log`, event: { _tag: 'TakeSnapshot' } }
    case 'Read':
      return { opening: `${id} is asked what is there`, event: { _tag: 'Read' } }
    case 'Write':
      return { opening: `a write of ${id} is done`, event: { _tag: 'WriteCompleted' } }
    case 'Expire':
      return { opening: `the time of ${id}'s lease is up`, event: { _tag: 'LeaseTimeout' } }
    case 'Client': {
      const opening = `${id} gets a client's request: ${command.value}`
      return { opening, event: { _tag: 'ClientRequest', value: command.value } }
    }
    case 'Ask':
      return { opening: asked(id, command.request), event: command.request }
  }
}

/** What a command does to messages on the way that it chooses. */
const handle = (stage: Cluster, command: Told<'Deliver' | 'Drop' | 'Duplicate'>): Performed => {
  const chosen = select(stage, command.selector)
  const [first] = chosen
  if (first === undefined) return left(noSuchMessage(stage))
  const { onTheWay } = stage
  switch (command._tag) {
    case 'Deliver':
      return deliver(stage, first, command.crash)
    case 'Drop':
      return done({ ...stage, onTheWay: chosen.reduce(without, onTheWay) }, ...tell(chosen, 'lost'))
    case 'Duplicate':
      return done({ ...stage, onTheWay: [...onTheWay, ...chosen] }, ...tell(chosen, 'duplicated'))
  }
}

/** Does one thing. */
export const perform = (stage: Cluster, command: OneThing): Performed => {
  switch (command._tag) {
    case 'Timeout':
    case 'Heartbeat':
    case 'Lapse':
    case 'Abort':
    case 'Snapshot':
    case 'Read':
    case 'Expire':
    case 'Write':
    case 'Client':
    case 'Ask':
      return act(stage, { id: command.id, crash: command.crash, ...opened(stage, command) })
    case 'Deliver':
    case 'Drop':
    case 'Duplicate':
      return handle(stage, command)
    case 'Crash':
      return crash(stage, command.id)
    case 'Restart':
      return restart(stage, command.id)
    case 'Strike':
      return strike(stage, command.line)
    case 'Show':
      return show(stage, command.ids)
    case 'Messages':
      return done(stage, ...messages(stage))
  }
}
