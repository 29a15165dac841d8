/**
 * Describes the first place where `got` differs from `expected`, or returns undefined if they
 * match. Skips the fields named in `ignored`, and allows extra fields in `got`.
 */
export const difference = (
  expected: unknown,
  got: unknown,
  ignored: readonly string[],
  path = '',
): string | undefined => {
  if (expected === got) return undefined
  const lengthOf = (value: unknown) => (Array.isArray(value) ? value.length : -1)
  if (
    !(expected instanceof Object && got instanceof Object) ||
    lengthOf(expected) !== lengthOf(got)
  )
    return `${path}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(got)}`
  for (const [key, part] of Object.entries(expected)) {
    if (ignored.includes(key)) continue
    const found = difference(part, (got as Record<string, unknown>)[key], ignored, `${path}/${key}`)
    if (found !== undefined) return found
  }
  return undefined
}

/**
 * Returns true if a step denies a vote without a change of term. If such a step reset the election
 * timer, a candidate that cannot win could keep the other servers from starting an election.
 */
export const deniesVoteInSameTerm = (
  action: string,
  before: { readonly currentTerm: number },
  after: { readonly currentTerm: number },
  sent: readonly object[],
): boolean =>
  action.endsWith('VoteRequest') &&
  before.currentTerm === after.currentTerm &&
  !sent.some((message) => 'voteGranted' in message && message.voteGranted === true)
