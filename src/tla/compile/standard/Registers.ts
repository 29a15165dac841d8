/** TLCGet and TLCSet: numbered registers, and what the search tells of itself. */
import { fromJson } from '../../values/Json.ts'
import type { JsonInput } from '../../values/Json.ts'
import { show } from '../../values/Show.ts'
import type { Value } from '../../values/Value.ts'
import type { At, Base } from '../Base.ts'
import type { State } from '../Machine.ts'

/** Kept up to date by whoever explores. */
export interface Registers {
  readonly numbered: Map<number, Value>
  named: () => Readonly<Record<string, JsonInput>>
  /** The state whose successors are being made, and its level; any other state is one deeper. */
  from: State | undefined
  level: number
}

export const createRegisterOperators = ({ registers, interner, fail, normal }: Base) => ({
  TLCGet: (key: Value, at: At, state: State): Value => {
    if (typeof key === 'number')
      return (
        registers.numbered.get(key) ??
        fail('argument', `TLCGet(${key}) comes before any TLCSet(${key}, ...)`, at)
      )
    const name = typeof key === 'object' && key.kind === 'String' ? key.text : ''
    if (name === 'level') return registers.level + (state === registers.from ? 0 : 1)
    const named = registers.named()
    if (Object.hasOwn(named, name)) return fromJson(named[name] as JsonInput, interner)
    const known = ['level', ...Object.keys(named)].join(', ')
    return fail('argument', `this engine has no TLCGet(${show(key)}); it has numbers, ${known}`, at)
  },
  TLCSet: (key: Value, value: Value, at: At): boolean => {
    if (typeof key !== 'number')
      return fail('argument', `this engine has no TLCSet(${show(key)}, ...); it has numbers`, at)
    registers.numbered.set(key, normal(value, at))
    return true
  },
})
