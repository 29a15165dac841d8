/**
 * Mutations that change one field or one line of a valid trace. A corrupted trace can still be a
 * valid Raft behavior. For example, the network may deliver a message twice.
 */
import { stateFields } from '../../src/check/observed/Observation.ts'
import { isObject } from '../../src/trace/Codec.ts'
import { allMessageFields } from '../../src/trace/Variables.ts'

/** Returns a random integer from 0 to `bound - 1`. */
export type Choose = (bound: number) => number
/** A trace line as raw JSON. */
export type JsonRecord = Readonly<Record<string, unknown>>

export interface Corruption {
  readonly kind: string
  /** Returns the corrupted lines, or undefined if the corruption does not apply to this trace. */
  readonly apply: (
    lines: readonly JsonRecord[],
    choose: Choose,
  ) => readonly JsonRecord[] | undefined
}

const pick = <A>(from: readonly A[], choose: Choose): A | undefined => from[choose(from.length)]

/** Groups of strings that can replace each other: server IDs, roles, and lease states. */
const vocabulary: readonly (readonly string[])[] = [
  ['s1', 's2', 's3'],
  ['Follower', 'PreCandidate', 'Candidate', 'Leader'],
  ['Closed', 'Open', 'GivenUp'],
]

/** Returns a different value of the same type, so that the trace still decodes. */
const otherScalar = (value: unknown, choose: Choose): unknown => {
  if (typeof value === 'number') return value > 1 && choose(2) === 0 ? value - 1 : value + 1
  if (typeof value === 'boolean') return !value
  if (value === null) return pick(['s1', 's2', 's3'], choose)
  const words = vocabulary.find((group) => group.some((word) => word === value))
  return words === undefined
    ? `${typeof value === 'string' ? value : ''}x`
    : pick(
        words.filter((word) => word !== value),
        choose,
      )
}

/** Returns a JSON value with one randomly chosen part changed. */
const other = (value: unknown, choose: Choose): unknown => {
  if (Array.isArray(value)) {
    const items: readonly unknown[] = value
    const at = choose(items.length)
    return items.length === 0 ? [{ term: 1, value: 'x' }] : items.with(at, other(items[at], choose))
  }
  if (!isObject(value)) return otherScalar(value, choose)
  const key = pick(Object.keys(value), choose)
  return key === undefined ? value : { ...value, [key]: otherField(key, value[key], choose) }
}

const sets: ReadonlySet<string> = new Set([
  'votesGranted',
  'readAcks',
  'voters',
  'newVoters',
  'learners',
])

const otherField = (name: string, value: unknown, choose: Choose): unknown => {
  // The contents of a snapshot chunk are opaque to the checker, so drop a chunk instead.
  if (name === 'data') return Array.isArray(value) ? value.slice(1) : value
  return sets.has(name) ? otherServers(value, choose) : other(value, choose)
}

const otherServers = (value: unknown, choose: Choose): unknown => {
  const given = Array.isArray(value) ? value.map(String) : []
  const all = ['s1', 's2', 's3']
  const changed = pick(all, choose) ?? 's1'
  return given.includes(changed) ? given.filter((id) => id !== changed) : [...given, changed].sort()
}

/** Returns a corruption that replaces one random line for which `change` returns a result. */
const changeOne =
  (change: (line: JsonRecord, choose: Choose) => JsonRecord | undefined) =>
  (lines: readonly JsonRecord[], choose: Choose): readonly JsonRecord[] | undefined => {
    const at = pick(
      [...lines.keys()].filter((k) => change(lines[k] ?? {}, () => 0) !== undefined),
      choose,
    )
    const line = at === undefined ? undefined : change(lines[at] ?? {}, choose)
    return at === undefined || line === undefined ? undefined : lines.with(at, line)
  }

const inPart = (part: string, field: string): Corruption => ({
  kind: `${part}.${field}`,
  apply: changeOne((line, choose) => {
    const given = line[part]
    if (!isObject(given) || !(field in given)) return undefined
    return { ...line, [part]: { ...given, [field]: otherField(field, given[field], choose) } }
  }),
})

const inSent = (field: string): Corruption => ({
  kind: `sent.${field}`,
  apply: changeOne((line, choose) => {
    const sent: readonly unknown[] = Array.isArray(line['sent']) ? line['sent'] : []
    const at = pick(
      [...sent.keys()].filter((k) => isObject(sent[k]) && field in sent[k]),
      choose,
    )
    const message = at === undefined ? undefined : sent[at]
    return at === undefined || !isObject(message)
      ? undefined
      : {
          ...line,
          sent: sent.with(at, { ...message, [field]: otherField(field, message[field], choose) }),
        }
  }),
})

const listOf = (line: JsonRecord, key: string): readonly unknown[] => {
  const given = line[key]
  return Array.isArray(given) ? given : []
}

const listCorruptions: readonly Corruption[] = ['sent', 'actions'].flatMap((key) => [
  {
    kind: `${key}: one left out`,
    apply: changeOne((line, choose) => {
      const list = listOf(line, key)
      return list.length < (key === 'sent' ? 1 : 2)
        ? undefined
        : { ...line, [key]: list.toSpliced(choose(list.length), 1) }
    }),
  },
  {
    kind: `${key}: one repeated`,
    apply: changeOne((line, choose) => {
      const list = listOf(line, key)
      const at = choose(list.length)
      return list.length === 0 ? undefined : { ...line, [key]: list.toSpliced(at, 0, list[at]) }
    }),
  },
])

const lineCorruptions: readonly Corruption[] = [
  {
    kind: 'a line left out',
    apply: (lines, choose) =>
      lines.length < 2 ? undefined : lines.toSpliced(choose(lines.length), 1),
  },
  {
    kind: 'a line repeated',
    apply: (lines, choose) => {
      const at = choose(lines.length)
      return lines.toSpliced(at, 0, lines[at] ?? {})
    },
  },
  {
    kind: 'two lines exchanged',
    apply: (lines, choose) => {
      if (lines.length < 2) return undefined
      const at = choose(lines.length - 1)
      return lines.toSpliced(at, 2, lines[at + 1] ?? {}, lines[at] ?? {})
    },
  },
  {
    kind: 'server',
    apply: changeOne((line, choose) => ({ ...line, server: other(line['server'], choose) })),
  },
  {
    kind: 'action',
    apply: changeOne((line, choose) => {
      const { action } = line
      const names = ['Timeout', 'Restart', 'ClientRequest', 'BecomeLeader', 'ApplyEntry']
      return typeof action !== 'string'
        ? undefined
        : {
            ...line,
            action: pick(
              names.filter((name) => name !== action),
              choose,
            ),
          }
    }),
  },
]

const messageKeys = Object.keys(allMessageFields)

/**
 * All corruptions: one per field of a state, a received message, or a sent message, plus changes to
 * lists and to whole lines.
 */
export const corruptions: readonly Corruption[] = [
  ...stateFields.map((field) => inPart('state', field)),
  ...['term', 'source', ...messageKeys].map((field) => inPart('message', field)),
  ...['term', 'dest', ...messageKeys].map(inSent),
  ...listCorruptions,
  ...lineCorruptions,
]
