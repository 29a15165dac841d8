/** `raft-conformance check` on files that a page was given. */
import { left, right } from 'fp-ts/lib/Either.js'
import { judgedRuns } from '../../../src/cli/check/judge.ts'
import type { FileIo } from '../../../src/cli/io/Io.ts'
import { showProblem, type Problem } from '../../../src/cli/Problem.ts'
import type { Verdict } from '../../../src/check/Checker.ts'
import type { Explained } from '../../../src/check/Recent.ts'
import { defaultLimits } from '../../../src/check/known/Memory.ts'
import { showReport, showVerdict, type CheckedTrace } from '../../../src/report/Check.ts'
import { printed } from '../../../src/report/Printed.ts'

export interface TextFile {
  readonly name: string
  readonly text: string
}

/** What there is to say about one run: that of one file, or of the logs of its servers. */
export interface CheckedRun {
  readonly file: string
  readonly verdict: Verdict['verdict'] | 'unusable'
  /** As `check` prints it: why, and what was compared. */
  readonly text: string
  readonly compared?: string
  /** Its last steps. */
  readonly recent?: Explained
}

const PIECE = 1 << 16

async function* inPieces(text: string): AsyncIterable<Uint8Array> {
  const bytes = new TextEncoder().encode(text)
  for (let at = 0; at < bytes.length; at += PIECE)
    yield await Promise.resolve(bytes.subarray(at, at + PIECE))
}

const readOnly = (file: string): Promise<ReturnType<typeof left<Problem>>> =>
  Promise.resolve(left({ file, message: 'a page writes no files' }))

const ioOf = (texts: ReadonlyMap<string, string>): FileIo => ({
  readText: (path) => Promise.resolve(right(texts.get(path) ?? '')),
  openFile: (path) => Promise.resolve(right(inPieces(texts.get(path) ?? ''))),
  isFile: (path) => Promise.resolve(texts.has(path)),
  writeText: readOnly,
  createText: readOnly,
  control: () => undefined,
  stderrIsTerminal: false,
  width: 80,
  now: () => performance.now(),
})

const options = {
  ...{ json: false, debug: false, tells: 'steps' as const },
  ...{ itfOptions: [], accept: [] },
  ...{ perLine: defaultLimits.perLine, states: defaultLimits.states },
}

const unusable = (problem: Problem, file = problem.file ?? ''): CheckedRun => ({
  ...{ file, verdict: 'unusable' },
  text: printed(showProblem(problem)),
})

/** Nobody looks through more; a log may be of a thousand groups. */
const MOST_SHOWN = 10

const runOf = (file: string, trace: CheckedTrace, isShown: boolean): CheckedRun => {
  const { recent, verdict } = trace
  return {
    ...{ file, verdict: verdict.verdict },
    text: printed(showVerdict(trace)),
    compared: printed(showReport(trace)),
    ...(recent && isShown && { recent }),
  }
}

/** Finds out which runs the files are, as the command does, and judges each. */
export const check = async (files: readonly TextFile[]): Promise<readonly CheckedRun[]> => {
  const names = files.map(({ name }) => name)
  const twice = names.find((name, at) => names.indexOf(name) < at)
  if (twice !== undefined)
    return [unusable({ file: twice, message: 'two files have this name; rename one of them' })]
  const io = ioOf(new Map(files.map(({ name, text }) => [name, text])))
  const runs = await judgedRuns(io, names, options)
  if (runs._tag === 'Left') return [unusable(runs.left)]
  const checked: CheckedRun[] = []
  for (const [file, judge] of runs.right) {
    const judged = await judge()
    checked.push(
      judged._tag === 'Left'
        ? unusable(judged.left, file)
        : runOf(file, judged.right, checked.length < MOST_SHOWN),
    )
  }
  return checked
}
