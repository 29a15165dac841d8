/**
 * Remembers in which order the lines of several logs were checked, in two bytes a line, so that they
 * can be read again in that order.
 */
import type { ServerId } from '../../raft/Server.ts'
import type { Checker } from '../Checker.ts'

export interface OrderedChecker extends Checker {
  /** Whose lines were checked, one after the other. */
  readonly order: () => readonly ServerId[]
}

const initialCapacity = 1024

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
    const then = size
    const saved = checker.save()
    const restore = (): void => {
      saved.restore()
      size = then
    }
    return { ...saved, restore }
  }
  const order = () => Array.from(taken.subarray(0, size), (number) => servers[number] ?? '')
  return { ...checker, line, save, order }
}
