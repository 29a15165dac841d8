/**
 * Validates a trace line's arguments against its actions. An argument that belongs to none of the
 * actions would otherwise go unchecked.
 */
import { type ActionName, actions } from '../raft/Actions.ts'
import { ACTIONS, namesOf, type ObservedArguments, type TraceLine } from './RaftTrace.ts'

/**
 * Returns an error message if the line has an argument that none of its actions takes, an argument
 * `N` that several of them take, or a `digest` or `executed` without its index. Returns null
 * otherwise.
 */
export const checkArguments = (line: TraceLine): string | null => {
  if (line.digest !== undefined && line.state?.lastApplied === undefined)
    return 'the line has a digest but no state.lastApplied; add lastApplied to show which entries the digest covers'
  if (line.executed !== undefined && line.state?.lastApplied === undefined)
    return 'the line has "executed" but no state.lastApplied; add lastApplied to show which entries have been applied'
  const { earlierDigests } = line
  const applied = line.state?.lastApplied ?? 0
  // A negative lastApplied is a deviation, and says nothing about the digests.
  if (
    earlierDigests &&
    (line.digest === undefined || (applied >= 0 && earlierDigests.length > applied))
  )
    return 'earlierDigests does not fit the line, expected at most one digest for each index before state.lastApplied, together with digest; correct or omit it'
  if (line.args === undefined) return null
  const names = namesOf(line)
  for (const argument in line.args) {
    const has = (name: ActionName): boolean =>
      actions[name].parameters.includes(argument as keyof ObservedArguments)
    const given = names.filter(has)
    if (given.length === 0) {
      const expected = `args.${argument} is allowed only with ${ACTIONS.filter(has).join(' or ')}`
      return names.length === 0
        ? `${expected}, but the line has no action; add the action or remove the argument`
        : `${expected}, but the line has ${names.join(', ')}; correct the action or remove the argument`
    }
    if (argument === 'N' && given.length > 1)
      return `args.N is ambiguous because the line has ${given.join(' and ')}, expected only one action that takes N; log state.commitIndex instead`
  }
  return null
}
