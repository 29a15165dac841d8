/** The distinct bugs that `fuzz` has found, and their ranking. */
import { match, P } from 'ts-pattern'
import { SAFETY_RULES } from '../safety/Rules.ts'
import type { RunResult } from './AdapterRun.ts'
import { failureKey, failureName } from './Failure.ts'
import type { GalleryFinding } from './gallery/GalleryBug.ts'
import { scheduleOf } from './Shrink.ts'

/** A bug, with the shortest run that shows it. */
export interface FuzzFinding {
  /** The run in which the bug was found, such as "run 12 of seed 1". */
  readonly source: string
  /** The trace whose replay found the bug, with the line of the last input unless the replay went past its end. */
  readonly replayed?: { readonly file: string; readonly line?: number | undefined }
  /** The seed of the search or job that found the bug. A replay has only the seed that its trace records. */
  readonly seed?: number | undefined
  readonly run: RunResult
  /** The gallery test that found the bug. If `run` has no failure, only this test can observe the bug. */
  readonly knownBug?: GalleryFinding
  /** The length of the run before shrinking. Absent if the run was not shrunk. */
  readonly shrunkFrom?: number
  /** True if shrinking has shown that the failure needs a crash within a step. */
  readonly needsCrash?: boolean
  /** True if the original run ended with one voter. Shrinking can also reduce a larger cluster to one server. */
  readonly hadSoleVoter?: boolean
  /** True if replaying the run's inputs did not fail in the same way. */
  readonly isFlaky?: boolean
  /** The time from the start until the bug was found, in milliseconds. */
  readonly foundAfterMs: number
}

/** The kinds of findings, most serious first. */
const SEVERITIES = [
  'property',
  'precaution',
  'crash',
  'known bug',
  'stuck',
  'unexplained',
  'suspicious',
  'benign',
] as const

export type Severity = (typeof SEVERITIES)[number]

/** Returns the kind of finding that a failed run is. */
export const severityOf = ({ failure, results }: RunResult): Severity =>
  match(failure)
    .returnType<Severity>()
    .with(undefined, () => 'known bug')
    .with({ kind: P.union('crash', 'hang') }, () => 'crash')
    .with({ kind: 'execution' }, () => 'property')
    .with({ kind: 'stuck' }, () => 'stuck')
    .with({ kind: P.union('rejected', 'omitted', 'timer', 'reset') }, () => 'unexplained')
    .with({ kind: 'checked' }, ({ names: [first] }) => {
      const violation = results?.safety.violations.find(({ rule }) => rule === first)
      const deviation = results?.conformance?.deviations.find(({ name }) => name === first)
      return violation ? SAFETY_RULES[violation.rule].kind : (deviation?.kind ?? 'unexplained')
    })
    .exhaustive()

/** Returns true if a run's failure is a safety violation, a crash or a hang. */
export const isSevere = (run: RunResult): boolean =>
  SEVERITIES.indexOf(severityOf(run)) <= SEVERITIES.indexOf('crash')

/** Returns the safety rules that a run violated before its failure, and that are findings of their own. */
export const brokenPrecautions = ({ tolerated }: RunResult): readonly string[] =>
  tolerated.filter((name) => Object.hasOwn(SAFETY_RULES, name))

/** Returns the name of the finding's failure, or else the name of its gallery test. */
export const findingName = ({ run, knownBug }: FuzzFinding): string =>
  run.failure === undefined ? (knownBug?.name ?? '') : failureName(run.failure)

/** Returns a text that is equal for two findings if they appear to be the same bug. */
const findingKey = ({ run, knownBug }: FuzzFinding): string =>
  run.failure === undefined
    ? (knownBug?.name ?? '')
    : [failureKey(run.failure), knownBug?.catalogNumber].join()

/**
 * Returns the shortest finding of each bug, most serious first. Among equally serious findings, one that
 * needs no other finding comes before its possible consequences.
 */
export const rankFindings = (findings: readonly FuzzFinding[]): readonly FuzzFinding[] => {
  const length = ({ run }: FuzzFinding): number => scheduleOf(run).length
  const rank = ({ run }: FuzzFinding): number => SEVERITIES.indexOf(severityOf(run))
  const keyOf = ({ run }: FuzzFinding) => run.failure && failureKey(run.failure)
  // The search of another seed can repeat a finding of the gallery, which says more about it.
  const byGallery = new Set(findings.filter(({ knownBug }) => knownBug).map(keyOf))
  return findings
    .filter((finding) => finding.knownBug !== undefined || !byGallery.has(keyOf(finding)))
    .toSorted((a, b) => a.run.tolerated.length - b.run.tolerated.length || length(a) - length(b))
    .filter((it, k, all) => all.findIndex((other) => findingKey(other) === findingKey(it)) === k)
    .toSorted((a, b) => rank(a) - rank(b))
}
