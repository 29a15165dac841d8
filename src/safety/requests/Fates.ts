/** Tells whether an entry is committed or can never be, and waits for the line that decides it. */
import { commonPrefix, type EntryFact } from '../LeaderLogs.ts'
import type { MonitorState } from '../MonitorState.ts'

/** An entry is `lost` if it conflicts with a committed entry, at its own index or before it. */
export type EntryFate = 'committed' | 'lost' | 'open'

/** Returns the indexes that decide the fate of each entry of `term`. */
const boundsOf = ({ committed, logs }: MonitorState, term: number) => {
  if (committed === undefined) return { committedThrough: 0, lostAfter: Infinity }
  const { least, most } = commonPrefix(logs, committed.term, term)
  return {
    committedThrough: Math.min(least, committed.index),
    lostAfter: most < committed.index ? most : Infinity,
  }
}

export const fateOf = (monitor: MonitorState, { term, index }: EntryFact): EntryFate => {
  const { committedThrough, lostAfter } = boundsOf(monitor, term)
  if (index <= committedThrough) return 'committed'
  return index > lostAfter ? 'lost' : 'open'
}

/** Holds items until their entries are no longer open. */
export interface FateWatch<Item> {
  readonly add: (entry: EntryFact, item: Item) => void
  /** Removes and returns the items whose entries are committed or lost. Call it after each line. */
  readonly takeDecided: () => readonly Item[]
  readonly remaining: () => readonly Item[]
}

interface WatchedTerm<Item> {
  readonly byIndex: Map<number, Item[]>
  committedThrough: number
  lostAfter: number
}

/** Returns the indexes that may have been decided since the last call, and updates the term's bounds. */
const advance = (watched: WatchedTerm<unknown>, bounds: ReturnType<typeof boundsOf>) => {
  const { byIndex, committedThrough: from, lostAfter } = watched
  const length = bounds.committedThrough - from
  Object.assign(watched, bounds)
  // Visiting every item at each commit would take quadratic time for a large batch.
  return bounds.lostAfter < lostAfter || length > byIndex.size
    ? byIndex.keys()
    : Array.from({ length }, (_, k) => from + 1 + k)
}

/** Each line costs time for this many terms. The items of any others wait for their turn, or for the end. */
const MAX_TERMS = 16

export const createFateWatch = <Item>(monitor: MonitorState): FateWatch<Item> => {
  const terms = new Map<number, WatchedTerm<Item>>()
  return {
    add: ({ term, index }, item) => {
      const watched: WatchedTerm<Item> = terms.get(term) ?? {
        byIndex: new Map(),
        ...boundsOf(monitor, term),
      }
      terms.set(term, watched)
      const items = watched.byIndex.get(index) ?? []
      watched.byIndex.set(index, items)
      items.push(item)
    },
    takeDecided: () => {
      const decided: Item[][] = []
      let visited = 0
      for (const [term, watched] of terms) {
        if (++visited > MAX_TERMS) break
        for (const index of advance(watched, boundsOf(monitor, term))) {
          if (index > watched.committedThrough && index <= watched.lostAfter) continue
          decided.push(watched.byIndex.get(index) ?? [])
          watched.byIndex.delete(index)
        }
        if (watched.byIndex.size === 0) terms.delete(term)
      }
      return decided.flat()
    },
    remaining: () => [...terms.values()].flatMap(({ byIndex }) => [...byIndex.values()].flat()),
  }
}
