/** `check --model`: logs against a specification that need not be Raft's. */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, mapLeft, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { Followed } from '../../report/Followed.ts'
import {
  attempt,
  beginning,
  follow,
  type JsonInput,
  type Line,
  lineReader,
  show,
} from '../../tla/Embedding.ts'
import type { CompiledSpec, State } from '../../tla/Tla.ts'
import { parseJson } from '../../trace/Json.ts'
import { linesOf } from '../../trace/lines.ts'
import { LONGEST_LINE } from '../../trace/read.ts'
import type { Io } from '../io/Io.ts'
import { problemOfDiagnostic, showProblem, type Problem } from '../Problem.ts'
import { filesOfModel, loadMachine } from '../spec/SpecFiles.ts'

export interface ModelOptions {
  readonly model?: string
  readonly spec?: string
  readonly library?: readonly string[]
  readonly mapping?: string
}

interface Model {
  readonly machine: CompiledSpec
  readonly read: (json: JsonInput) => Line
  readonly initial: readonly State[]
}

/** Compiles the model, and says which of its properties no log can decide. */
export const loadModel = (
  io: Io,
  config: string,
  options: ModelOptions,
): Promise<Either<Problem, Model>> =>
  pipe(
    () => filesOfModel(io, config, options),
    TE.flatMap(
      (files) => () => loadMachine(io, files, (given) => ({ ...given, isSafetyOnly: true })),
    ),
    TE.flatMapEither((machine) => {
      const { leftOut, postconditions } = machine.specification
      const unchecked = [...leftOut, ...postconditions.map(({ name }) => name)]
      if (unchecked.length > 0) io.stderr([`note: a log cannot decide ${unchecked.join(', ')}`])
      return pipe(
        attempt(() => ({
          machine,
          read: lineReader(machine, options.mapping),
          initial: beginning(machine),
        })),
        mapLeft((diagnostic): Problem => ({ file: config, ...problemOfDiagnostic(diagnostic) })),
      )
    }),
  )()

const stepOf = ({ action = 'a step', args }: Line): string =>
  args.length === 0 ? action : `${action}(${args.map(show).join(', ')})`

const followLine = ({ machine, read }: Model, states: readonly State[], text: string) => {
  const json = parseJson(text)
  if (json._tag === 'Left') return json
  return pipe(
    attempt(() => {
      const said = read(json.right as JsonInput)
      return { said, after: follow(machine, states, said) }
    }),
    mapLeft((diagnostic) => showProblem(problemOfDiagnostic(diagnostic)).join(' ')),
  )
}

/** @param most states that may fit a line; with more the log is undecided */
export const followFile = async (
  io: Io,
  model: Model,
  file: string,
  most: number,
): Promise<Either<Problem, Followed>> => {
  const opened = await io.openFile(file)
  if (opened._tag === 'Left') return opened
  const subject = { file, module: model.machine.specification.module }
  let states = model.initial
  let events = 0
  for await (const batch of linesOf(opened.right, LONGEST_LINE)) {
    if (batch._tag === 'Left') return left({ file, ...batch.left })
    const { lines, tornLine } = batch.right
    for (const { number: line, text } of lines) {
      const followed = followLine(model, states, text)
      if (followed._tag === 'Left') return left({ file, line, message: followed.left })
      const { said, after } = followed.right
      if ('kind' in after)
        return right({
          ...subject,
          verdict: 'diverges',
          line,
          step: stepOf(said),
          departure: after,
        })
      if (after.length > most)
        return right({ ...subject, verdict: 'undecided', line, states: after.length })
      states = after
      events++
    }
    if (tornLine !== undefined) io.stderr([`note: ${file}:${tornLine} is cut off, and left out`])
  }
  return events > 0
    ? right({ ...subject, verdict: 'conforms', events })
    : left({ file, message: 'no line, expected one JSON object for each step' })
}
