/**
 * Shortens a behavior that reaches a goal, by delta debugging: remove a block of steps, replay the later
 * steps on the specification, and keep the result if it still reaches the goal.
 */
import type { Message } from '../raft/Message.ts'
import type { Term } from '../raft/Scalars.ts'
import type { SpecBehavior, Transition, Walker } from './Behavior.ts'

/** The number of replayed steps after which shrinking stops. Only a very long behavior needs as many. */
const MAX_REPLAYED_STEPS = 100_000

const hasSameRoute = (a: Message, b: Message): boolean =>
  a.type === b.type && a.source === b.source && a.dest === b.dest

/**
 * Yields the instances that can stand in for a step in `state`, starting with its own. Removing earlier
 * steps lowers terms and indexes, so the others have a smaller count or index, or take another message of
 * the same type between the same servers.
 */
const substitutes = function* (
  { setup, messagesIn }: Walker,
  { instance, label }: Transition,
  state: Int32Array,
): Generator<number> {
  const { bindings, bags } = setup.sides
  if ('m' in label) {
    const inFlight = messagesIn(state)
    if (inFlight.includes(bindings.instance(instance).message)) yield instance
    const similar = Array.from(inFlight, bags.message).filter((m) => hasSameRoute(m, label.m))
    for (const m of similar.sort((a, b) => b.term - a.term))
      yield bindings.numberOf({ ...label, m })
    return
  }
  yield instance
  if (label.action === 'AppendEntries')
    for (let n = label.n - 1; n >= 0; n--) yield bindings.numberOf({ ...label, n })
  if (label.action === 'AdvanceCommitIndex')
    for (let N = label.N - 1; N > 0; N--) yield bindings.numberOf({ ...label, N })
}

/**
 * Continues `prefix` with the steps of `rest`, skipping those that are no longer enabled. Returns the
 * behavior up to the first step that reaches the goal, or undefined if no step does.
 */
const replay = (
  walker: Walker,
  prefix: SpecBehavior,
  rest: SpecBehavior,
): SpecBehavior | undefined => {
  const behavior = [...prefix]
  for (const original of rest) {
    const state = walker.lastState(behavior)
    const step = walker.takeFirst(state, substitutes(walker, original, state))
    if (step === undefined) continue
    behavior.push(step)
    if (walker.reachesGoal(step)) return behavior
  }
  return undefined
}

/** Returns the term of a step's message, or else the term of its server after the step. */
const termOf = (walker: Walker, { label, after }: Transition): Term | undefined =>
  'm' in label
    ? label.m.term
    : walker.serversIn(after).find(({ id }) => id === label.i)?.currentTerm

/**
 * Returns a behavior that reaches the goal and is no longer than `found`. Halves the size of the removed
 * blocks until no step, pair or term can be removed, so the result may not be the shortest such behavior.
 *
 * @param onProgress receives the shortest behavior so far, after each attempt
 */
export const shrink = (
  walker: Walker,
  found: SpecBehavior,
  onProgress: (shortest: SpecBehavior) => void,
): SpecBehavior => {
  let shortest = found
  let replayed = 0

  const tryReplay = (prefix: SpecBehavior, rest: SpecBehavior): void => {
    if (replayed >= MAX_REPLAYED_STEPS) return
    replayed += rest.length
    shortest = replay(walker, prefix, rest) ?? shortest
    onProgress(shortest)
  }

  /** Tries to remove each block of `size` steps, from last to first. Returns true if any was removed. */
  const removeBlocks = (size: number): boolean => {
    const before = shortest
    let end = shortest.length - 1
    while (end > 0) {
      const start = Math.max(0, end - size)
      tryReplay(shortest.slice(0, start), shortest.slice(end))
      end = Math.min(start, shortest.length - 1)
    }
    return shortest !== before
  }

  /** Tries to remove the steps of each term, which depend on each other but are seldom adjacent. */
  const removeTerms = (): boolean => {
    const before = shortest
    const terms = new Set(before.map((step) => termOf(walker, step)))
    for (const term of [...terms].reverse()) {
      const rest = shortest.filter((step) => termOf(walker, step) !== term)
      if (rest.length < shortest.length) tryReplay([], rest)
    }
    return shortest !== before
  }

  removeTerms()
  for (let size = Math.floor(shortest.length / 2); size > 1; size = Math.floor(size / 2))
    removeBlocks(size)
  while (removeBlocks(1) || removeTerms() || removeBlocks(2));
  return shortest
}
