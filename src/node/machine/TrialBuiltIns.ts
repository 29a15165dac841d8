/// <reference lib="esnext.temporal" />
/**
 * Replaces a few built-in functions during the second call of `apply`. That call is synchronous, so no other code
 * sees the replacements. Code that has saved the originals escapes them.
 */
import { isPlain } from './JsonValues.ts'
import { isCopy } from './StateCopies.ts'
import { targetOf } from './StateViews.ts'

type Replacement = readonly [owner: object, key: string, value: unknown]

const swap = ([owner, key, value]: Replacement): Replacement => {
  const original: unknown = Reflect.get(owner, key)
  // Unlike an assignment, this does not throw under `node --frozen-intrinsics`.
  Reflect.set(owner, key, value)
  return [owner, key, original]
}

/** Passes any deadline in a state, and changes every field of a date: 100 years, 40 days and 1:01:01.001. */
const CLOCK_SKEW_MS = 36_565 * 86_400_000 + 3_661_001

const RealDate = Date
const now = (): number => RealDate.now() + CLOCK_SKEW_MS
const LaterDate = new Proxy(RealDate, {
  get: (target, key): unknown => (key === 'now' ? now : Reflect.get(target, key)),
  apply: (target) => new target(now()).toString(),
  construct: (target, given, newTarget) =>
    Reflect.construct(target, given.length === 0 ? [now()] : given, newTarget) as Date,
})

/** Node can be built without Temporal. */
const temporal: Partial<typeof Temporal> = 'Temporal' in globalThis ? Temporal : {}
const { Now } = temporal
const instant = (): Temporal.Instant => Temporal.Instant.fromEpochMilliseconds(now())
const zoned = (zone: Temporal.TimeZoneLike = Temporal.Now.timeZoneId()) =>
  instant().toZonedDateTimeISO(zone)
const LaterNow: Partial<typeof Temporal.Now> = {
  timeZoneId: () => Now?.timeZoneId() ?? 'UTC',
  instant,
  zonedDateTimeISO: zoned,
  plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
  plainDateISO: (zone) => zoned(zone).toPlainDate(),
  plainTimeISO: (zone) => zoned(zone).toPlainTime(),
}

const { freeze, isFrozen } = Object
const clone = structuredClone
const isStandIn = (value: unknown): boolean => isCopy(value) || targetOf(value) !== undefined

const withoutViews = (value: unknown): unknown => {
  const part = targetOf(value)?.part ?? value
  if (part !== value || !isPlain(value)) return part
  if (Array.isArray(value)) return value.map(withoutViews)
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withoutViews(each)]))
}

const FOR_COPIES: readonly Replacement[] = [
  [globalThis, 'Date', LaterDate],
  [temporal, 'Now', LaterNow],
  // A stand-in must stay writable, or it would lose a write as the state does.
  [Object, 'freeze', (value: unknown) => (isStandIn(value) ? value : freeze(value))],
  // immer would otherwise visit the whole state for every command, to freeze it.
  [Object, 'isFrozen', (value: unknown) => isStandIn(value) || isFrozen(value)],
]

/** `structuredClone` rejects every proxy, so cloning one row would otherwise cost a copy of the whole state. */
const FOR_VIEWS: readonly Replacement[] = [
  ...FOR_COPIES,
  [
    globalThis,
    'structuredClone',
    (value: unknown, options?: never) => clone(withoutViews(value), options),
  ],
]

/** Runs a trial of `apply` on the given state or stand-in. */
export const withTrialBuiltIns = <A>(state: unknown, task: () => A): A => {
  const originals = (targetOf(state) === undefined ? FOR_COPIES : FOR_VIEWS).map(swap)
  try {
    return task()
  } finally {
    originals.forEach(swap)
  }
}
