/** Runs `raft-conformance check` on in-memory files. */
import { left, right } from 'fp-ts/lib/Either.js'
import { prepareChecks } from '../../../src/cli/check/checkRuns.ts'
import type { FileIo } from '../../../src/cli/io/Io.ts'
import { showProblem, type Problem } from '../../../src/cli/Problem.ts'
import type { Verdict } from '../../../src/check/Verdict.ts'
import type { ExplainedHistory } from '../../../src/check/RecentHistory.ts'
import { defaultLimits } from '../../../src/check/state/CheckerState.ts'
import { showReport, showVerdict, type CheckedTrace } from '../../../src/report/Check.ts'
import { sanitizeLines } from '../../../src/report/Sanitize.ts'

export interface TextFile {
  readonly name: string
  readonly text: string
}

/** The result for one run, which is either a single trace file or a set of per-server files. */
export interface CheckedRun {
  readonly file: string
  readonly verdict: Verdict['verdict'] | 'unusable'
  /** The verdict and its explanation, as `check` prints them. */
  readonly text: string
  readonly report?: string
  /** The last steps of the run. Absent if they were not recorded or exceed MAX_DRAWN_RUNS. */
  readonly recent?: ExplainedHistory
}

const CHUNK_BYTES = 1 << 16

async function* inChunks(text: string): AsyncIterable<Uint8Array> {
  const bytes = new TextEncoder().encode(text)
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    yield await Promise.resolve(bytes.subarray(at, at + CHUNK_BYTES))
}

const rejectWrite = (file: string): Promise<ReturnType<typeof left<Problem>>> =>
  Promise.resolve(left({ file, message: 'cannot write files in the browser' }))

const ioOf = (texts: ReadonlyMap<string, string>): FileIo => ({
  readText: (path) => Promise.resolve(right(texts.get(path) ?? '')),
  openFile: (path) => Promise.resolve(right(inChunks(texts.get(path) ?? ''))),
  isFile: (path) => Promise.resolve(texts.has(path)),
  writeText: rejectWrite,
  createText: rejectWrite,
  control: () => undefined,
  stderrIsTerminal: false,
  width: 80,
  now: () => performance.now(),
})

const options = {
  ...{ json: false, debug: false, collect: 'steps' as const },
  ...{ itfOptions: [], accept: [] },
  ...{ perLine: defaultLimits.perLine, states: defaultLimits.states },
}

const unusable = (problem: Problem, file = problem.file ?? ''): CheckedRun => ({
  ...{ file, verdict: 'unusable' },
  text: sanitizeLines(showProblem(problem)),
})

/** Only this many runs get a diagram, because a multi-Raft trace can have thousands of groups. */
const MAX_DRAWN_RUNS = 10

const runOf = (file: string, trace: CheckedTrace, isDrawn: boolean): CheckedRun => {
  const { recent, verdict } = trace
  return {
    ...{ file, verdict: verdict.verdict },
    text: sanitizeLines(showVerdict(trace)),
    report: sanitizeLines(showReport(trace)),
    ...(recent && isDrawn && { recent }),
  }
}

/**
 * Groups the files into runs as the command line does, and returns the result of checking each run.
 * Invalid input produces a result with the verdict `unusable` instead of an exception.
 */
export const check = async (files: readonly TextFile[]): Promise<readonly CheckedRun[]> => {
  const names = files.map(({ name }) => name)
  const duplicate = names.find((name, at) => names.indexOf(name) < at)
  if (duplicate !== undefined)
    return [unusable({ file: duplicate, message: 'two files have this name; rename one of them' })]
  const io = ioOf(new Map(files.map(({ name, text }) => [name, text])))
  const runs = await prepareChecks(io, names, options)
  if (runs._tag === 'Left') return [unusable(runs.left)]
  const checked: CheckedRun[] = []
  for (const [file, checkRun] of runs.right) {
    const result = await checkRun()
    checked.push(
      result._tag === 'Left'
        ? unusable(result.left, file)
        : runOf(file, result.right, checked.length < MAX_DRAWN_RUNS),
    )
  }
  return checked
}
