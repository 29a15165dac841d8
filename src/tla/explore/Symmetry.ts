/**
 * SYMMETRY: a group of permutations of model values, and the smallest of the images of a state
 * under it. States with the same smallest image count as one.
 */
import { fail } from '../values/Failure.ts'
import { compareAny } from '../values/Compare.ts'
import { hashOf, ofPair } from '../values/Hash.ts'
import type { Interner } from '../values/Interner.ts'
import { items } from '../values/Sequence.ts'
import type { FunctionValue, ModelValue, SequenceValue, SetValue, Value } from '../values/Value.ts'
import type { ValueIds } from './ValueIds.ts'

/** Permutations of model values, numbered; 0 is the identity. */
export interface Group {
  readonly size: number
  /** Replaces the model values within a value. */
  readonly image: (value: Value, permutation: number) => Value
  /** A hash of each image, for which none of them has to be made. */
  readonly hashes: (value: Value) => readonly number[]
}

type Permutation = ReadonlyMap<Value, Value>

const refuse = (): never =>
  fail('type', 'SYMMETRY must be a set of permutations of model values, as Permutations(S) gives')

const isModelValue = (value: Value | undefined): value is Value =>
  typeof value === 'object' && value.kind === 'ModelValue'

const permutationOf = (value: Value): Permutation => {
  // The permutation of the empty set is the empty function, which is the empty sequence.
  if (typeof value === 'object' && value.kind === 'Sequence' && value.length === 0) return new Map()
  if (typeof value !== 'object' || value.kind !== 'Function') return refuse()
  const pairs = value.domain.items.map((from, k) => {
    const to = value.values[k]
    return isModelValue(from) && isModelValue(to) ? ([from, to] as const) : refuse()
  })
  const permutation = new Map(pairs)
  const images = new Set(permutation.values())
  return images.size === pairs.length && pairs.every(([, to]) => permutation.has(to))
    ? permutation
    : refuse()
}

/** `b` after `a`. */
const compose = (a: Permutation, b: Permutation, moved: readonly Value[]): Permutation =>
  new Map(
    moved.map((value) => {
      const between = a.get(value) ?? value
      return [value, b.get(between) ?? between]
    }),
  )

/** A text that equal permutations share. */
const signature = (permutation: Permutation, moved: readonly Value[]): string =>
  moved.map((value) => moved.indexOf(permutation.get(value) ?? value)).join()

/** The permutations of the group that the given ones generate, the identity first. */
const closure = (generators: readonly Permutation[]): readonly Permutation[] => {
  const moved = [...new Set(generators.flatMap((permutation) => [...permutation.keys()]))]
  const group = new Map<string, Permutation>([[signature(new Map(), moved), new Map()]])
  for (const known of group.values()) {
    for (const generator of generators) {
      const product = compose(known, generator, moved)
      const name = signature(product, moved)
      if (!group.has(name)) group.set(name, product)
    }
  }
  return [...group.values()]
}

type Movable = ModelValue | SetValue | FunctionValue | SequenceValue

/** States hold nothing lazy. */
const isMovable = (value: Value): value is Movable =>
  typeof value === 'object' && value.kind !== 'String'

/** Makes room for an id: an array with long gaps becomes a slow one. */
const upTo = <A>(known: (A | undefined)[], id: number): (A | undefined)[] => {
  while (known.length <= id) known.push(undefined)
  return known
}

const createImage = (interner: Interner, group: readonly Permutation[]): Group['image'] => {
  const known: (Value | undefined)[][] = []
  const ofFunction = ({ domain, values }: FunctionValue, p: number): Value => {
    const keys = image(domain, p) as SetValue
    const images = values.slice()
    domain.items.forEach((key, k) => {
      images[keys.items.indexOf(image(key, p))] = image(values[k] as Value, p)
    })
    return interner.fn(keys, images)
  }
  const made = (value: Movable, p: number): Value => {
    switch (value.kind) {
      case 'ModelValue':
        return group[p]?.get(value) ?? value
      case 'Set':
        return interner.set(value.items.map((item) => image(item, p)))
      case 'Sequence':
        return interner.sequence(items(value).map((item) => image(item, p)))
      case 'Function':
        return ofFunction(value, p)
    }
  }
  const image: Group['image'] = (value, p) => {
    if (p === 0 || !isMovable(value)) return value
    const images = (upTo(known, value.id)[value.id] ??= new Array<undefined>(group.length))
    return (images[p] ??= made(value, p))
  }
  return image
}

const createHashes = (group: readonly Permutation[]): Group['hashes'] => {
  const known: (readonly number[])[] = []
  const made = (value: Movable): readonly number[] => {
    if (value.kind === 'ModelValue') return group.map((one) => hashOf(one.get(value) ?? value))
    const sums = group.map(() => 0)
    const add = (key: Value, image: Value): void => {
      const [keys, images] = [hashes(key), hashes(image)]
      for (let p = 0; p < sums.length; p++)
        sums[p] = ((sums[p] as number) + ofPair(keys[p] as number, images[p] as number)) | 0
    }
    if (value.kind === 'Set') for (const item of value.items) add(item, item)
    else if (value.kind === 'Sequence') for (const [k, item] of items(value).entries()) add(k, item)
    else for (const [k, key] of value.domain.items.entries()) add(key, value.values[k] as Value)
    return sums
  }
  const hashes: Group['hashes'] = (value) =>
    isMovable(value)
      ? (upTo(known, value.id)[value.id] ??= made(value))
      : group.map(() => hashOf(value))
  return hashes
}

/** The group that the value of SYMMETRY generates. */
export const symmetryGroup = (interner: Interner, symmetry: Value): Group => {
  if (typeof symmetry !== 'object' || symmetry.kind !== 'Set') return refuse()
  const group = closure(symmetry.items.map(permutationOf))
  return { size: group.length, image: createImage(interner, group), hashes: createHashes(group) }
}

/** The permutations that give a state its smallest image, as far as it has been looked at. */
interface Tied {
  readonly permutations: Int32Array
  count: number
}

const keepLeastHashes = (tied: Tied, hashes: readonly number[]): void => {
  const { permutations, count } = tied
  let least = hashes[permutations[0] as number] as number
  tied.count = 1
  for (let k = 1; k < count; k++) {
    const hash = hashes[permutations[k] as number] as number
    if (hash > least) continue
    if (hash < least) tied.count = 0
    least = hash
    permutations[tied.count++] = permutations[k] as number
  }
}

const keepLeastImages = (tied: Tied, { image }: Group, value: Value): Value => {
  const { permutations, count } = tied
  let least = image(value, permutations[0] as number)
  tied.count = 1
  for (let k = 1; k < count; k++) {
    const other = image(value, permutations[k] as number)
    const sign = compareAny(other, least)
    if (sign > 0) continue
    if (sign < 0) tied.count = 0
    least = other
    permutations[tied.count++] = permutations[k] as number
  }
  return least
}

/**
 * A function that writes the first of a row's images, variable by variable. Any total order gives all
 * images of a state the same first one. The cheapest goes by hashes, and by values only where these are
 * equal. A VIEW sees which image it is, and needs TLC's order, that of the values alone.
 */
export const createSmallestImage = (
  group: Group,
  ids: readonly ValueIds[],
  order: 'hashes' | 'values',
) => {
  const tied: Tied = { permutations: new Int32Array(group.size), count: 0 }
  return (row: Int32Array, into: Int32Array): void => {
    for (let p = 0; p < group.size; p++) tied.permutations[p] = p
    tied.count = group.size
    if (order === 'hashes')
      ids.forEach(({ valueOf }, k) => {
        if (tied.count > 1) keepLeastHashes(tied, group.hashes(valueOf(row[k] as number)))
      })
    ids.forEach(({ valueOf, idOf }, k) => {
      const id = row[k] as number
      const value = valueOf(id)
      const least = keepLeastImages(tied, group, value)
      into[k] = least === value ? id : idOf(least)
    })
  }
}
