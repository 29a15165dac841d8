/**
 * Simulates a crash between two of a host's effects. Record does not count as an effect of its own:
 * a step has happened, and appears in the trace, if any of its other effects was performed. Its
 * unsent messages then count as lost. Otherwise, the message that it was handling counts as lost.
 */
import type { HostEffect } from '../host/HostState.ts'

const isExternal = ({ _tag }: HostEffect<unknown>): boolean => _tag !== 'Record'

/** Returns the number of points at which a step can crash: before each effect, and after the last. */
export const crashPointsIn = (effects: readonly HostEffect<unknown>[]): number =>
  effects.filter(isExternal).length + 1

/** Returns the effects that are performed if the server crashes after `count` of them. */
export const effectsBeforeCrash = <Effect extends HostEffect<unknown>>(
  effects: readonly Effect[],
  count: number,
): readonly Effect[] => {
  const lost = effects.filter(isExternal).slice(count)
  return count === 0 ? [] : effects.filter((effect) => !lost.includes(effect))
}
