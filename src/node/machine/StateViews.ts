/**
 * Views of a frozen state, which read like a copy and notice every write. A part is copied when it is first read,
 * so the cost depends on the command and not on the size of the state.
 */
import { isDense, isObject, isPlain, type Members } from './JsonValues.ts'
import { cloneOf, shallowCopy, type Update, withStandIns } from './StateCopies.ts'

/** The target of a view's proxy. A proxy of the frozen part would have to return its members, and not their views. */
interface Target {
  part: Members
  /** A shallow copy of the part, in which each member that has been read is a view. */
  copy: Members | undefined
  /** True if all members have been read. */
  isComplete: boolean
}

const targets = new WeakMap<object, Target>()

/** The number of views that this process has created, and of attempts to change one. */
export const viewCounts = { created: 0, writes: 0 }

export const targetOf = (value: unknown): Readonly<Target> | undefined =>
  isObject(value) ? targets.get(value) : undefined

const copyIn = (target: Target): Members => (target.copy ??= shallowCopy(target.part))

const read = (target: Target, key: PropertyKey): unknown => {
  const copy = copyIn(target)
  const member = copy[key as string]
  if (target.isComplete || !isObject(member) || targets.has(member)) return member
  return Object.hasOwn(copy, key) ? (copy[key as string] = createView(member)) : member
}

const readAll = (target: Target): Members => {
  const copy = copyIn(target)
  if (!target.isComplete)
    for (const key of isDense(copy) ? copy.keys() : Object.keys(copy)) read(target, key)
  target.isComplete = true
  return copy
}

/** The most common methods that read a whole array. They are much faster on a plain array of views. */
const WHOLE_ARRAY_METHODS = new Set<unknown>(
  (['concat', 'filter', 'forEach', 'map', 'values', 'with'] as const).map(
    (k) => Array.prototype[k],
  ),
)

const refuse = (): false => {
  viewCounts.writes++
  return false
}

const traps: ProxyHandler<Target> = {
  get: (target, key, view) => {
    const member = read(target, key)
    if (typeof member !== 'function' || !WHOLE_ARRAY_METHODS.has(member)) return member
    return (...given: unknown[]): unknown => {
      // A callback with a third parameter gets the array, and could write to it.
      const needsView = typeof given[0] === 'function' && given[0].length > 2
      return Reflect.apply(member, needsView ? view : readAll(target), given)
    }
  },
  has: (target, key) => key in copyIn(target),
  ownKeys: (target) => Reflect.ownKeys(copyIn(target)),
  getOwnPropertyDescriptor: (target, key) => {
    read(target, key)
    return Reflect.getOwnPropertyDescriptor(copyIn(target), key)
  },
  // An assignment ends here too.
  defineProperty: (target, key, { value }) =>
    (Object.hasOwn(target.part, key) && read(target, key) === value) || refuse(),
  deleteProperty: (target, key) => !Object.hasOwn(target.part, key) || refuse(),
  setPrototypeOf: refuse,
  preventExtensions: () => false,
}

const createView = (part: Members, copy?: Members, isComplete = false): unknown => {
  const target = (Array.isArray(part) ? [] : {}) as Target
  target.part = part
  target.copy = copy
  target.isComplete = isComplete
  const view = isPlain(part) ? new Proxy(target, traps) : cloneOf(part)
  targets.set(view, target)
  viewCounts.created++
  return view
}

const update: Update = (part, _, oldView) => {
  const old = targetOf(oldView)
  return old?.copy === undefined || !isPlain(part)
    ? createView(part)
    : createView(part, withStandIns(part, old.part, old.copy, update), old.isComplete)
}

/** Returns a view of a state, which reuses the unchanged parts of the view of an earlier state. */
export const viewState = <A>(state: A, oldView?: A): A => {
  if (!isObject(state)) return state
  return (state === targetOf(oldView)?.part ? oldView : update(state, undefined, oldView)) as A
}
