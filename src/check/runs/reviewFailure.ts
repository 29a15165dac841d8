/** Decides whether the first failure of a search may be due to the trace rather than to its servers. */
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { type Obstacle, stopAtObstacle } from './Obstacles.ts'
import { omissionAt } from './Omissions.ts'
import type { RunFiles } from './PerServerRun.ts'
import type { RunSearch } from './SearchRun.ts'
import { findUndeclaredOption } from './UndeclaredOption.ts'

interface Review {
  /** The obstacle that the header or the lines show, whether or not the search fails. */
  readonly obstacle: Obstacle | undefined
  readonly strict: boolean
  /** True if the header lists no options. */
  readonly isInferred: boolean
  /** See `findUndeclaredOption`. */
  readonly mayPass: ((header: TraceHeader) => Promise<boolean>) | undefined
}

/** Makes a search inconclusive if an obstacle, an omitted field or an omitted option may have caused its first failure. */
export const reviewFailure = async (
  run: RunFiles,
  {
    failing,
    claimsPossibleCommits,
    keepsAcknowledged,
    conformance: found,
    ...details
  }: ReturnType<RunSearch['result']>,
  { obstacle, strict, isInferred, mayPass }: Review,
) => {
  const [first] = failing
  if (first === undefined) return { ...details, conformance: found }
  const facts = { isInferred, claimsPossibleCommits, keepsAcknowledged }
  const omission = omissionAt(failing, found, run, facts)
  const undeclared = await findUndeclaredOption(run.header, first, omission ? undefined : mayPass)
  const conformance = [obstacle, omission, undeclared?.obstacle].reduce(
    (result, each) => stopAtObstacle(result, run, each, strict),
    found,
  )
  const differing = (first.checked.divergence?.reasons ?? []).flatMap((reason) =>
    reason._tag === 'OtherState' ? reason.differences.map(({ field }) => field) : [],
  )
  return {
    ...details,
    conformance,
    // The stop already names the option.
    undeclaredOption: undeclared?.obstacle ? undefined : undeclared?.option,
    assumedUnchanged: first.omitted.filter((field) => differing.includes(field)),
  }
}
