import { fc } from '@fast-check/ava'
import type { ClosedForm, Form } from '../../src/trace/Codec.ts'

const IDS = ['s1', 's2', 's3'] as const

const closedValue = (form: ClosedForm): fc.Arbitrary<unknown> =>
  fc
    .record(Object.fromEntries(form.fields.map(([key, field]) => [key, accepted(field.form)])), {
      requiredKeys: form.fields.filter(([, field]) => !field.optional).map(([key]) => key),
    })
    .map((value) => {
      const [, ...others] = form.atMostOne.filter((key) => Object.hasOwn(value, key))
      return Object.fromEntries(Object.entries(value).filter(([key]) => !others.includes(key)))
    })

/** Generates values that are accepted by the codec that `form` describes. */
export const accepted = (form: Form): fc.Arbitrary<unknown> => {
  switch (form._tag) {
    case 'Integer':
      if (form.max === Infinity) return fc.bigInt().map(Number)
      return fc.oneof(
        fc.integer({ min: form.min, max: 9 }),
        fc.integer({ min: form.min, max: form.max }),
        fc.constant(form.max),
      )
    case 'String':
      return fc.oneof(fc.constantFrom(...IDS), fc.string({ minLength: form.min, unit: 'binary' }))
    case 'ClientId':
      return fc.oneof(fc.nat(9), fc.nat(form.maxIndex), fc.uuid())
    case 'Boolean':
      return fc.boolean()
    case 'Constant':
      return fc.constant(form.value)
    case 'Name':
      return fc.constantFrom(...form.names)
    case 'Nullable':
      return fc.option(accepted(form.of))
    case 'OrObject':
      return fc.oneof(accepted(form.of), accepted(form.object))
    case 'List': {
      // If no names are allowed, the only valid list is the empty one.
      const bounds = { minLength: form.min, maxLength: 3 }
      if (form.of._tag === 'Name' && form.of.names.length === 0) return fc.constant([])
      return form.unique
        ? fc.uniqueArray(accepted(form.of), bounds)
        : fc.array(accepted(form.of), bounds)
    }
    case 'Dictionary':
      return fc.dictionary(fc.oneof(fc.constantFrom(...IDS), fc.string()), accepted(form.of), {
        maxKeys: 3,
      })
    case 'Closed':
      return closedValue(form)
    case 'Cases':
      return fc.oneof(...form.cases.map(([, of]) => accepted(of)), accepted(form.otherwise))
    case 'Anything':
      return fc.jsonValue()
  }
}

/** Generates the values that an edit inserts. */
const replacement = fc.oneof(
  fc.constantFrom<unknown>(null, -1, 0, 1, 1.5, 2 ** 53, '', 's1', 'Leader', true, [], {}, [1]),
  fc.constantFrom<unknown>({ source: 's1' }, { term: 1 }, ['s1', 's1'], { entries: [{}] }),
  fc.jsonValue(),
)

/** An edit that replaces, removes, renames, or adds one element somewhere in a JSON value. */
export interface JsonEdit {
  /** The index of the child to descend into at each level, modulo the number of children. */
  readonly path: readonly number[]
  readonly kind: 'replace' | 'remove' | 'rename' | 'add'
  readonly value: unknown
  readonly key: string
}

export const edit: fc.Arbitrary<JsonEdit> = fc.record({
  path: fc.array(fc.nat(12), { maxLength: 4 }),
  kind: fc.constantFrom('replace', 'remove', 'rename', 'add'),
  value: replacement,
  key: fc.constantFrom('term', 'type', 'note', 'actions', 'action', 'success', '__proto__', 'x'),
})

const editedHere = (value: unknown, { kind, key, value: by }: JsonEdit, at: number): unknown => {
  if (kind === 'replace' || typeof value !== 'object' || value === null) return by
  if (Array.isArray(value)) {
    const items: readonly unknown[] = value
    return kind === 'remove' ? items.toSpliced(at, 1) : [...items, by]
  }
  const entries: (readonly [string, unknown])[] = Object.entries(value)
  if (kind === 'add') return Object.fromEntries([...entries, [key, by]])
  const position = entries.length === 0 ? 0 : at % entries.length
  return Object.fromEntries(
    entries.flatMap(([name, part], k) => {
      if (k !== position) return [[name, part] as const]
      return kind === 'remove' ? [] : [[key, part] as const]
    }),
  )
}

/**
 * Returns a copy of the value with the edit applied. If the path reaches a leaf early, edits the
 * leaf.
 */
export const edited = (value: unknown, given: JsonEdit): unknown => {
  const [step, ...path] = given.path
  if (step === undefined) return editedHere(value, given, given.key.length)
  if (typeof value !== 'object' || value === null) return editedHere(value, given, step)
  const parts: (readonly [string, unknown])[] = Object.entries(value)
  const chosen = parts.length === 0 ? undefined : parts[step % parts.length]
  if (chosen === undefined) return editedHere(value, given, step)
  const inner = edited(chosen[1], { ...given, path })
  if (Array.isArray(value)) return value.with(Number(chosen[0]), inner)
  return Object.fromEntries(
    parts.map(([key, part]) => [key, key === chosen[0] ? inner : part] as const),
  )
}
