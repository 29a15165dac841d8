/**
 * The cluster behind an adapter, as a run of the gallery has it: single inputs, and what the servers
 * show. Whatever a run needs and does not get ends it without a verdict.
 */
import type { ActionName } from '../../raft/Actions.ts'
import type { Index, ServerId, Term } from '../../raft/Server.ts'
import type { Envelope, Input, Loss, Ready, Refusal, Taken } from '../../trace/Adapter.ts'
import type { ObservedConfiguration, ObservedState, UntypedMessage } from '../../trace/Observed.ts'
import type { ObservedArguments, OptionName } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { Network } from '../Stage.ts'

export type Answer = Taken | Refusal | Loss

export interface GalleryCluster extends Pick<Ready, 'does' | 'can'> {
  readonly voters: readonly ServerId[]
  readonly options: readonly OptionName[]
  readonly ask: (input: Input) => Promise<Answer>
  readonly network: Network
  /** All that was asked so far. */
  readonly inputs: Input[]
  /** By server, its last step. */
  readonly latest: Map<ServerId, Taken>
  /** Those that are asked neither to complete their writes nor to apply. */
  readonly slow: Set<ServerId>
}

/** The `cause` of an error that says why a bug cannot be tried. */
export const UNTRIED = Symbol('untried')

export const giveUp = (why: string): never => {
  throw new Error(why, { cause: UNTRIED })
}

/** What must be so for the rest of a run to tell anything. */
export const sure = (holds: boolean, otherwise: string): void => {
  if (!holds) giveUp(otherwise)
}

const given = <A>(value: A | undefined, what: string): A =>
  value === undefined ? giveUp(`the adapter does not show ${what}`) : value

export const stateOf = (c: GalleryCluster, s: ServerId): ObservedState =>
  c.latest.get(s)?.state ?? {}

export const shown = <K extends keyof ObservedState>(c: GalleryCluster, s: ServerId, name: K) =>
  given(stateOf(c, s)[name], name) as Required<ObservedState>[K]

export const field = <K extends keyof UntypedMessage>({ message }: Envelope, name: K) =>
  given<unknown>(message[name], `${name} of messages`) as Required<UntypedMessage>[K]

export const term = (c: GalleryCluster, s: ServerId): Term => shown(c, s, 'currentTerm')
export const committed = (c: GalleryCluster, s: ServerId): Index => shown(c, s, 'commitIndex')
export const leads = (c: GalleryCluster, s: ServerId): boolean => stateOf(c, s).role === 'Leader'

export const matched = (c: GalleryCluster, leader: ServerId, peer: ServerId): Index =>
  given(shown(c, leader, 'matchIndex')[peer], 'matchIndex')

export const covered = (c: GalleryCluster, s: ServerId): Index =>
  stateOf(c, s).snapshot?.lastIncludedIndex ?? 0

export const executed = (c: GalleryCluster, s: ServerId): string | null =>
  given(c.latest.get(s)?.executed, 'what was executed')

/** The end of a log, as far as it is shown. */
export const tail = (c: GalleryCluster, s: ServerId) =>
  stateOf(c, s).log ?? stateOf(c, s).logTail?.entries ?? []

export const last = (c: GalleryCluster, s: ServerId): Index => {
  if (!c.latest.has(s)) return 0
  const { lastLogIndex, logLength, log, logTail } = stateOf(c, s)
  const start = log ? covered(c, s) : logTail && logTail.from - 1
  return lastLogIndex ?? logLength ?? given(start, 'where the log ends') + tail(c, s).length
}

export const lastTerm = (c: GalleryCluster, s: ServerId): Term => {
  const { lastLogTerm, snapshot } = stateOf(c, s)
  const end = last(c, s) === covered(c, s) ? snapshot?.lastIncludedTerm : tail(c, s).at(-1)?.term
  return given(lastLogTerm ?? end, 'the term of the last entry')
}

export const configuration = (c: GalleryCluster, s: ServerId): ObservedConfiguration => {
  const state = stateOf(c, s)
  const inLog = tail(c, s).findLast((entry) => entry.configuration)?.configuration
  const before = state.log && state.snapshot?.configuration
  return given(state.configuration ?? inLog ?? before, 'the configuration')
}

export const isOf = (type: MessageType, { message }: Envelope): boolean =>
  'type' in message && message.type === type

/** Of one run: an implementation that never comes to rest does not hold up the gallery. */
const mostInputs = 1000

/** What a server has left to do, of the things that only take time. */
const choreOf = (c: GalleryCluster, s: ServerId): ActionName | undefined => {
  const { durableIndex, commitIndex = 0, lastApplied = commitIndex } = stateOf(c, s)
  if (durableIndex !== undefined && durableIndex < last(c, s)) return 'CompleteWrite'
  return lastApplied < commitIndex ? 'ApplyEntry' : undefined
}

/** One input. What the server sends is under way from then on. */
export const give = async (c: GalleryCluster, input: Input): Promise<Answer> => {
  const { server } = input
  sure(c.inputs.push(input) <= mostInputs, `the run does not end within ${mostInputs} inputs`)
  const answer = await c.ask(input)
  if (!('state' in answer)) return answer
  const sent = answer.sent.map((one) => ({ ...one, message: { ...one.message, source: server } }))
  c.latest.set(server, answer)
  c.network.send(sent)
  const action = c.slow.has(server) ? undefined : choreOf(c, server)
  if (action !== undefined && !c.does.includes(action)) await give(c, { server, action })
  return { ...answer, sent }
}

/** An input that the run cannot do without. Gives what was sent. */
export const demand = async (c: GalleryCluster, input: Input): Promise<readonly Envelope[]> => {
  const answer = await give(c, input)
  if ('sent' in answer) return answer.sent
  const why = 'lost' in answer ? answer.lost : answer.refused
  return giveUp(`${input.server} does not take ${input.action}: ${why}`)
}

export const act = (
  c: GalleryCluster,
  server: ServerId,
  action: ActionName,
  args?: ObservedArguments,
) => demand(c, { server, action, ...(args && { args }) })

/** The input by which a message arrives, which is then no longer under way. */
export const arrival = (c: GalleryCluster, received: Envelope): Input => {
  const { message } = received
  c.network.take(received)
  const type = given('type' in message ? message.type : undefined, 'the type of messages')
  return { server: message.dest, action: `Handle${type}`, received }
}

/** A message that its receiver may ignore. Gives what it sends. */
export const deliver = async (
  c: GalleryCluster,
  received: Envelope,
): Promise<readonly Envelope[]> => {
  const answer = await give(c, arrival(c, received))
  return 'sent' in answer ? answer.sent : []
}

/** A message that its receiver has to handle. Gives what it sends. */
export const handle = (c: GalleryCluster, received: Envelope) => demand(c, arrival(c, received))

/** Takes out of the network what is under way, or that of it which is wanted. */
export const withhold = (
  c: GalleryCluster,
  isWanted: (one: Envelope) => boolean = () => true,
): readonly Envelope[] => {
  const wanted = c.network.underWay().filter(isWanted)
  wanted.forEach(c.network.take)
  return wanted
}
