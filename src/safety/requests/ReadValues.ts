/**
 * The rule that a read returns the state at its index. A step may apply more entries after it has evaluated
 * a read, so that index is any from the one that the read must cover through the server's lastApplied.
 */
import { hashOfText } from '../../trace/Digest.ts'
import { show } from '../../trace/explain.ts'
import { createKnownEffects, type ExecutedEntry, opaque, type OpaqueValue } from './Executions.ts'
import { assuming, locationOf, type TraceLocation } from '../Findings.ts'
import type { MonitoredStep, ServedValue } from '../MonitoredStep.ts'
import type { ResultContext } from './ResultContext.ts'
import { createHashWindow } from '../Window.ts'

/** The value of a key from an index on. */
interface Version {
  readonly index: number
  readonly value: OpaqueValue
}

/** The number of versions that are kept per key, at least, so that each read costs constant time. */
const MAX_VERSIONS = 512

export const createReadValueCheck = ({ monitor, commands, agenda }: ResultContext) => {
  /** For each key's hash, its latest versions in log order. */
  const keys = createHashWindow<Version[]>()
  const effects = createKnownEffects(commands)
  let highest = 0
  const execute = ({ index, skipped, writes, at }: ExecutedEntry): void => {
    if (writes !== undefined || skipped === true) effects.add(index)
    highest = Math.max(highest, index)
    for (const [key, value] of Object.entries(writes ?? {})) {
      const hash = hashOfText(key)
      const versions = versionsOf(hash, at)
      const position = versions.findLastIndex((version) => version.index < index) + 1
      // A write that is logged late must not stand in for the later ones that have been forgotten.
      if (position === 0 && index < highest) continue
      keys.set(hash, versions)
      versions.splice(position, 0, { index, value: opaque(value, at) })
      if (versions.length > 2 * MAX_VERSIONS) versions.splice(0, MAX_VERSIONS)
    }
  }
  const versionsOf = (hash: number, at: TraceLocation): Version[] =>
    keys.get(hash) ?? (keys.mayHaveForgotten(hash) ? [] : [{ index: 0, value: opaque(null, at) }])
  const check = (step: MonitoredStep, served: ServedValue): void => {
    const { read, index, required, begunAt } = served
    const { id: server } = step.server
    const { key = '' } = read
    const value = opaque(read.value, locationOf(step.at))
    const subject = `${server} served read ${show(read.id)}${key === '' ? '' : ` of the key ${show(key)}`}`
    const hash = hashOfText(key)
    agenda.settle('ReadMatchesState', step, value.at, () => {
      if (index === undefined) return 'lastApplied'
      const versions = versionsOf(hash, value.at)
      const from = Math.min(index, required?.index ?? 0)
      const last = versions.findLastIndex((version) => version.index <= index)
      const first = versions.findLastIndex(
        (version, k) => k <= last && (version.index <= from || version.value.hash === value.hash),
      )
      const [oldest, newest] = [versions[first], versions[last]]
      if (oldest === undefined || newest === undefined) return 'limit'
      if (oldest.index < effects.lastUnknown(index)) return 'applied'
      if (oldest.value.hash === value.hash) {
        // An earlier value is fresh only if the lines show every commit that preceded the read.
        if (first === last) return true
        return begunAt === undefined ? 'readStart' : monitor.order === 'real-time' || 'order'
      }
      return [
        `${subject} with the value ${value.shown}, but the value at index ${index} is ${newest.value.shown}` +
          (first === last ? '.' : `, and was never ${value.shown} from index ${from} on.`),
        newest.index > 0 ? newest.value.at : undefined,
        required?.at,
        begunAt,
        assuming(value.at, served.assumes),
      ]
    })
  }
  return { execute, check }
}
