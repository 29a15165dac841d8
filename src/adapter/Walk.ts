/** A random walk of the specification, at the grain of the implementation that takes it. */
import { type ActionName, actions } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import { diceOf, type Rng } from '../sim/Dice.ts'
import type { Input } from '../trace/Adapter.ts'
import { ACTIONS, type ObservedArguments } from '../trace/RaftTrace.ts'
import { isAskedFor, isHeartbeat, receiving, type Schedule, type ScheduleView } from './Stage.ts'

/** Of five steps, so many receive a message while there is one: an input makes about as many. */
const receivesOfFive = 4
/** What keeps a cluster from getting anywhere is chosen about once in so many inputs. */
const rarity = 4
const rare: ReadonlySet<ActionName> = new Set<ActionName>([
  ...(['Timeout', 'BecomePreCandidate', 'Restart', 'TimeoutNow'] as const),
  ...(['LeaderContactLapsed', 'QuorumContactLapsed', 'AbortTransfer'] as const),
])
const loss = 0.1
const duplication = 0.1
/** A server is cut off for about so many steps, and then for as long none is. */
const cutOffSteps = 30

const inputs = ACTIONS.filter((action) => !actions[action].parameters.includes('m'))

/** How many entries, or pieces of a snapshot, are asked for at most. */
const mostSent = 2

interface Walk {
  readonly stage: ScheduleView
  readonly dice: Rng
  /** Its messages are lost, and those to it: only so do logs grow apart. */
  readonly cutOff: ServerId | undefined
  /** How many inputs were chosen so far: no log can be longer. */
  readonly chosen: number
}

const upTo = (most: number): readonly number[] => Array.from({ length: most }, (_, k) => k + 1)

/** The parameters that an action may have at a server; the specification says which of them can be. */
const argumentsOf = (
  { stage, dice, chosen }: Walk,
  action: ActionName,
): readonly (ObservedArguments | undefined)[] => {
  if (isHeartbeat(stage, action)) return [undefined]
  const v = `v${chosen}`
  switch (action) {
    case 'ClientRequest':
      return [{ v }]
    case 'SessionRequest':
      return upTo(chosen).map((c) => ({ c, n: 1 + dice.below(3), v }))
    case 'AdvanceCommitIndex':
      return upTo(chosen).map((N) => ({ N }))
    case 'ChangeConfiguration': {
      const newVoters = stage.servers.filter(() => dice.happens(0.5))
      return newVoters.length === 0 ? [] : [{ newVoters }]
    }
    case 'AppendEntries':
    case 'InstallSnapshot':
      return stage.servers.flatMap((j) => [0, ...upTo(mostSent)].map((n) => ({ j, n })))
    default:
      return actions[action].parameters.includes('j')
        ? stage.servers.map((j) => ({ j }))
        : [undefined]
  }
}

/** What a clock, a client or an administrator may ask of a server, the action being given. */
const instance = (walk: Walk, action: ActionName): Input | undefined => {
  const { stage, dice } = walk
  // Mostly nobody has anything to commit: not each index need be tried to find that.
  const servers =
    action === 'AdvanceCommitIndex'
      ? stage.servers.filter((server) => stage.can({ server, action }))
      : stage.servers
  const possible = servers.flatMap((server) =>
    argumentsOf(walk, action).map((args): Input => ({ server, action, ...(args && { args }) })),
  )
  while (possible.length > 0) {
    const [one] = possible.splice(dice.below(possible.length), 1)
    if (one !== undefined && stage.can(one)) return one
  }
  return undefined
}

/** The action is chosen first, or those with many instances would crowd out the rest. */
const input = (walk: Walk): Input | undefined => {
  const { stage, dice } = walk
  const asked = inputs.filter((action) => isAskedFor(stage, action))
  const usual = dice.below(rarity) === 0 ? [] : asked.filter((action) => !rare.has(action))
  for (const actions of [[...usual], [...asked]])
    while (actions.length > 0) {
      const [action] = actions.splice(dice.below(actions.length), 1)
      const found = action && instance(walk, action)
      if (found !== undefined) return found
    }
  return undefined
}

/** A message under way, any of them, so that they are reordered; some are lost, some come again. */
const message = ({ stage, dice, cutOff }: Walk): Input | undefined => {
  const { network } = stage
  for (;;) {
    const envelope = dice.oneOf(network.underWay())
    if (envelope === undefined) return undefined
    const { source, dest } = envelope.message
    const isLost = dice.happens(loss) || (cutOff !== undefined && [source, dest].includes(cutOff))
    const received = isLost ? undefined : receiving(stage, envelope)
    // Where its term is taken in a step of its own, the message is still to be handled.
    if (received?.action !== 'UpdateTerm' && !dice.happens(duplication)) network.take(envelope)
    if (received !== undefined) return received
  }
}

/** @param seed the same seed gives the same walk, as long as the implementation does the same */
export const randomWalk = (seed: number, steps: number): Schedule => {
  const dice = diceOf(seed)
  let taken = 0
  let chosen = 0
  let cutOff: ServerId | undefined
  return {
    next: (stage) => {
      if (taken >= steps) return undefined
      taken++
      if (dice.below(cutOffSteps) === 0)
        cutOff = cutOff === undefined ? dice.oneOf(stage.servers) : undefined
      const walk = { stage, dice, cutOff }
      const received = dice.below(5) < receivesOfFive ? message({ ...walk, chosen }) : undefined
      if (received !== undefined) return received
      chosen++
      return input({ ...walk, chosen })
    },
    leftOut: () => 0,
  }
}
