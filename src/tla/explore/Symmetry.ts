/**
 * SYMMETRY: a group of permutations of model values, and the smallest of the images of a state
 * under it. States with the same smallest image count as one.
 */
import { fail } from '../values/Failure.ts'
import { compareAny } from '../values/Compare.ts'
import type { Interner } from '../values/Interner.ts'
import { items } from '../values/Sequence.ts'
import type { Composite, FunctionValue, SequenceValue, Value } from '../values/Value.ts'
import type { ValueIds } from './ValueIds.ts'

/** Replaces the model values within a value. */
export type Permute = (value: Value) => Value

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

/** The permutations of the group that the given ones generate, without the identity. */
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
  group.delete(signature(new Map(), moved))
  return [...group.values()]
}

const permuteFunction = (interner: Interner, fn: FunctionValue, permute: Permute): Value => {
  const images = new Map(
    fn.domain.items.map((key, k) => [permute(key), permute(fn.values[k] as Value)]),
  )
  const domain = interner.set([...images.keys()])
  return interner.fn(
    domain,
    domain.items.map((key) => images.get(key) as Value),
  )
}

const permuteSequence = (
  interner: Interner,
  sequence: SequenceValue,
  permute: Permute,
): SequenceValue => interner.sequence(items(sequence).map(permute))

const permuteComposite = (
  interner: Interner,
  permutation: Permutation,
  value: Composite,
  permute: Permute,
): Value => {
  switch (value.kind) {
    case 'ModelValue':
      return permutation.get(value) ?? value
    case 'Set':
      return interner.set(value.items.map(permute))
    case 'Function':
      return permuteFunction(interner, value, permute)
    case 'Sequence':
      return permuteSequence(interner, value, permute)
    case 'String':
    case 'LazySet':
    case 'LazyFunction':
      return value
  }
}

const makePermute = (interner: Interner, permutation: Permutation): Permute => {
  const images = new Map<Composite, Value>()
  const permute: Permute = (value) => {
    if (typeof value !== 'object') return value
    const known = images.get(value)
    if (known !== undefined) return known
    const image = permuteComposite(interner, permutation, value, permute)
    images.set(value, image)
    return image
  }
  return permute
}

/** Every permutation but the identity of the group that the value of SYMMETRY generates. */
export const symmetryGroup = (interner: Interner, symmetry: Value): readonly Permute[] => {
  if (typeof symmetry !== 'object' || symmetry.kind !== 'Set') return refuse()
  return closure(symmetry.items.map(permutationOf)).map((permutation) =>
    makePermute(interner, permutation),
  )
}

/** The id of the image of a variable's value under the permutation with this index. */
const imagesOf = (group: readonly Permute[], { idOf, valueOf }: ValueIds) => {
  const known: (Int32Array | undefined)[] = []
  return (id: number, permutation: number): number => {
    while (known.length <= id) known.push(undefined)
    const images = (known[id] ??= new Int32Array(group.length).fill(-1))
    if (images[permutation] === -1)
      images[permutation] = idOf((group[permutation] as Permute)(valueOf(id)))
    return images[permutation] as number
  }
}

/**
 * A function that writes the first of a row's images, variable by variable; only the permutations
 * that are still tied go on to the next. Any total order gives all images of a state the same first
 * one, and that of ids is the cheapest. A VIEW sees which one it is, and needs TLC's order of values.
 */
export const createSmallestImage = (
  group: readonly Permute[],
  ids: readonly ValueIds[],
  order: 'ids' | 'values',
) => {
  const all = [(value: Value) => value, ...group]
  const variables = ids.map((of) => ({ imageOf: imagesOf(all, of), valueOf: of.valueOf }))
  const tied = new Int32Array(all.length)
  return (row: Int32Array, into: Int32Array): void => {
    let count = tied.length
    for (let k = 0; k < count; k++) tied[k] = k
    variables.forEach(({ imageOf, valueOf }, variable) => {
      const id = row[variable] as number
      let least = imageOf(id, tied[0] as number)
      let kept = 1
      for (let k = 1; k < count; k++) {
        const image = imageOf(id, tied[k] as number)
        const sign = order === 'ids' ? image - least : compareAny(valueOf(image), valueOf(least))
        if (sign > 0) continue
        if (sign < 0) kept = 0
        least = image
        tied[kept++] = tied[k] as number
      }
      count = kept
      into[variable] = least
    })
  }
}
