/** A schedule that takes a random walk through the inputs that the specification enables. */
import { type ActionName, actions } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import { newRng, type Rng } from '../sim/Rng.ts'
import type { AdapterInput } from '../trace/Adapter.ts'
import { ACTIONS, type ObservedArguments } from '../trace/RaftTrace.ts'
import {
  isRequestable,
  isHeartbeat,
  inputToReceive,
  type Schedule,
  type ScheduleView,
} from './Schedule.ts'

/**
 * Out of every five steps, this many on average deliver a message if one is in flight. The ratio
 * roughly matches the number of messages that a non-message input causes.
 */
const DELIVERIES_PER_FIVE_STEPS = 4
/**
 * When the random walk picks an input other than a message, it considers disruptive actions, such
 * as timeouts and restarts, only about one time in this many, or if no other action is enabled. If
 * it always considered them, the cluster would rarely make progress.
 */
const DISRUPTION_INTERVAL = 4
const DISRUPTIVE_ACTIONS: ReadonlySet<ActionName> = new Set<ActionName>([
  ...(['Timeout', 'BecomePreCandidate', 'Restart', 'TimeoutNow'] as const),
  ...(['LeaderContactLapsed', 'QuorumContactLapsed', 'AbortTransfer'] as const),
])
const LOSS_RATE = 0.1
const DUPLICATION_RATE = 0.1
/** The mean length of a partition, and of the interval between two partitions, in steps. */
const PARTITION_STEPS = 30

const LOCAL_ACTIONS = ACTIONS.filter((action) => !actions[action].parameters.includes('m'))

/** The maximum number of entries or snapshot chunks to request in one message. */
const MAX_BATCH_SIZE = 2

interface Walk {
  readonly view: ScheduleView
  readonly rng: Rng
  /** The server whose incoming and outgoing messages are dropped. Partitions make logs diverge. */
  readonly partitioned: ServerId | undefined
  /** The number of inputs so far that were not messages. It bounds the log indexes to try. */
  readonly inputCount: number
}

const upTo = (most: number): readonly number[] => Array.from({ length: most }, (_, k) => k + 1)

/** Returns candidate arguments for an action. The caller discards those that are not enabled. */
const argumentsOf = (
  { view, rng, inputCount }: Walk,
  action: ActionName,
): readonly (ObservedArguments | undefined)[] => {
  if (isHeartbeat(view, action)) return [undefined]
  const v = `v${inputCount}`
  switch (action) {
    case 'ClientRequest':
      return [{ v }]
    case 'SessionRequest':
      return upTo(inputCount).map((c) => ({ c, n: 1 + rng.below(3), v }))
    case 'AdvanceCommitIndex':
      return upTo(inputCount).map((N) => ({ N }))
    case 'ChangeConfiguration': {
      const newVoters = view.servers.filter(() => rng.happens(0.5))
      return newVoters.length === 0 ? [] : [{ newVoters }]
    }
    case 'AppendEntries':
    case 'InstallSnapshot':
      return view.servers.flatMap((j) => [0, ...upTo(MAX_BATCH_SIZE)].map((n) => ({ j, n })))
    default:
      return actions[action].parameters.includes('j')
        ? view.servers.map((j) => ({ j }))
        : [undefined]
  }
}

/** Returns a random enabled instance of the action, or undefined if there is none. */
const randomInstance = (walk: Walk, action: ActionName): AdapterInput | undefined => {
  const { view, rng } = walk
  // Most servers have nothing to commit, so rule them out before trying every index.
  const servers =
    action === 'AdvanceCommitIndex'
      ? view.servers.filter((server) => view.isEnabled({ server, action }))
      : view.servers
  const possible = servers.flatMap((server) =>
    argumentsOf(walk, action).map((args): AdapterInput => ({
      server,
      action,
      ...(args && { args }),
    })),
  )
  while (possible.length > 0) {
    const [one] = possible.splice(rng.below(possible.length), 1)
    if (one !== undefined && view.isEnabled(one)) return one
  }
  return undefined
}

/**
 * Returns a random enabled input other than a message, or undefined if there is none. Picks the
 * action before its arguments, so that actions with many instances do not dominate.
 */
const input = (walk: Walk): AdapterInput | undefined => {
  const { view, rng } = walk
  const requestable = LOCAL_ACTIONS.filter((action) => isRequestable(view, action))
  const preferred =
    rng.below(DISRUPTION_INTERVAL) === 0
      ? []
      : requestable.filter((action) => !DISRUPTIVE_ACTIONS.has(action))
  for (const actions of [[...preferred], [...requestable]])
    while (actions.length > 0) {
      const [action] = actions.splice(rng.below(actions.length), 1)
      const found = action && randomInstance(walk, action)
      if (found !== undefined) return found
    }
  return undefined
}

/**
 * Returns an input that delivers a random in-flight message, or undefined if none can be delivered.
 * Messages are reordered, dropped, and duplicated along the way.
 */
const message = ({ view, rng, partitioned }: Walk): AdapterInput | undefined => {
  const { network } = view
  for (;;) {
    const envelope = rng.oneOf(network.inFlight())
    if (envelope === undefined) return undefined
    const { source, dest } = envelope.message
    const isLost =
      rng.happens(LOSS_RATE) || (partitioned !== undefined && [source, dest].includes(partitioned))
    const received = isLost ? undefined : inputToReceive(view, envelope)
    // After a separate UpdateTerm step, the message stays in flight until it is handled.
    if (received?.action !== 'UpdateTerm' && !rng.happens(DUPLICATION_RATE))
      network.remove(envelope)
    if (received !== undefined) return received
  }
}

/**
 * Returns a random schedule of at most `steps` inputs. The same seed produces the same schedule if
 * the implementation is deterministic.
 */
export const randomWalk = (seed: number, steps: number): Schedule => {
  const rng = newRng(seed)
  let taken = 0
  let inputCount = 0
  let partitioned: ServerId | undefined
  return {
    next: (view) => {
      if (taken >= steps) return undefined
      taken++
      if (rng.below(PARTITION_STEPS) === 0)
        partitioned = partitioned === undefined ? rng.oneOf(view.servers) : undefined
      const walk = { view, rng, partitioned }
      const received =
        rng.below(5) < DELIVERIES_PER_FIVE_STEPS ? message({ ...walk, inputCount }) : undefined
      if (received !== undefined) return received
      inputCount++
      return input({ ...walk, inputCount })
    },
    leftOut: () => 0,
  }
}
