/** Runs `raft-conformance check` on in-memory files. */
import type { ExplainedHistory } from '../../../src/check/RecentHistory.ts'
import type { CheckedRun } from '../../../src/check/runs/checkRun.ts'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import type { Verdict } from '../../../src/check/Verdict.ts'
import { showProblem, type Problem } from '../../../src/cli/Problem.ts'
import { locationOf, sectionsOf, showCheckedRun, showNotes } from '../../../src/report/Check.ts'
import { type FalseCondition, falseConditionsOf } from '../../../src/report/run/FalseCondition.ts'
import { sanitizeLine, sanitizeLines } from '../../../src/report/Sanitize.ts'

export interface TextFile {
  readonly name: string
  readonly text: string
}

/** The safety result, the conformance result, or an error in the input. */
export interface DisplayedSection {
  readonly verdict: Verdict | 'unusable'
  /** The file name, followed by a line number if there is one. Empty for unusable input. */
  readonly location: string
  readonly headline: string
  /** The lines of the explanation, as `check` prints them. */
  readonly body: readonly string[]
}

/** The result for one run, which is either a single trace file or a set of per-server files. */
export interface DisplayedRun {
  readonly file: string
  readonly verdict: Verdict | 'unusable'
  readonly sections: readonly DisplayedSection[]
  /** The conditions that are false at the most serious finding. */
  readonly conditions?: readonly FalseCondition[]
  /** The ways in which the checker adjusted the input. */
  readonly notes: readonly string[]
  /** The report of `check --verbose`. */
  readonly report?: string
  /** The last steps of the run. Absent if they were not recorded or exceed MAX_DRAWN_RUNS. */
  readonly recent?: ExplainedHistory
}

const unusable = (problem: Problem, file = problem.file ?? ''): DisplayedRun => ({
  file,
  verdict: 'unusable',
  sections: [
    {
      verdict: 'unusable',
      location: '',
      headline: 'cannot check this input',
      body: showProblem(problem).map(sanitizeLine),
    },
  ],
  notes: [],
})

/** Only this many runs get a diagram, because a multi-Raft trace can have thousands of groups. */
const MAX_DRAWN_RUNS = 10

const runOf = (file: string, trace: CheckedRun, isDrawn: boolean): DisplayedRun => {
  const { recent, verdict } = trace
  return {
    file,
    verdict,
    sections: sectionsOf(trace).map((section) => ({
      verdict: section.verdict,
      location: sanitizeLine(locationOf(trace, section)),
      headline: sanitizeLine(section.headline),
      body: section.body.map(sanitizeLine),
    })),
    conditions: falseConditionsOf(trace),
    notes: showNotes(trace).map(sanitizeLine),
    report: sanitizeLines(showCheckedRun(trace, true)),
    ...(recent && isDrawn && { recent }),
  }
}

/**
 * Groups the files into runs as the command line does, and returns the result of checking each run.
 * Invalid input produces a result with the verdict `unusable` instead of an exception.
 */
export const check = async (files: readonly TextFile[]): Promise<readonly DisplayedRun[]> => {
  const names = files.map(({ name }) => name)
  const duplicate = names.find((name, at) => names.indexOf(name) < at)
  if (duplicate !== undefined)
    return [unusable({ file: duplicate, message: 'two files have this name; rename one of them' })]
  const sources = files.map(({ name, text }) => textSource(name, text))
  const runs = await checkRuns(sources, { collect: ['recent'] })
  if (runs._tag === 'Left') return [unusable(runs.left)]
  const checked: DisplayedRun[] = []
  for (const { name: file, check: checkRun } of runs.right) {
    const result = await checkRun()
    checked.push(
      result._tag === 'Left'
        ? unusable(result.left, file)
        : runOf(file, result.right, checked.length < MAX_DRAWN_RUNS),
    )
  }
  return checked
}
