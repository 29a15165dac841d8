/** Publishes the results of `check` and `fuzz` to GitHub Actions as annotations and a job summary. */
import { relative, resolve, sep } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { annotationsOf, summaryOf } from '../../report/GitHub.ts'
import type { TraceOutcome } from '../../report/TraceOutcome.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'

export interface CommandOutcomes {
  readonly command: 'check' | 'fuzz'
  readonly outcomes: readonly TraceOutcome[]
  readonly coverage: readonly string[]
  /** Present if `--require` was not met. */
  readonly unmet: TraceOutcome | undefined
}

const TITLES = { check: 'Raft traces', fuzz: 'Raft fuzzing' }

const isInGitHubActions = ({ environment }: Io): boolean => environment['GITHUB_ACTIONS'] === 'true'

/** Returns a file's path relative to the repository root, or undefined for standard input. */
const pathInRepository = ({ cwd, environment }: Io, file: string): string | undefined => {
  if (file === '-') return undefined
  const workspace = environment['GITHUB_WORKSPACE'] ?? cwd
  return relative(workspace, resolve(cwd, file)).split(sep).join('/')
}

/**
 * Emits annotations and appends to the job summary when running in GitHub Actions, and does nothing
 * elsewhere. Returns a problem if the summary cannot be written.
 *
 * Annotations go to standard error, which the runner also scans, so that standard output contains
 * only the results.
 */
export const reportToGitHub = async (
  io: Io,
  { command, outcomes, coverage, unmet }: CommandOutcomes,
): Promise<E.Either<Problem, void>> => {
  if (!isInGitHubActions(io)) return E.right(undefined)
  io.control(annotationsOf(outcomes.concat(unmet ?? []), (file) => pathInRepository(io, file)))
  const summary = io.environment['GITHUB_STEP_SUMMARY']
  return summary === undefined || summary === ''
    ? E.right(undefined)
    : io.appendText(summary, summaryOf(outcomes, coverage, unmet, TITLES[command]))
}
