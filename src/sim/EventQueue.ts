/** A priority queue of events, ordered by virtual time. Events with equal times are FIFO. */

export interface ScheduledEvent<A> {
  readonly timeUs: number
  readonly event: A
}

export interface EventQueue<A> {
  readonly add: (timeUs: number, event: A) => void
  /** Removes and returns the earliest event, or returns undefined if none is due by `untilUs`. */
  readonly next: (untilUs?: number) => ScheduledEvent<A> | undefined
  /** Removes and returns the matching events in order, or only the earliest `limit` of them. */
  readonly remove: (matches: (event: A) => boolean, limit?: number) => readonly A[]
}

interface Entry<A> extends ScheduledEvent<A> {
  readonly sequence: number
}

const precedes = <A>(a: Entry<A>, b: Entry<A>): boolean =>
  a.timeUs < b.timeUs || (a.timeUs === b.timeUs && a.sequence < b.sequence)

/** Inserts `item` at position `start` and moves it toward the root until the heap is ordered. */
const siftUp = <A>(heap: Entry<A>[], item: Entry<A>, start: number): void => {
  let position = start
  while (position > 0) {
    const parent = (position - 1) >> 1
    const parentEntry = heap[parent]
    if (parentEntry === undefined || precedes(parentEntry, item)) break
    heap[position] = parentEntry
    position = parent
  }
  heap[position] = item
}

/** Replaces the root with `item` and moves the item down until the heap is ordered. */
const siftDown = <A>(heap: Entry<A>[], item: Entry<A>): void => {
  let position = 0
  for (;;) {
    const left = heap[2 * position + 1]
    const right = heap[2 * position + 2]
    if (left === undefined) break
    const earliest = right !== undefined && precedes(right, left) ? right : left
    if (precedes(item, earliest)) break
    heap[position] = earliest
    position = earliest === left ? 2 * position + 1 : 2 * position + 2
  }
  heap[position] = item
}

/** Returns an empty, mutable event queue backed by a binary heap. */
export const newEventQueue = <A>(): EventQueue<A> => {
  let heap: Entry<A>[] = []
  let sequence = 0
  return {
    add: (timeUs, event) => {
      siftUp(heap, { timeUs, event, sequence }, heap.length)
      sequence += 1
    },
    next: (untilUs = Infinity) => {
      const first = heap[0]
      if (first === undefined || first.timeUs > untilUs) return undefined
      const last = heap.pop()
      if (last !== undefined && heap.length > 0) siftDown(heap, last)
      return first
    },
    remove: (matches, limit) => {
      // A sorted array is a valid heap, and remains one without some of its elements.
      heap.sort((a, b) => (precedes(a, b) ? -1 : 1))
      const removed = heap.filter(({ event }) => matches(event)).slice(0, limit)
      heap = heap.filter((entry) => !removed.includes(entry))
      return removed.map(({ event }) => event)
    },
  }
}
