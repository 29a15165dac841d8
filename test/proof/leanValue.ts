/** Writes the model checker's values in the forms that `spec/proof/Witness` can evaluate. */
import { RECORDS } from '../../scripts/proof/Signatures.ts'
import { items } from '../../src/tla/Embedding.ts'
import { show, type Value } from '../../src/tla/Tla.ts'

/** Returns the keys and values of a function, a record or a sequence. */
const pairsOf = (value: Value): readonly (readonly [Value, Value])[] => {
  if (typeof value !== 'object') return []
  if (value.kind === 'Sequence') return items(value).map((item, k) => [k + 1, item])
  if (value.kind !== 'Function') return []
  return value.domain.items.map((key, k) => [key, value.values[k] as Value])
}

/** Returns a field of a record, or the value of a function for a server. */
export const fieldOf = (value: Value, name: string): Value | undefined =>
  pairsOf(value).find(([key]) => show(key) === `"${name}"`)?.[1]

const listOf = (values: readonly Value[], type: string): string =>
  `[${values.map((item) => leanValue(item, type)).join(', ')}]`

const recordOf = (value: Value, type: string): string => {
  const fields = RECORDS[type]
  if (fields === undefined) throw new Error(`${show(value)} cannot be written as a ${type}`)
  const terms = Object.entries(fields).map(([key, fieldType]) => {
    const field = fieldOf(value, key.replace('?', ''))
    if (field === undefined) return 'none'
    return key.endsWith('?') ? `(some ${leanValue(field, fieldType)})` : leanValue(field, fieldType)
  })
  return `(${type}.mk ${terms.join(' ')})`
}

/**
 * Returns a Lean term of the given type. A function of terms is total in Lean, so it keeps its
 * `initial` value for all terms but the first.
 */
export const leanValue = (value: Value, type: string, initial = value): string => {
  const [, head = type, rest = ''] = /^(\w+ [→×]|Map \w+|\w+) (.*)/.exec(type) ?? []
  const inner = rest.replace(/^\((.*)\)$/, '$1')
  const of = (part: Value | undefined): string => leanValue(part as Value, inner)
  if (head === 'Nat' || head === 'String') return show(value)
  if (head === 'Node' || head === 'Command') return show(value).replaceAll('"', '')
  if (head === 'Prop') return value === true ? 'True' : 'False'
  if (head === 'Option') return show(value) === 'Nil' ? 'none' : `(some ${of(value)})`
  if (typeof value === 'object' && value.kind === 'Set')
    return `(listed ${listOf(value.items, inner)})`
  const parts = pairsOf(value).map(([, part]) => part)
  if (head === 'List') return listOf(parts, inner)
  if (head === 'Nat ×') return `(${show(parts[0] as Value)}, ${of(parts[1])})`
  if (head === 'Nat →') return `(perTerm ${of(parts[0])} ${of(pairsOf(initial)[0]?.[1])})`
  if (head === 'Node →')
    return `(perServer ${['s1', 's2', 's3'].map((id) => of(fieldOf(value, id))).join(' ')})`
  if (!head.startsWith('Map ')) return recordOf(value, type)
  const keyType = head.replace('Map ', '')
  const pairs = pairsOf(value).map(([key, part]) => `(${leanValue(key, keyType)}, ${of(part)})`)
  return `(table [${pairs.join(', ')}])`
}
