/** TLCGet and TLCSet, which give a specification numbered registers and search statistics. */
import type { Interner } from '../../values/Interner.ts'
import { show } from '../../values/Show.ts'
import type { Value } from '../../values/Value.ts'
import type { At, Base } from '../Base.ts'
import type { State } from '../CompiledSpec.ts'

/** A statistic or a setting of the search, or a record of them. */
type Statistic = number | boolean | string | { readonly [name: string]: Statistic }

const valueOf = (statistic: Statistic, interner: Interner): Value => {
  if (typeof statistic === 'string') return interner.string(statistic)
  if (typeof statistic !== 'object') return statistic
  return interner.record(
    Object.entries(statistic).map(([name, field]) => [name, valueOf(field, interner)]),
  )
}

/**
 * The data that TLCGet reads. The state space search keeps `named`, `from`, and `level` up to date.
 */
export interface Registers {
  readonly numbered: Map<number, Value>
  named: () => Readonly<Record<string, Statistic>>
  /**
   * The state whose successors are being generated. `TLCGet("level")` returns `level` in this state
   * and `level + 1` in any other.
   */
  from: State | undefined
  level: number
}

export const createRegisterOperators = ({ registers, interner, fail, normal }: Base) => ({
  TLCGet: (key: Value, at: At, state: State): Value => {
    if (typeof key === 'number')
      return (
        registers.numbered.get(key) ??
        fail('argument', `TLCGet(${key}) was evaluated before TLCSet(${key}, ...)`, at)
      )
    const name = typeof key === 'object' && key.kind === 'String' ? key.text : ''
    if (name === 'level') return registers.level + (state === registers.from ? 0 : 1)
    const named = registers.named()
    if (Object.hasOwn(named, name)) return valueOf(named[name] as Statistic, interner)
    const known = ['level', ...Object.keys(named)].join(', ')
    return fail(
      'argument',
      `TLCGet(${show(key)}) is not supported; use a number or one of: ${known}`,
      at,
    )
  },
  TLCSet: (key: Value, value: Value, at: At): boolean => {
    if (typeof key !== 'number')
      return fail(
        'argument',
        `TLCSet(${show(key)}, ...) is not supported; use a numbered register`,
        at,
      )
    registers.numbered.set(key, normal(value, at))
    return true
  },
})
