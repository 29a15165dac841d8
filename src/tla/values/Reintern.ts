import type { Interner } from './Interner.ts'
import { items } from './Sequence.ts'
import type { SetValue, Value } from './Value.ts'

/**
 * Returns a function that interns a value again after a sweep may have freed it. The result is
 * identical to any equal value that the interner currently holds.
 */
export const createReinterner = ({ set, fn, sequence }: Interner): ((value: Value) => Value) => {
  const known = new Map<Value, Value>()
  const rebuild = (value: Value): Value => {
    if (typeof value !== 'object') return value
    if (value.kind === 'Set') return set(value.items.map(reintern))
    if (value.kind === 'Sequence') return sequence(items(value).map(reintern))
    if (value.kind !== 'Function') return value
    return fn(reintern(value.domain) as SetValue, value.values.map(reintern))
  }
  const reintern = (value: Value): Value => {
    const interned = known.get(value) ?? rebuild(value)
    known.set(value, interned)
    return interned
  }
  return reintern
}
