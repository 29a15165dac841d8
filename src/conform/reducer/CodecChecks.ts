/** Checks that the codecs accept what a server sends and stores, and reject damaged copies of it. */
import * as E from 'fp-ts/lib/Either.js'
import type * as t from 'io-ts'
import { diskChangeCodec, messageCodec } from '../../raft/Codecs.ts'
import type { DiskChange } from '../../raft/Effect.ts'
import type { Message } from '../../raft/Message.ts'
import { isObject } from '../../trace/Codec.ts'
import { differingData } from '../DifferingField.ts'
import { type CoreFault, firstFault } from '../Fault.ts'
import { application } from './Application.ts'

export interface CodecChecks {
  readonly checkMessage: (message: Message) => CoreFault | undefined
  readonly checkChange: (change: DiskChange) => CoreFault | undefined
}

/** Returns a value as it arrives from the network or the disk. */
export const throughJson = <A>(value: A): A => JSON.parse(JSON.stringify(value)) as A

/** Returns invalid values for a field, apart from those of the wrong type. */
const invalidValues = (name: string, value: unknown): readonly unknown[] => {
  if (name === 'source' || name === 'dest' || name === 'votedFor') return ['has spaces']
  if (name === 'value') return ['not JSON', '{"set":1}']
  if (name === 'voters' && Array.isArray(value)) return [[], value.concat(value), ['s2', 's1']]
  return typeof value === 'number' ? [-1, value + 0.5] : []
}

/** Returns copies of a value with one mistake each: a wrong type, an invalid value or an unknown key. */
const damagedCopies = (name: string, value: unknown): readonly unknown[] => {
  const replaced = [typeof value === 'number' ? String(value) : 7, ...invalidValues(name, value)]
  if (Array.isArray(value)) {
    const items: readonly unknown[] = value
    const inItems = items.flatMap((item, k) =>
      damagedCopies('', item).map((copy) => items.with(k, copy)),
    )
    return [...replaced, ...inItems]
  }
  if (!isObject(value)) return replaced
  const inFields = Object.entries(value).flatMap(([key, field]) =>
    damagedCopies(key, field).map((copy) => ({ ...value, [key]: copy })),
  )
  return [...replaced, { ...value, unknownKey: 0 }, ...inFields]
}

/** Returns copies of a message that no server can send, although every field has a valid value. */
const inconsistentCopies = (m: Message): readonly Message[] => {
  if (m.type === 'AppendEntriesRequest') {
    const entriesOf = (...terms: number[]) => terms.map((term) => ({ term, value: null }))
    return [
      { ...m, prevLogIndex: 0, prevLogTerm: 1, entries: [] },
      { ...m, entries: entriesOf(m.term + 1) },
      { ...m, term: m.term + 1, entries: entriesOf(m.term + 1, m.term) },
      { ...m, term: 2, prevLogIndex: 1, prevLogTerm: 2, entries: entriesOf(1) },
      { ...m, entries: [], prevLogIndex: 1, prevLogTerm: m.term + 1 },
    ]
  }
  if (m.type !== 'InstallSnapshotRequest') return []
  const { configuration } = m
  return [
    { ...m, data: [] },
    { ...m, offset: m.offset === 0 ? 1 : 0 },
    { ...m, offset: 0, data: [{ sessions: [] }], done: true },
    { ...m, lastIncludedTerm: m.term + 1 },
    { ...m, configuration: { ...configuration, learners: configuration.voters } },
  ]
}

/** Returns the distinct keys of a value at all depths. Values with the same keys are damaged only once. */
const shapeOf = (json: string): string => [...new Set(json.match(/"\w+":/g))].join('')

const makeCheck = <A>(name: string, codec: t.Type<A>, moreCopies: (value: A) => readonly A[]) => {
  const suspect = { module: 'Codecs', name }
  const damagedShapes = new Set<string>()
  return (value: A): CoreFault | undefined => {
    const json = JSON.stringify(value)
    const decoded = codec.decode(JSON.parse(json))
    if (E.isLeft(decoded)) return { what: `${name} rejects the valid value ${json}`, suspect }
    const field = differingData('decoded', value, decoded.right)
    if (field !== undefined) return { what: `${name} changes the value ${json}`, field, suspect }
    const shape = shapeOf(json)
    if (damagedShapes.has(shape)) return undefined
    damagedShapes.add(shape)
    return firstFault([...damagedCopies('', value), ...moreCopies(value)], (copy) =>
      E.isRight(codec.decode(copy))
        ? { what: `${name} accepts the invalid value ${JSON.stringify(copy)}`, suspect }
        : undefined,
    )
  }
}

/** Returns the checks for the application's codecs. They remember their work, so reuse them. */
export const makeCodecChecks = (): CodecChecks => ({
  checkMessage: makeCheck('messageCodec', messageCodec(application), inconsistentCopies),
  checkChange: makeCheck('diskChangeCodec', diskChangeCodec(application), () => []),
})
