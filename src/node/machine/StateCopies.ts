/**
 * Writable copies of a frozen state, with only what a snapshot restores: no object is shared, none is one of the
 * application's constants, and all have the usual prototypes.
 */
import * as O from 'fp-ts/lib/Option.js'
import { isDense, isObject, isPlain, type Key, MAX_DEPTH, type Members } from './JsonValues.ts'

/** Returns the stand-in for a new part, given the part that was in its place and the stand-in for that. */
export type Update = (part: Members, old: unknown, oldStandIn: unknown) => unknown

/** The number of searches for moved elements in one array. Without a limit, sorting would take quadratic time. */
const MAX_SEARCHES = 16

const copies = new WeakSet<object>()

export const isCopy = (value: unknown): value is Members => isObject(value) && copies.has(value)

export const shallowCopy = (part: Members): Members => {
  if (isDense(part)) return Array.from(part) as unknown[] & Members
  return Array.isArray(part) ? Object.assign([], part) : { ...part }
}

/** Copies a value such as a Map. It is not frozen, so a second call of `apply` would modify it again. */
export const cloneOf = (instance: Members): Members =>
  O.toUndefined(O.tryCatch(() => structuredClone(instance))) ?? instance

const updateElements = (copy: unknown[], olds: unknown[], standIns: Members, update: Update) => {
  for (let k = 0, at = 0, unused = 0, searches = 0; k < copy.length; k++, at++) {
    const element = copy[k]
    if (typeof element !== 'object' || element === null) continue
    // Inserting or removing a row moves all later rows by the same distance.
    if (element !== olds[at] && searches++ < MAX_SEARCHES) {
      const position = olds.indexOf(element, unused)
      if (position >= 0) at = position
    }
    if (element === olds[at]) unused = at + 1
    copy[k] = unused > at ? standIns[at] : update(element as Members, olds[at], standIns[at])
  }
}

/**
 * Returns a shallow copy of `part` whose members are stand-ins. A member that was in `old` keeps its stand-in, or
 * a machine that caches an index by the identity of its table would rebuild that index for every command.
 */
export const withStandIns = (part: Members, old: Members, standIns: Members, update: Update) => {
  const copy = shallowCopy(part)
  // V8 reads the elements of a frozen array much more slowly than it copies them.
  if (isDense(copy)) updateElements(copy, isDense(old) ? Array.from(old) : [], standIns, update)
  else
    for (const key in copy) {
      const member = copy[key]
      if (isObject(member))
        copy[key] = member === old[key] ? standIns[key] : update(member, old[key], standIns[key])
    }
  return copy
}

/**
 * Returns a copy of a state, which reuses the unchanged parts of the copy of an earlier state.
 *
 * @throws RangeError if that takes more than `maxValues` values, or the state is too deep for JSON or has a cycle
 */
export const copyState = <A>(state: A, maxValues: number, old?: A, oldCopy?: A): A => {
  let [values, depth] = [0, 0]
  const update: Update = (part, before, standIn) => {
    values += isDense(part) ? part.length : Object.keys(part).length
    if (values > maxValues || ++depth > MAX_DEPTH) throw new RangeError('the state is too large')
    const [olds, standIns] = isCopy(standIn) ? [before as Members, standIn] : [{}, {}]
    const copy = isPlain(part) ? withStandIns(part, olds, standIns, update) : cloneOf(part)
    depth--
    copies.add(copy)
    return copy
  }
  return isObject(state) ? (update(state, old, oldCopy) as A) : state
}

/**
 * Returns the keys that lead to a modified member of a state's copy, and the number of values that it compared.
 * `isFrozen` is true if the application has frozen a part of the copy, which then ignores writes too.
 *
 * @param later a copy that will be compared later. The parts that it shares with this one are skipped.
 */
export const findWrite = (state: unknown, stateCopy: unknown, later?: unknown) => {
  let [values, isFrozen] = [0, false]
  const visitArray = (part: unknown[], copy: unknown[], known?: Members): Key[] | undefined => {
    const { length } = part
    values += length
    for (let k = 0; k < length; k++) {
      const other = copy[k]
      if (other === known?.[k] && isObject(other)) continue
      const member = part[k]
      if (member === undefined) return visitObject(part as never, copy as never)
      const keys = member === other ? undefined : visit(member, other, known?.[k])
      if (keys !== undefined) return [k, ...keys]
    }
    if (copy.length !== length) return [length]
    return Object.values(copy).length > length
      ? visitObject(part as never, copy as never)
      : undefined
  }
  const visitObject = (part: Members, copy: Members, known?: Members): Key[] | undefined => {
    if (!Array.isArray(part) && Object.getPrototypeOf(copy) !== Object.prototype)
      return isPlain(part) ? ['__proto__'] : undefined
    const [others, members] = [Object.keys(copy), Object.values(copy)]
    let k = 0
    for (const key in part) {
      if (key !== others[k]) return [key]
      const [member, other] = [part[key], members[k++]]
      const keys = member === other ? undefined : visit(member, other, known?.[key])
      if (keys !== undefined) return [key, ...keys]
    }
    values += k
    return others.length > k ? others.slice(k, k + 1) : undefined
  }
  const visit = (part: unknown, copy: unknown, known: unknown): Key[] | undefined => {
    if (!isObject(part) || !isObject(copy)) return Object.is(part, copy) ? undefined : []
    if (copy === known) return undefined
    isFrozen ||= !Object.isExtensible(copy)
    const members = isObject(known) ? known : undefined
    return Array.isArray(part) && Array.isArray(copy)
      ? visitArray(part, copy, members)
      : visitObject(part, copy, members)
  }
  return { keys: visit(state, stateCopy, later), values, isFrozen }
}
