/** Tells whether an entry is committed or can never be, and waits for the line that decides it. */
import { commonPrefix, type EntryFact } from '../LeaderLogs.ts'
import type { MonitorState } from '../MonitorState.ts'
import { WINDOW_SIZE } from '../Window.ts'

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

/** The reason that a watch ends: its entry is no longer open, the trace has ended, or a limit is reached. */
export type WatchEnding = 'decided' | 'end' | 'limit'

type Watcher = (ending: WatchEnding) => void

export interface FateWatch {
  /** Calls `watcher` once, when an open entry is committed or lost, or can no longer be watched. */
  readonly add: (entry: EntryFact, watcher: Watcher) => void
  /** Calls the watchers whose entries are no longer open. Call it after each line. */
  readonly update: () => void
  /** Calls all remaining watchers. */
  readonly finish: () => void
}

interface WatchedTerm {
  readonly byIndex: Map<number, Watcher[]>
  committedThrough: number
  lostAfter: number
}

/** Each line costs time for each watched term. A commit in a later term decides all of a term's entries. */
const MAX_TERMS = 16
const MAX_WATCHERS = 2 * WINDOW_SIZE

export const createFateWatch = (monitor: MonitorState): FateWatch => {
  const terms = new Map<number, WatchedTerm>()
  let size = 0
  const release = ({ byIndex }: WatchedTerm, index: number, ending: WatchEnding): void => {
    const watchers = byIndex.get(index) ?? []
    byIndex.delete(index)
    size -= watchers.length
    for (const watcher of watchers) watcher(ending)
  }
  const abandon = (term: number, watched: WatchedTerm, ending: WatchEnding): void => {
    terms.delete(term)
    for (const index of watched.byIndex.keys()) release(watched, index, ending)
  }
  const updateTerm = (term: number, watched: WatchedTerm): void => {
    const { committedThrough, lostAfter } = boundsOf(monitor, term)
    const { byIndex, committedThrough: from } = watched
    // Visiting every watcher at each commit would take quadratic time for a large batch.
    const visitsAll = lostAfter < watched.lostAfter || committedThrough - from > byIndex.size
    Object.assign(watched, { committedThrough, lostAfter })
    if (visitsAll) {
      for (const index of byIndex.keys())
        if (index <= committedThrough || index > lostAfter) release(watched, index, 'decided')
    } else
      for (let index = from + 1; index <= committedThrough; index++)
        release(watched, index, 'decided')
    if (byIndex.size === 0) terms.delete(term)
  }
  return {
    add: ({ term, index }, watcher) => {
      if (size >= MAX_WATCHERS) return watcher('limit')
      const watched: WatchedTerm = terms.get(term) ?? {
        byIndex: new Map(),
        ...boundsOf(monitor, term),
      }
      terms.set(term, watched)
      const watchers = watched.byIndex.get(index) ?? []
      watched.byIndex.set(index, watchers)
      watchers.push(watcher)
      size++
    },
    update: () => {
      for (const [term, watched] of terms)
        if (terms.size > MAX_TERMS) abandon(term, watched, 'limit')
        else updateTerm(term, watched)
    },
    finish: () => {
      for (const [term, watched] of terms) abandon(term, watched, 'end')
    },
  }
}
