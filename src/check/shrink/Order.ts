/**
 * Records the order in which the lines of per-server trace files were checked, so that the files
 * can be reread as a single trace. The record takes two bytes per line.
 */
import type { ServerId } from '../../raft/Server.ts'
import type { Checker } from '../Checker.ts'

export interface OrderedChecker extends Checker {
  /** Returns the server of each checked line, in the order of checking. */
  readonly order: () => readonly ServerId[]
}

const initialCapacity = 1024

/** Wraps a checker to record the order of its lines. Backtracking also rewinds the record. */
export const withOrder = (checker: Checker, servers: readonly ServerId[]): OrderedChecker => {
  const numbers = new Map(servers.map((id, k) => [id, k]))
  let taken = new Uint16Array(initialCapacity)
  let size = 0
  const line: Checker['line'] = (given, number) => {
    if (size === taken.length) {
      const grown = new Uint16Array(2 * size)
      grown.set(taken)
      taken = grown
    }
    taken[size] = numbers.get(given.server) ?? 0
    size++
    return checker.line(given, number)
  }
  const save: Checker['save'] = () => {
    const savedSize = size
    const saved = checker.save()
    const restore = (): void => {
      saved.restore()
      size = savedSize
    }
    return { ...saved, restore }
  }
  const order = () => Array.from(taken.subarray(0, size), (number) => servers[number] ?? '')
  return { ...checker, line, save, order }
}
