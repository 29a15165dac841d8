/** Builds the adapter for a solution of MIT's lab (integrations/lab), and finds out which parts the solution has. */
import { dirname, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { findCrashReport } from '../../../fuzz/CrashReport.ts'
import type { LabSurvey } from '../../../fuzz/Lab.ts'
import type { BugResponse } from '../../../trace/Adapter.ts'
import type { Io } from '../../io/Io.ts'
import type { Problem } from '../../Problem.ts'
import { shellQuote } from '../../shellQuote.ts'

/** Returns the directory that has raft.go, given that file, its directory or the root of the labs. */
const findSolution = async (io: Io, lab: string): Promise<E.Either<Problem, string>> => {
  if (await io.isFile(lab)) return findSolution(io, dirname(lab))
  for (const path of ['', 'raft1', 'raft', 'src/raft1', 'src/raft'])
    if (await io.isFile(join(lab, path, 'raft.go')))
      return E.right(await io.realPath(join(lab, path)))
  const message =
    'cannot find raft.go, src/raft1/raft.go or src/raft/raft.go; specify the root directory of the labs'
  return E.flatMap(await io.listDirectory(lab), () => E.left({ file: lab, message }))
}

/** Returns the text of every file in one of the package's directories, by its path in `target`. */
const readTree = (
  io: Io,
  source: string,
  target: string,
): TE.TaskEither<Problem, readonly (readonly [string, string])[]> =>
  pipe(
    () => io.listDirectory(source),
    TE.flatMap(
      TE.traverseArray((name) =>
        name.includes('.')
          ? TE.map((text: string) => [[join(target, name), text] as const])(() =>
              io.readText(join(source, name)),
            )
          : readTree(io, join(source, name), join(target, name)),
      ),
    ),
    TE.map((files) => files.flat()),
  )

const NEEDS_GO =
  'cannot run "go", which --lab needs; install Go 1.27 or later, and put it on the PATH'

const compile = async (io: Io, lab: string, solution: string, directory: string) => {
  const command = `GOWORK=off GOTMPDIR="$PWD" go run -trimpath -buildvcs=false ./compile ${shellQuote(solution)}`
  const { code, stderr } = await io.runCommand(command, directory)
  // This is the shell's exit code for a missing program.
  if (code === 127) return E.left<Problem>({ message: NEEDS_GO })
  const [message = NEEDS_GO, ...details] = stderr
    .replaceAll('\t', '  ')
    .split('\n')
    .filter((line) => line !== '' && !/^(exit status|#|go: downloading) /.test(line))
  return code === 0 ? E.right(undefined) : E.left<Problem>({ file: lab, message, details })
}

/** Returns a shell command for the adapter. Solutions may print to standard output and write log files. */
const commandFor = (directory: string, mode: 'identify' | 'serve'): string =>
  `cd ${shellQuote(directory)} && unset RAFT_TRACE && exec ./solution ${mode} layout.json 3>&1 1>&2`

/** Runs the solution without faults. Its output has a line for each step of that run, and one for its end. */
const survey = async (io: Io, directory: string, seconds: number): Promise<LabSurvey> => {
  const command = commandFor(directory, 'identify')
  const { code, stdout, stderr } = await io.runCommand(command, directory, seconds)
  const { bug, isComplete, ...found } = Object.assign(
    { parts: [], unidentified: [] },
    ...stdout.split('\n').map((line) => JSON.parse(line || '{}') as unknown),
  ) as LabSurvey & Partial<BugResponse> & { readonly isComplete?: true }
  // The exit code would not do, because the solution itself may exit with 0.
  if (isComplete) return found
  if (bug)
    return { ...found, failure: { kind: 'crash', name: bug.name, message: bug.why, stderr: '' } }
  const failure =
    code === undefined && findCrashReport(stderr) === undefined
      ? ({ kind: 'hang', message: `the process did not finish within ${seconds} s` } as const)
      : ({ kind: 'crash', message: `the process exited with code ${code ?? 0}` } as const)
  return { ...found, failure: { ...failure, stderr } }
}

export interface LabAdapter {
  /** The shell command that starts the adapter. */
  readonly command: string
  readonly survey: LabSurvey
}

/** Builds the adapter in `directory`, which must be empty. It changes no file of the lab. */
export const buildLabAdapter = (
  io: Io,
  lab: string,
  directory: string,
  timeoutSeconds: number,
): TE.TaskEither<Problem, LabAdapter> =>
  pipe(
    TE.Do,
    TE.bind('solution', () => () => findSolution(io, lab)),
    TE.bind('files', () => readTree(io, join(io.packageRoot, 'integrations', 'lab'), directory)),
    TE.tap(
      ({ files }) =>
        () =>
          io.createFiles(new Map(files), directory),
    ),
    TE.tap(
      ({ solution }) =>
        () =>
          compile(io, lab, solution, directory),
    ),
    TE.flatMapTask(() => () => survey(io, directory, timeoutSeconds)),
    TE.map((found) => ({ command: commandFor(directory, 'serve'), survey: found })),
  )
