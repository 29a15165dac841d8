/**
 * Chooses the name under which a search counts a failed run. The name is that of the failure, unless
 * the run misses the condition of every bug that the name suggests, or meets one that makes it harmless.
 */
import { createChecker } from '../../../src/check/Checker.ts'
import { isSafeDeviation } from '../../../src/check/principles/Deviations.ts'
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import { failureName } from '../../../src/fuzz/Failure.ts'
import type { CompiledSpec } from '../../../src/tla/Tla.ts'
import {
  type CheckFailures,
  failuresOf,
} from '../../../test/integrations/recorders/suites/CheckOutput.ts'
import type { KnownFailure, Library } from './Library.ts'
import { linesThrough } from './linesThrough.ts'
import { stepsOf } from './RunSteps.ts'

const HARMLESS = 'harmless-'
const OTHER_CAUSE = 'other-cause-of-'

const bugsMatching = (
  { bugs, uncountedFindings = [] }: Library,
  name: string,
): readonly KnownFailure[] =>
  [...bugs, ...uncountedFindings].filter(({ pattern }) => pattern?.test(name))

/** Returns true if a counted name stands for a known bug or a harmless failure. */
export const isExplained = (library: Library, name: string): boolean =>
  name.startsWith(HARMLESS) ||
  (!name.startsWith(OTHER_CAUSE) && bugsMatching(library, name).length > 0)

/** Returns a run through the first line on which a deviation misses its condition in `acceptedIf`. */
const firstUnaccepted = ({ acceptedIf = {} }: Library, run: RunResult, spec: CompiledSpec) => {
  if (!run.results?.conformance?.deviations.some(({ name }) => name in acceptedIf)) return undefined
  // The results of a run locate only the first line of each deviation.
  const checker = createChecker(spec, run.header)
  for (const [k, line] of run.lines.entries()) {
    const { suspicious, divergence, stop } = checker.advance({ line, number: k + 2 })
    if (stop !== undefined) break
    const lines = run.lines.slice(0, k + 1)
    const names = [...suspicious, ...(divergence?.unexplained ?? []).map(({ name }) => name)]
    const name = names.find((each) => acceptedIf[each]?.(lines) === false)
    if (name !== undefined) return { name, run: { ...run, lines } }
  }
  return undefined
}

/** Names a failure after the interrupted step, whose wrong write shows only in the Restart that follows. */
const nameWithoutCrash = (name: string, run: RunResult): string => {
  const { action = 'Restart', hasCrashed = false } = stepsOf(run).at(-1) ?? {}
  return hasCrashed ? name.replace(/^Restart\./, `${action}.`) : name
}

/** Returns the name for a run of an adapter, or undefined if the run did not fail. */
export const attributedFailure = (
  library: Library,
  whole: RunResult,
  spec: CompiledSpec,
): string | undefined => {
  const { name, run } = firstUnaccepted(library, whole, spec) ?? {
    name: whole.failure && failureName(whole.failure),
    run: whole,
  }
  if (name === undefined) return undefined
  if (library.isCausedByHarness?.(run) === true) return HARMLESS + name
  const known = [name, nameWithoutCrash(name, run)].find((each) =>
    bugsMatching(library, each).some(({ condition }) => condition?.(run) ?? true),
  )
  return known ?? (bugsMatching(library, name).length === 0 ? name : OTHER_CAUSE + name)
}

/** Returns true if the first failure in a recorder's trace meets the `traceCondition` of a known bug. */
export const showsKnownBug = (library: Library, output: CheckFailures): boolean => {
  const [name = ''] = failuresOf(output)
  return bugsMatching(library, name).some((bug) => bug.traceCondition?.(linesThrough(output, name)))
}

/**
 * Returns the name for a checked trace, or undefined if the trace did not fail. A harmless failure
 * that is outside the proof can cause further deviations, so only a known bug or a violated safety rule
 * takes its place.
 */
export const attributedTraceFailure = (
  library: Library,
  output: CheckFailures,
): string | undefined => {
  const { acceptedIf = {} } = library
  const isHarmless = (name: string): boolean =>
    acceptedIf[name]?.(linesThrough(output, name)) ?? false
  const isKnownBug = (name: string): boolean =>
    bugsMatching(library, name).some(
      ({ traceCondition }) => traceCondition?.(linesThrough(output, name)) ?? true,
    )
  const attribute = (name: string): string => {
    const hasCondition = name in acceptedIf || bugsMatching(library, name).length > 0
    return hasCondition && !isKnownBug(name) ? OTHER_CAUSE + name : name
  }
  const [first, ...later] = failuresOf(output).filter(
    (name) => !(isSafeDeviation(name) && isHarmless(name)),
  )
  if (first === undefined) return undefined
  if (!isHarmless(first)) return attribute(first)
  const others = later.filter((name) => !isHarmless(name))
  const next =
    others.find(isKnownBug) ??
    others.find((name) => output.violations.some(({ rule }) => rule === name))
  return next === undefined ? HARMLESS + first : attribute(next)
}
