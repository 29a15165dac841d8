/**
 * Hash consing of TLA+ values. An interner creates each distinct composite value only once.
 * Equality is then a pointer comparison, states share their structure, and each hash is computed
 * once.
 */
import { compare } from './Compare.ts'
import { hashOf, ofElement, ofPair, ofText, seeds } from './Hash.ts'
import { reachableFrom } from './Reachable.ts'
import { insert, retain, createTable } from './Table.ts'
import type { Table } from './Table.ts'
import type {
  Composite,
  FunctionValue,
  ModelValue,
  SequenceValue,
  SetValue,
  StringValue,
  Value,
} from './Value.ts'

/** A hook for interrupting a long evaluation, for example when a time limit is reached. */
export interface Guard {
  /** Called periodically while values are being created. It throws to abort the evaluation. */
  check: () => void
}

/** The number of new values and their elements between calls to the guard. */
export const STRIDE = 1 << 16

/**
 * Creates values such that equal values are the same object. Values from different interners must
 * not be mixed, and the elements of a composite value must not be lazy.
 */
export interface Interner {
  readonly empty: SequenceValue
  readonly emptySet: SetValue
  string: (text: string) => StringValue
  modelValue: (name: string) => ModelValue
  /** Returns the set of `items`, which may be unsorted and contain duplicates. */
  set: (items: readonly Value[]) => SetValue
  /**
   * Returns the set of `items`, which must be sorted and distinct. Takes ownership of the array.
   */
  sortedSet: (items: readonly Value[]) => SetValue
  /** Returns the function from `domain.items[k]` to `values[k]`. Domain 1..n yields a sequence. */
  fn: (domain: SetValue, values: readonly Value[]) => FunctionValue | SequenceValue
  /**
   * Returns the function that equals `of`, except that it maps `domain.items[place]` to `image`.
   */
  replace: (of: FunctionValue, place: number, image: Value) => FunctionValue
  /** Returns a record. The field names must be distinct but may be in any order. */
  record: (fields: readonly (readonly [string, Value])[]) => FunctionValue | SequenceValue
  sequence: (items: readonly Value[]) => SequenceValue
  append: (sequence: SequenceValue, item: Value) => SequenceValue
  /** Returns the number of interned sets, functions, and sequences. */
  size: () => number
  readonly guard: Guard
  /** Protects a value, such as a constant, from all future sweeps. */
  pin: (value: Value) => void
  /**
   * Frees the sets, functions, and sequences that are unreachable from `roots` and pinned values.
   * The caller must also drop any cache that holds freed values, because a freed value is not
   * identical to an equal value created later.
   */
  sweep: (roots: Iterable<Value>) => void
}

interface Tables {
  nextId: number
  /** The number of values and elements created since the last call to the guard. */
  created: number
  readonly guard: Guard
  readonly strings: Map<string, StringValue>
  readonly models: Map<string, ModelValue>
  readonly sets: Table<SetValue>
  readonly functions: Table<FunctionValue>
  readonly sequences: Table<SequenceValue>
}

/** Returns the ID for a new value. The larger the values, the more often it calls the guard. */
const newId = (tables: Tables, elements: number): number => {
  tables.created += 1 + elements
  if (tables.created >= STRIDE) {
    tables.created = 0
    tables.guard.check()
  }
  return tables.nextId++
}

const sameItems = (a: readonly Value[], b: readonly Value[]): boolean => {
  if (a.length !== b.length) return false
  for (let k = 0; k < a.length; k++) if (a[k] !== b[k]) return false
  return true
}

const internSet = (tables: Tables, items: readonly Value[]): SetValue => {
  let hash: number = seeds.set
  for (const item of items) hash = (hash + ofElement(hashOf(item))) | 0
  const { slots, mask } = tables.sets
  for (let k = hash & mask; ; k = (k + 1) & mask) {
    const found = slots[k]
    if (found === undefined) break
    if (found.hash === hash && sameItems(found.items, items)) return found
  }
  return insert(tables.sets, { kind: 'Set', id: newId(tables, items.length), hash, items })
}

const findFunction = (
  { functions: { slots, mask } }: Tables,
  domain: SetValue,
  values: readonly Value[],
  hash: number,
): FunctionValue | undefined => {
  for (let k = hash & mask; ; k = (k + 1) & mask) {
    const found = slots[k]
    if (found === undefined) return undefined
    if (found.hash === hash && found.domain === domain && sameItems(found.values, values))
      return found
  }
}

const internFunction = (
  tables: Tables,
  domain: SetValue,
  values: readonly Value[],
): FunctionValue => {
  const keys = domain.items
  let hash: number = seeds.function
  for (let k = 0; k < values.length; k++)
    hash = (hash + ofPair(hashOf(keys[k] as Value), hashOf(values[k] as Value))) | 0
  const found = findFunction(tables, domain, values, hash)
  if (found !== undefined) return found
  const id = newId(tables, values.length)
  return insert(tables.functions, { kind: 'Function', id, hash, domain, values })
}

const internReplaced = (
  tables: Tables,
  of: FunctionValue,
  place: number,
  image: Value,
): FunctionValue => {
  const { domain } = of
  const key = domain.items[place] as Value
  const old = of.values[place] as Value
  const values = of.values.slice()
  values[place] = image
  const ofKey = hashOf(key)
  const hash = (of.hash - ofPair(ofKey, hashOf(old)) + ofPair(ofKey, hashOf(image))) | 0
  const found = findFunction(tables, domain, values, hash)
  if (found !== undefined) return found
  const id = newId(tables, values.length)
  return insert(tables.functions, { kind: 'Function', id, hash, domain, values })
}

const internAppend = (tables: Tables, parent: SequenceValue, last: Value): SequenceValue => {
  const length = parent.length + 1
  const hash = (parent.hash + ofPair(hashOf(length), hashOf(last))) | 0
  const { slots, mask } = tables.sequences
  for (let k = hash & mask; ; k = (k + 1) & mask) {
    const found = slots[k]
    if (found === undefined) break
    if (found.hash === hash && found.parent === parent && found.last === last) return found
  }
  // Myers's skew-binary rule: merge two jumps of equal length, or else jump to the parent.
  const { jump } = parent
  const merges = parent.length - jump.length === jump.length - jump.jump.length
  return insert(tables.sequences, {
    kind: 'Sequence',
    id: newId(tables, 1),
    hash,
    length,
    parent,
    last,
    jump: merges ? jump.jump : parent,
    flat: undefined,
  })
}

/**
 * Creates the empty sequence with the same field layout as the others, to keep access monomorphic.
 */
const createEmpty = (id: number): SequenceValue => {
  const empty: Record<keyof SequenceValue, unknown> = {
    kind: 'Sequence',
    id,
    hash: seeds.sequence,
    length: 0,
    parent: undefined,
    last: false,
    jump: undefined,
    flat: [],
  }
  empty.parent = empty
  empty.jump = empty
  return empty as SequenceValue
}

const isOneToN = (domain: SetValue): boolean =>
  domain.items[0] === 1 && domain.items[domain.items.length - 1] === domain.items.length

/**
 * The maximum array length for insertion sort, which is faster than `Array.prototype.sort` on short
 * or nearly sorted input.
 */
const MAX_INSERTION_SORT = 48

const ascending = (items: readonly Value[]): Value[] => {
  const sorted = items.slice()
  if (sorted.length > MAX_INSERTION_SORT) return sorted.sort(compare)
  for (let k = 1; k < sorted.length; k++) {
    const item = sorted[k] as Value
    let at = k
    for (; at > 0 && compare(item, sorted[at - 1] as Value) < 0; at--)
      sorted[at] = sorted[at - 1] as Value
    sorted[at] = item
  }
  return sorted
}

const sortedDistinct = (items: readonly Value[]): Value[] => {
  const sorted = ascending(items)
  let kept = 1
  for (let k = 1; k < sorted.length; k++) {
    if (sorted[k] !== sorted[k - 1]) sorted[kept++] = sorted[k] as Value
  }
  if (kept < sorted.length) sorted.length = kept
  return sorted
}

const createTables = (): Tables => ({
  nextId: 1,
  created: 0,
  guard: { check: () => undefined },
  strings: new Map(),
  models: new Map(),
  sets: createTable(),
  functions: createTable(),
  sequences: createTable(),
})

const internString = (tables: Tables, text: string): StringValue => {
  const found = tables.strings.get(text)
  if (found !== undefined) return found
  const value: StringValue = {
    kind: 'String',
    id: tables.nextId++,
    hash: ofText(seeds.string, text),
    text,
  }
  tables.strings.set(text, value)
  return value
}

const internModelValue = (tables: Tables, name: string): ModelValue => {
  const found = tables.models.get(name)
  if (found !== undefined) return found
  const value: ModelValue = {
    kind: 'ModelValue',
    id: tables.nextId++,
    hash: ofText(seeds.model, name),
    name,
    type: /^[A-Za-z]_/.test(name) ? name.charAt(0) : '',
  }
  tables.models.set(name, value)
  return value
}

const sweepTables = (tables: Tables, roots: Iterable<Value>, pinned: Iterable<Value>): void => {
  const reachable = reachableFrom([...pinned, ...roots])
  const keep = (value: Composite): boolean => reachable.has(value)
  retain(tables.sets, keep)
  retain(tables.functions, keep)
  retain(tables.sequences, keep)
}

export const createInterner = (): Interner => {
  const tables = createTables()
  const empty = createEmpty(tables.nextId++)
  const emptySet = internSet(tables, [])
  const pinned = new Set<Value>([emptySet])
  const sortedSet = (items: readonly Value[]): SetValue => internSet(tables, items)
  const append = (sequence: SequenceValue, item: Value): SequenceValue =>
    internAppend(tables, sequence, item)
  const sequence = (items: readonly Value[]): SequenceValue => {
    let result = empty
    for (const item of items) result = append(result, item)
    if (result.flat === undefined) result.flat = items
    return result
  }
  const fn = (domain: SetValue, values: readonly Value[]): FunctionValue | SequenceValue => {
    if (values.length === 0) return empty
    return isOneToN(domain) ? sequence(values) : internFunction(tables, domain, values)
  }
  const set = (items: readonly Value[]): SetValue =>
    items.length < 2 ? sortedSet(items) : sortedSet(sortedDistinct(items))
  const record = (fields: readonly (readonly [string, Value])[]): FunctionValue | SequenceValue => {
    const keyed = fields.map(([name, value]) => [internString(tables, name), value] as const)
    keyed.sort(([a], [b]) => a.id - b.id)
    return fn(
      sortedSet(keyed.map(([key]) => key)),
      keyed.map(([, value]) => value),
    )
  }
  return {
    guard: tables.guard,
    empty,
    emptySet,
    string: (text) => internString(tables, text),
    modelValue: (name) => internModelValue(tables, name),
    set,
    sortedSet,
    fn,
    replace: (of, place, image) => internReplaced(tables, of, place, image),
    record,
    sequence,
    append,
    size: () => tables.sets.count + tables.functions.count + tables.sequences.count,
    pin: (value) => void pinned.add(value),
    sweep: (roots) => {
      sweepTables(tables, roots, pinned)
    },
  }
}
