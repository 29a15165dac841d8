/**
 * Finds the deviations that may be only consequences of an earlier one. After an unexplained line, the checker
 * continues from a state that is partly guessed. A wrong guess can make the server's later lines deviate, and
 * the lines of the servers that receive its messages. A safe deviation involves no such guess.
 */
import type { CheckedLine } from '../Checker.ts'

/**
 * Returns a function that takes each line in the order of checking, and returns the name of an earlier
 * deviation that may have caused the line's own. An accepted deviation counts only until its server's next
 * matching line, because a report could otherwise never offer to accept a second, unrelated one.
 */
export const createCauseTracker = (accept: ReadonlySet<string>) => {
  const causes = new Map<string, string>()
  return ({ line: { server, message }, divergence }: CheckedLine): string | undefined => {
    if (causes.size === 0 && divergence === undefined) return undefined
    const isFailing = (name: string): boolean => !accept.has(name)
    const earlier = [server, message?.source ?? server].flatMap((id) => causes.get(id) ?? [])
    const own = (divergence?.unexplained ?? []).map(({ name }) => name)
    const next = [...earlier, ...own].find(isFailing) ?? own[0]
    if (next === undefined) causes.delete(server)
    else causes.set(server, next)
    return earlier.find(isFailing) ?? earlier[0]
  }
}
