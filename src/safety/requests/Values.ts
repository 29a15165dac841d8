/** The values of responses, writes and reads. The rules compare their hashes, and only a message needs their text. */
import { hashOfJson } from '../../trace/Digest.ts'
import { showDifferingJson } from '../../trace/explain.ts'
import { withSortedKeys } from '../../trace/SortedKeys.ts'
import type { TraceLocation } from '../Findings.ts'

export interface OpaqueValue {
  readonly hash: number
  /** The value as JSON, or only its hash once a long value has been forgotten. */
  json: string
  /** Undefined for a value from the header. */
  readonly at: TraceLocation | undefined
}

export type ValueStore = (value: unknown, at: TraceLocation | undefined) => OpaqueValue

/** Longer values are forgotten once the later ones have a total length of MAX_KEPT_LENGTH. */
const SHORT_LENGTH = 100
const MAX_KEPT_LENGTH = 2 ** 24

export const createValueStore = (): ValueStore => {
  let [young, old, length]: [OpaqueValue[], OpaqueValue[], number] = [[], [], 0]
  return (value, at) => {
    if (length > MAX_KEPT_LENGTH) {
      for (const each of old) each.json = `#${each.hash.toString(16)}`
      ;[young, old, length] = [[], young, 0]
    }
    const opaque = { hash: hashOfJson(value), json: JSON.stringify(value), at }
    if (opaque.json.length <= SHORT_LENGTH) return opaque
    length += opaque.json.length
    young.push(opaque)
    return opaque
  }
}

/** Shows a value from shortly before its first difference from `other`, whatever the order of their keys. */
export const showDiffering = (value: OpaqueValue, other?: OpaqueValue): string =>
  showDifferingJson(
    withSortedKeys(value.json),
    other === undefined || other.hash === value.hash ? '' : withSortedKeys(other.json),
  )
