/**
 * Views of a frozen state, which read like the state and notice every write. Code outside strict mode ignores a
 * write to a frozen object, and only a proxy can tell that it happened. A part gets its view when it is first
 * read, so the cost depends on the command and not on the size of the state.
 */
import * as O from 'fp-ts/lib/Option.js'
import { isObject, isPlain, type Key, type Members } from './JsonValues.ts'

/** An attempt to change a member of a part of the state. */
interface Write {
  readonly part: Members
  readonly key: string
}

/** The views of a server's states. Each part has at most one, so parts can still be compared by identity. */
export interface StateViews {
  readonly viewOf: (value: unknown) => unknown
  /** Returns the part that a view shows, and any other value as it is. */
  readonly partOf: (value: unknown) => unknown
  /** Returns the number of views that have been created. */
  readonly count: () => number
  /** Returns the keys that lead from `state` to the first member that a write would have changed, and forgets that write. */
  readonly takeWrite: (state: unknown) => readonly Key[] | undefined
}

const PART = Symbol('part')

/**
 * A proxy of a frozen object must return that object's own members, and not their views. The target is therefore
 * an empty stand-in, which holds its part under a key that no trap reveals.
 */
type Target = Members & { [PART]?: Members }

type Method = (...given: unknown[]) => unknown

/** The most common methods that read a whole array. On a long one, they are faster on a plain array of views. */
const WHOLE_ARRAY_METHODS = new Set<unknown>(
  (['concat', 'filter', 'forEach', 'map', 'with'] as const).map((name) => Array.prototype[name]),
)

const MAX_SHORT_LENGTH = 8

/** Iterates without a trap per element, and no further than its caller, which may be `const [first] = rows`. */
function* viewsIn(array: readonly unknown[], viewOf: StateViews['viewOf']): Generator {
  for (const element of array) yield viewOf(element)
}

const keyIn = (parent: unknown, key: string): Key =>
  Array.isArray(parent) && /^\d+$/.test(key) ? Number(key) : key

const pathOf = (
  root: unknown,
  { part, key }: Write,
  isReached: (value: object) => boolean,
): readonly Key[] => {
  // The loop also visits the entries that it adds.
  const paths = new Map<unknown, readonly Key[]>([[root, []]])
  for (const [parent, path] of paths)
    for (const [name, member] of Object.entries(parent as Members))
      if (isObject(member) && isReached(member) && !paths.has(member))
        paths.set(member, [...path, keyIn(parent, name)])
  return [...(paths.get(part) ?? []), keyIn(part, key)]
}

/** Returns the traps of a view. They treat a write as a frozen object does, and report it if it is a change. */
const trapsOf = (
  { viewOf, partOf }: Pick<StateViews, 'viewOf' | 'partOf'>,
  onWrite: (write: Write) => void,
): ProxyHandler<Target> => {
  const filled = new WeakMap<Target, Members>()
  const behind = (target: Target): Members => target[PART] ?? filled.get(target) ?? target
  const refuse = (target: Target, key: string | symbol): false => {
    onWrite({ part: behind(target), key: String(key) })
    return false
  }
  const describe = (target: Target, key: string | symbol): PropertyDescriptor | undefined => {
    if (target[PART] === undefined) return Reflect.getOwnPropertyDescriptor(target, key)
    const own = Reflect.getOwnPropertyDescriptor(target[PART], key)
    if (own === undefined) return undefined
    const value = viewOf('value' in own ? own.value : Reflect.get(target[PART], key))
    // The descriptor must be compatible with the target, which has no property except an array's length.
    const isLength = key === 'length' && Array.isArray(target)
    return {
      value,
      writable: isLength,
      enumerable: own.enumerable === true,
      configurable: !isLength,
    }
  }
  /** Turns a target into a frozen copy of its part, because only then may its proxy claim to be frozen. */
  const fill = (target: Target): Target => {
    const part = target[PART]
    if (part === undefined) return target
    for (const key of Reflect.ownKeys(part))
      Reflect.defineProperty(target, key, describe(target, key) ?? {})
    filled.set(target, part)
    Reflect.deleteProperty(target, PART)
    Reflect.setPrototypeOf(target, Reflect.getPrototypeOf(part))
    return Object.freeze(target)
  }
  const onPlainArray =
    (array: readonly unknown[], view: unknown, method: Method): Method =>
    (...given) => {
      // A callback with a third parameter gets the array, and could write to it.
      const needsView = typeof given[0] === 'function' && given[0].length > 2
      return method.apply(needsView ? view : [...array].map(viewOf), given)
    }
  return {
    get: (target, key, view) => {
      const part = behind(target)
      const member = part[key as string]
      if (typeof member !== 'function' || !Array.isArray(part)) return viewOf(member)
      if (member === Array.prototype.values) return () => viewsIn(part, viewOf)
      return part.length > MAX_SHORT_LENGTH && WHOLE_ARRAY_METHODS.has(member)
        ? onPlainArray(part, view, member as Method)
        : member
    },
    has: (target, key) => key in behind(target),
    ownKeys: (target) => Reflect.ownKeys(behind(target)),
    getPrototypeOf: (target) => Reflect.getPrototypeOf(behind(target)),
    getOwnPropertyDescriptor: describe,
    isExtensible: (target) => Reflect.isExtensible(fill(target)),
    preventExtensions: (target) => Reflect.preventExtensions(fill(target)),
    // The receiver can be an object that inherits from the view, and that takes a new key.
    set: (target, key, value, receiver) =>
      Reflect.set(behind(target), key, value, partOf(receiver)) ||
      (!Object.is(Reflect.get(behind(target), key), partOf(value)) && refuse(target, key)),
    deleteProperty: (target, key) => !Object.hasOwn(behind(target), key) || refuse(target, key),
    defineProperty: (target, key, descriptor) =>
      Reflect.defineProperty(fill(target), key, descriptor) || refuse(target, key),
    setPrototypeOf: (target, prototype) =>
      Reflect.setPrototypeOf(fill(target), prototype) || refuse(target, '__proto__'),
  }
}

const createViews = (): StateViews => {
  const views = new WeakMap<object, unknown>()
  const parts = new WeakMap<object, Members>()
  let count = 0
  let write: Write | undefined
  const createView = (part: Members): unknown => {
    // A Map, for example, is not frozen, so a second call of `apply` must not modify it again.
    if (!isPlain(part))
      return O.getOrElse((): unknown => part)(O.tryCatch(() => structuredClone(part)))
    const target = (Array.isArray(part) ? [] : {}) as Target
    target[PART] = part
    const view = new Proxy(target, traps)
    views.set(part, view)
    parts.set(view, part)
    count++
    return view
  }
  const viewOf = (value: unknown): unknown =>
    isObject(value) ? (views.get(value) ?? createView(value)) : value
  const partOf = (value: unknown): unknown =>
    isObject(value) ? (parts.get(value) ?? value) : value
  const traps = trapsOf({ viewOf, partOf }, (attempt) => (write ??= attempt))
  const takeWrite: StateViews['takeWrite'] = (state) => {
    const path = write && pathOf(state, write, (part) => views.has(part))
    write = undefined
    return path
  }
  return { viewOf, partOf, count: () => count, takeWrite }
}

const MIN_KEPT_VIEWS = 200_000

/**
 * Returns a function that gives the views for the next command. They are reused, or a machine that caches an
 * index by the identity of its table would rebuild that index for every command. They are dropped now and then,
 * or a leader would end up with a view of every row. Dropping them costs at most a quarter more.
 */
export const createViewCache = (): (() => StateViews) => {
  let views = createViews()
  let [previousCount, mostPerCommand] = [0, 0]
  return () => {
    mostPerCommand = Math.max(mostPerCommand, views.count() - previousCount)
    if (views.count() > Math.max(MIN_KEPT_VIEWS, 4 * mostPerCommand)) views = createViews()
    previousCount = views.count()
    return views
  }
}
