/** A priority queue of events, ordered by virtual time. Events with equal times are FIFO. */
import TinyQueue from 'tinyqueue'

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

const byTimeAndSequence = <A>(a: Entry<A>, b: Entry<A>): number =>
  a.timeUs - b.timeUs || a.sequence - b.sequence

/** Returns an empty, mutable event queue backed by a binary heap. */
export const newEventQueue = <A>(): EventQueue<A> => {
  let heap = new TinyQueue<Entry<A>>([], byTimeAndSequence)
  let sequence = 0
  return {
    add: (timeUs, event) => {
      heap.push({ timeUs, event, sequence })
      sequence += 1
    },
    next: (untilUs = Infinity) => {
      const first = heap.peek()
      return first === undefined || first.timeUs > untilUs ? undefined : heap.pop()
    },
    remove: (matches, limit) => {
      const entries = heap.data.toSorted(byTimeAndSequence)
      const removed = entries.filter(({ event }) => matches(event)).slice(0, limit)
      const kept = entries.filter((entry) => !removed.includes(entry))
      heap = new TinyQueue(kept, byTimeAndSequence)
      return removed.map(({ event }) => event)
    },
  }
}
