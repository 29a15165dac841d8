/** Removes random fields from a trace, to imitate an implementation that logs less. */
import { newRng } from '../../src/sim/Rng.ts'
import { TraceLine } from '../../src/trace/RaftTrace.ts'
import type { OracleTrace } from './TraceData.ts'

type Json = Readonly<Record<string, unknown>>

const chance = (seed: number): ((oneIn: number) => boolean) => {
  const rng = newRng(seed)
  return (oneIn) => rng.below(oneIn) === 0
}

const isJson = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/**
 * Returns the trace with a random selection of fields removed, determined by `seed`. Drops any line
 * that is no longer well formed.
 */
export const removeRandomFields = ({ header, lines }: OracleTrace, seed: number): OracleTrace => {
  const oneIn = chance(seed)
  const withoutSome = (given: unknown, keep: readonly string[], odds: number): unknown =>
    isJson(given)
      ? Object.fromEntries(
          Object.entries(given).filter(([key]) => keep.includes(key) || !oneIn(odds)),
        )
      : given
  const thinLine = (line: Json): Json => {
    // Conformance does not depend on `results` or `applied`, so they take no part in the random selection.
    const { message, state, sent, results: _results, applied: _applied, ...rest } = line
    const sends: readonly unknown[] = Array.isArray(sent) ? sent : []
    return {
      ...Object.fromEntries(Object.entries(rest).filter(([key]) => key === 'server' || !oneIn(6))),
      ...(isJson(message) && { message: withoutSome(message, ['type', 'source'], 8) }),
      ...(isJson(state) && !oneIn(8) && { state: withoutSome(state, [], 4) }),
      ...(Array.isArray(sent) && {
        sent: sends.map((sentMessage) => withoutSome(sentMessage, ['dest', 'type'], 8)),
      }),
    }
  }
  const decoded = lines.map((line) => TraceLine.decode(thinLine({ ...line })))
  return { header, lines: decoded.flatMap((each) => (each._tag === 'Right' ? [each.right] : [])) }
}
