/** The part of a saved run's header that says where the run comes from. */
import * as t from 'io-ts'
import { isObject } from '../trace/Codec.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'

const originCodec = t.partial({
  /** The version of raft-conformance that saved the run. */
  toolVersion: t.string,
  seed: t.number,
  /** The gallery test in which the run was found, before it was shrunk. */
  foundIn: t.string,
})

export type RunOrigin = t.TypeOf<typeof originCodec>

const [isOrigin, ORIGIN_KEYS] = [originCodec.is, Object.keys(originCodec.props)]

const splitNote = ({ note }: TraceHeader, inOrigin: boolean): object =>
  Object.fromEntries(
    Object.entries(isObject(note) ? note : {}).filter(
      ([key]) => ORIGIN_KEYS.includes(key) === inOrigin,
    ),
  )

export const originOf = (header: TraceHeader): RunOrigin => {
  const origin = splitNote(header, true)
  return isOrigin(origin) ? origin : {}
}

/** Returns the header with `origin` in place of its own. */
export const withOrigin = (header: TraceHeader, origin: RunOrigin): TraceHeader => {
  const { note: _note, ...rest } = header
  const note = { ...splitNote(header, false), ...origin }
  return Object.keys(note).length > 0 ? { ...rest, note } : rest
}
