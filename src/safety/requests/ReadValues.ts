/**
 * The rule that a read returns the state at its index. A step may apply more entries after it has evaluated
 * a read, so that index is any from the one that the read must cover through the server's lastApplied.
 */
import { hashOfJson, hashOfText } from '../../trace/Digest.ts'
import { show } from '../../trace/explain.ts'
import { locationOf } from '../Findings.ts'
import type { MonitoredStep, ServedValue } from '../MonitoredStep.ts'
import { mayBeRealTime } from '../MonitorState.ts'
import { createHashWindow } from '../Window.ts'
import type { RuleAttempt } from './Agenda.ts'
import { createKnownEffects, type ExecutedEntry } from './Executions.ts'
import { fateOf } from './Fates.ts'
import type { ResultContext } from './ResultContext.ts'
import { type OpaqueValue, showDiffering } from './Values.ts'

/** The value of a key from an index on. Index 0 has none, because all unwritten keys share theirs. */
interface Version {
  readonly index: number
  readonly value?: OpaqueValue
}

/** The number of versions that are kept per key, at least, so that each read costs constant time. */
const MAX_VERSIONS = 512

/** The values that maps commonly give for a missing key. */
const EMPTY = new Set(['', 0, false, [], {}].map(hashOfJson))

/** Tracks the one value of all unwritten keys. Unless the header declares it, the first read of one sets it. */
const createInitialValue = ({ monitor: { header }, opaque }: ResultContext) => {
  let known = 'initialValue' in header ? opaque(header.initialValue, undefined) : undefined
  let isCertain = known !== undefined
  let firstKey: string | undefined
  return {
    get: (): OpaqueValue | undefined => known,
    /** Notes a read of an unwritten key. Returns false while its value may be a fault. */
    confirm: (key: string, value: OpaqueValue, mayBeDirty: () => boolean): boolean => {
      known ??= value
      isCertain ||= value.json === 'null'
      if (isCertain || mayBeDirty()) return isCertain
      firstKey ??= key
      return (isCertain = EMPTY.has(value.hash) || key !== firstKey)
    },
  }
}

export const createReadValueCheck = (context: ResultContext) => {
  const { monitor, commands, agenda, opaque } = context
  /** For each key's hash, its latest versions in log order. */
  const keys = createHashWindow<Version[]>()
  const effects = createKnownEffects(commands)
  const initial = createInitialValue(context)
  let highest = 0
  const versionsOf = (hash: number): Version[] =>
    keys.get(hash) ?? (keys.mayHaveForgotten(hash) ? [] : [{ index: 0 }])
  const execute = ({ index, skipped, writes, at }: ExecutedEntry): void => {
    if (writes !== undefined || skipped === true) effects.add(index)
    highest = Math.max(highest, index)
    for (const [key, value] of Object.entries(writes ?? {})) {
      const hash = hashOfText(key)
      const versions = versionsOf(hash)
      const position = versions.findLastIndex((version) => version.index < index) + 1
      // A write that is logged late must not stand in for the later ones that have been forgotten.
      if (position === 0 && index < highest) continue
      keys.set(hash, versions)
      versions.splice(position, 0, { index, value: opaque(value, at) })
      if (versions.length > 2 * MAX_VERSIONS) versions.splice(0, MAX_VERSIONS)
    }
  }
  const check = (step: MonitoredStep, { read, begun }: ServedValue): void => {
    const { commitIndex, lastApplied: index = commitIndex } = step.state
    const { key = '' } = read
    const [at, hash] = [locationOf(step.at), hashOfText(key)]
    const value = opaque(read.value, at)
    const subject = `${step.server.id} served read ${show(read.id)}${key === '' ? '' : ` of the key ${show(key)}`}`
    const fits = (version: Version): boolean =>
      (version.value ?? initial.get() ?? value).hash === value.hash
    const { logOwner: term = 0, logLength: length = Infinity } = step.server
    /** Returns true if an entry that the server had after the read's index may write this value. */
    const mayBeDirty = (after: number): boolean =>
      length > after &&
      (fateOf(monitor, { term, index: length, at }) !== 'committed' ||
        effects.lastUnknown(length) > after ||
        versionsOf(hash).some((each) => each.index > after && each.index <= length && fits(each)))
    // An earlier value is fresh only if the lines show every commit that preceded the read.
    const earlierResult = begun ? monitor.order === 'real-time' || 'order' : 'readStart'
    /** Compares the value with the key's versions from the index `required` on. */
    const compare = (required = begun?.own): RuleAttempt => {
      if (index === undefined) return 'lastApplied'
      const versions = versionsOf(hash)
      const from = Math.min(index, required?.index ?? 0)
      const last = versions.findLastIndex((version) => version.index <= index)
      const first = versions.findLastIndex(
        (version, k) => k <= last && (version.index <= from || fits(version)),
      )
      const [oldest, newest] = [versions[first], versions[last]]
      if (oldest === undefined || newest === undefined) return 'limit'
      if (oldest.index < effects.lastUnknown(index)) return 'applied'
      const isPossible = fits(oldest)
      if (isPossible && (oldest.index > 0 || initial.confirm(key, value, () => mayBeDirty(index))))
        return first === last || earlierResult
      const expected = isPossible ? undefined : (newest.value ?? initial.get())
      const shown = showDiffering(value, expected)
      const reason = expected
        ? `the value at index ${index} is ${showDiffering(expected, value)}` +
          (first === last ? '' : `, and was never ${shown} from index ${from} on`)
        : `no entry through index ${index} writes that value`
      return {
        evidence: () => [
          `${subject} with the value ${shown}, but ${reason}.`,
          expected?.at,
          required?.at,
          begun?.at,
          at,
        ],
        unless: expected ? undefined : 'initialValue',
        assumes: required === begun?.own ? [] : ['real-time'],
      }
    }
    agenda.settle('ReadMatchesState', step, at, () => {
      const strict = mayBeRealTime(monitor) ? compare(begun?.required) : compare()
      // A value that is wrong in every order of the lines is the better finding.
      const loose = typeof strict === 'object' ? compare() : strict
      return typeof loose === 'object' && !('unless' in loose && loose.unless) ? loose : strict
    })
  }
  return { execute, check }
}
