/** A priority queue of events, ordered by virtual time. Events with equal times are FIFO. */

export interface ScheduledEvent<A> {
  readonly timeUs: number
  readonly event: A
}

export interface EventQueue<A> {
  readonly add: (timeUs: number, event: A) => void
  /** Removes and returns the earliest event, or returns undefined if the queue is empty. */
  readonly next: () => ScheduledEvent<A> | undefined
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
  const heap: Entry<A>[] = []
  let sequence = 0
  return {
    add: (timeUs, event) => {
      siftUp(heap, { timeUs, event, sequence }, heap.length)
      sequence += 1
    },
    next: () => {
      const first = heap[0]
      const last = heap.pop()
      if (last !== undefined && heap.length > 0) siftDown(heap, last)
      return first
    },
  }
}
