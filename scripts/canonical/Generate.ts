/**
 * Generates random behaviors of Ongaro's raft.tla. Neither the core nor its specification takes
 * part, so the behaviors are independent of both.
 */
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { newRng, type Rng } from '../../src/sim/Rng.ts'
import type { CompiledSpec, Value } from '../../src/tla/Tla.ts'
import type { CanonicalAction, CanonicalBehavior, CanonicalStep } from './Behavior.ts'
import {
  type CanonicalRun,
  COMMANDS,
  compileRaftTla,
  messageOf,
  readRaftTla,
  startRun,
} from './Model.ts'

const STEPS_PER_BEHAVIOR = 500

/** The network drops random messages to stay within this limit. */
const MAX_IN_FLIGHT = 12

interface Packet {
  readonly number: number
  readonly value: Value
  readonly source: ServerId
  readonly dest: ServerId
}

/** The state of the generator during one behavior. */
interface Walk {
  readonly run: CanonicalRun
  readonly rng: Rng
  readonly servers: readonly ServerId[]
  readonly steps: CanonicalStep[]
  readonly inFlight: Packet[]
  readonly roles: Map<ServerId, string>
  sentCount: number
  /** One side of a partition. A message that crosses the partition stays in flight. */
  side: readonly ServerId[]
}

const isConnected = ({ side }: Walk, i: ServerId, j: ServerId): boolean =>
  side.includes(i) === side.includes(j)

const pick = <A>(rng: Rng, choices: readonly A[]): A => choices[rng.below(choices.length)] as A

/**
 * Repeats Receive until it consumes the message, and returns the response, if any. In raft.tla,
 * adopting a term, stepping down, deleting an entry and appending an entry are separate steps.
 */
const receive = (run: CanonicalRun, m: Value): readonly Value[] => {
  const copies = run.copies(m)
  const sent = run.take('Receive', m)
  if (sent === null) throw new Error(`raft.tla cannot receive ${JSON.stringify(messageOf(m))}`)
  return run.copies(m) < copies ? sent : receive(run, m)
}

/** Records the result of an action that was just tried, and tracks the messages that it sent. */
const record = (walk: Walk, action: CanonicalAction, sent: readonly Value[] | null): void => {
  const { run } = walk
  const { i } = action
  // The core takes these two actions as soon as they are enabled.
  run.take('BecomeLeader', i)
  run.take('AdvanceCommitIndex', i)
  const state = run.stateOf(i)
  walk.roles.set(i, state.role)
  walk.steps.push({ ...action, state, sent: (sent ?? []).map(messageOf) })
  for (const value of sent ?? []) {
    const { dest } = messageOf(value)
    walk.inFlight.push({ number: walk.sentCount++, value, source: i, dest })
  }
}

/** Starts an election. In raft.tla, the candidate votes for itself by sending itself a request. */
const timeOut = (walk: Walk, i: ServerId): void => {
  const { run } = walk
  if (run.take('Timeout', i) !== null)
    for (const request of run.take('RequestVote', i, i) ?? [])
      for (const response of receive(run, request)) receive(run, response)
  record(walk, { action: 'Timeout', i }, [])
}

const sendRequest = (walk: Walk, action: 'RequestVote' | 'AppendEntries', i: ServerId): void => {
  const j = pick(
    walk.rng,
    walk.servers.filter((id) => id !== i),
  )
  record(walk, { action, i, j }, walk.run.take(action, i, j))
}

const submitCommand = (walk: Walk, i: ServerId): void => {
  const v = pick(walk.rng, COMMANDS)
  record(walk, { action: 'ClientRequest', i, v }, walk.run.take('ClientRequest', i, v))
}

/** Delivers a message, and sometimes leaves a duplicate in flight. */
const deliver = (walk: Walk, packet: Packet): void => {
  const { run, rng, inFlight } = walk
  if (rng.happens(0.1)) run.take('DuplicateMessage', packet.value)
  else inFlight.splice(inFlight.indexOf(packet), 1)
  const sent = receive(run, packet.value)
  record(walk, { action: 'Receive', i: packet.dest, message: packet.number }, sent)
}

const drop = ({ run, inFlight }: Walk, packet: Packet): void => {
  inFlight.splice(inFlight.indexOf(packet), 1)
  run.take('DropMessage', packet.value)
}

type Choice = readonly [weight: number, take: () => void]

/** Takes one of the choices, with a probability that is proportional to its weight. */
const takeOne = (rng: Rng, choices: readonly Choice[]): void => {
  let remaining = rng.fraction() * choices.reduce((sum, [weight]) => sum + weight, 0)
  for (const [weight, take] of choices) {
    remaining -= weight
    if (remaining < 0) return take()
  }
}

/**
 * Returns the actions that server `i` can try. Actions that its role disables have a small weight,
 * so that the replay also checks that the core refuses them.
 */
const serverChoices = (walk: Walk, i: ServerId, faultRate: number): readonly Choice[] => {
  const role = walk.roles.get(i)
  const hasLeader = walk.servers.some(
    (j) => walk.roles.get(j) === 'Leader' && isConnected(walk, i, j),
  )
  return [
    [faultRate / 10, () => record(walk, { action: 'Restart', i }, walk.run.take('Restart', i))],
    [hasLeader ? faultRate / 5 : 1, () => timeOut(walk, i)],
    [role === 'Candidate' ? 20 : 0.1, () => sendRequest(walk, 'RequestVote', i)],
    [role === 'Leader' ? 40 : 0.1, () => sendRequest(walk, 'AppendEntries', i)],
    [role === 'Leader' ? 5 : 0.1, () => submitCommand(walk, i)],
  ]
}

const repartition = (walk: Walk): void => {
  walk.side = walk.servers.filter(() => walk.rng.happens(0.2))
}

const networkChoices = (walk: Walk, faultRate: number): readonly Choice[] => [
  [faultRate, () => repartition(walk)],
  ...walk.inFlight
    .filter(({ source, dest }) => isConnected(walk, source, dest))
    .map((packet): Choice => [30, () => deliver(walk, packet)]),
]

const generate = (
  model: CompiledSpec,
  servers: readonly ServerId[],
  seed: number,
): CanonicalBehavior => {
  const rng = newRng(seed)
  const faultRate = pick(rng, [1, 2, 4])
  const walk: Walk = {
    run: startRun(model),
    rng,
    servers,
    steps: [],
    inFlight: [],
    roles: new Map(),
    sentCount: 0,
    side: [],
  }
  while (walk.steps.length < STEPS_PER_BEHAVIOR) {
    takeOne(rng, [
      ...servers.flatMap((i) => serverChoices(walk, i, faultRate)),
      ...networkChoices(walk, faultRate),
    ])
    if (walk.inFlight.length > MAX_IN_FLIGHT) drop(walk, pick(rng, walk.inFlight))
  }
  return { seed, servers, steps: walk.steps }
}

/**
 * Returns `count` behaviors with consecutive seeds, which are generated one at a time on demand. The
 * seed determines the whole behavior, including whether it has three, four or five servers.
 *
 * @param clone the directory of a clone of ongardie/raft.tla
 * @throws Error if the directory does not have the expected version of raft.tla
 */
export const generateBehaviors = async (
  clone: string,
  firstSeed: number,
  count: number,
): Promise<Iterable<CanonicalBehavior>> => {
  const raft = readRaftTla(clone)
  const grammar = await readGrammar()
  const models: CompiledSpec[] = []
  return {
    *[Symbol.iterator]() {
      for (let seed = firstSeed; seed < firstSeed + count; seed++) {
        const servers = Array.from({ length: 3 + (seed % 3) }, (_, k) => `s${k + 1}`)
        const model = (models[servers.length] ??= compileRaftTla(grammar, raft, servers))
        yield generate(model, servers, seed)
      }
    },
  }
}
