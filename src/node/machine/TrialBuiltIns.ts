/**
 * Replaces a few built-in functions during the second call of `apply`. That call is synchronous, so no other code
 * sees the replacements. The check is still sound for code that has saved the originals, but slower or weaker.
 */
import { isPlain } from './JsonValues.ts'

/** Runs a task while a property has another value. */
const withReplaced = <O extends object, K extends keyof O, A>(
  owner: O,
  key: K,
  replacement: O[K],
  task: () => A,
): A => {
  const original = owner[key]
  // Unlike an assignment, this does not throw under `node --frozen-intrinsics`.
  Reflect.set(owner, key, replacement)
  try {
    return task()
  } finally {
    Reflect.set(owner, key, original)
  }
}

/** Runs a task with built-ins that treat a view as the part of the state that it shows. */
export const withViewSupport = <A>(partOf: (value: unknown) => unknown, task: () => A): A => {
  const [isFrozen, clone] = [Object.isFrozen, structuredClone]
  const withoutViews = (value: unknown): unknown => {
    const part = partOf(value)
    if (part !== value || !isPlain(value)) return part
    if (Array.isArray(value)) return value.map(withoutViews)
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withoutViews(each)]))
  }
  // `structuredClone` rejects every proxy.
  const clonePart: typeof clone = (value, options) =>
    clone(withoutViews(value) as typeof value, options)
  // On a proxy, `isFrozen` reads every member, and immer calls it for all siblings of a changed part.
  const isPartFrozen = (value: unknown): boolean => isFrozen(partOf(value))
  return withReplaced(globalThis, 'structuredClone', clonePart, () =>
    withReplaced(Object, 'isFrozen', isPartFrozen, task),
  )
}

/** Changes both a timestamp in seconds and one in milliseconds. */
const CLOCK_SKEW_MS = 1001

/**
 * Runs a task with a clock that is ahead, as another server's could be. Otherwise, two calls of an `apply` that
 * reads the clock would usually fall in the same millisecond, and agree.
 */
export const withSkewedClock = <A>(task: () => A): A => {
  const original = Date
  const now = (): number => original.now() + CLOCK_SKEW_MS
  const skewed = new Proxy(original, {
    get: (target, key): unknown => (key === 'now' ? now : Reflect.get(target, key)),
    apply: (target) => new target(now()).toString(),
    construct: (target, given, newTarget) =>
      Reflect.construct(target, given.length === 0 ? [now()] : given, newTarget) as Date,
  })
  return withReplaced(globalThis, 'Date', skewed, task)
}
