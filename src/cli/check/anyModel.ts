/** Implements `check --model`, which validates traces against any TLA+ model instead of Raft. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { ModelTraceResult } from '../../report/ModelTraceResult.ts'
import {
  attempt,
  checkedInitialStates,
  follow,
  type JsonInput,
  type LoggedTlaStep,
  lineReader,
  show,
} from '../../tla/Embedding.ts'
import type { CompiledSpec, State } from '../../tla/Tla.ts'
import { parseJson } from '../../trace/Json.ts'
import { linesOf } from '../../trace/lines.ts'
import { MAX_LINE_LENGTH } from '../../trace/read.ts'
import type { Io } from '../io/Io.ts'
import { problemOfDiagnostic, showProblem, type Problem } from '../Problem.ts'
import { filesOfModel, compileModel } from '../spec/SpecFiles.ts'

export interface ModelOptions {
  readonly model?: string
  readonly spec?: string
  readonly library?: readonly string[]
  readonly mapping?: string
}

interface CompiledModel {
  readonly spec: CompiledSpec
  readonly read: (json: JsonInput) => LoggedTlaStep
  readonly initial: readonly State[]
}

/**
 * Compiles the TLA+ model whose configuration file is `config`. Prints a note listing the model's
 * temporal properties and postconditions, which trace validation does not check. Returns a problem
 * if the model fails to load or has no valid initial state.
 */
export const loadModel = (
  io: Io,
  config: string,
  options: ModelOptions,
): Promise<E.Either<Problem, CompiledModel>> =>
  pipe(
    () => filesOfModel(io, config, options),
    TE.flatMap(
      (files) => () => compileModel(io, files, (given) => ({ ...given, isSafetyOnly: true })),
    ),
    TE.flatMapEither((spec) => {
      const { leftOut, postconditions } = spec.specification
      const unchecked = [...leftOut, ...postconditions.map(({ name }) => name)]
      if (unchecked.length > 0)
        io.stderr([`note: these properties cannot be checked on a trace: ${unchecked.join(', ')}`])
      return pipe(
        attempt(() => ({
          spec,
          read: lineReader(spec, options.mapping),
          initial: checkedInitialStates(spec),
        })),
        E.mapLeft((diagnostic): Problem => ({ file: config, ...problemOfDiagnostic(diagnostic) })),
      )
    }),
  )()

const showStep = ({ action = 'the step', args }: LoggedTlaStep): string =>
  args.length === 0 ? action : `${action}(${args.map(show).join(', ')})`

const matchLine = ({ spec, read }: CompiledModel, states: readonly State[], text: string) => {
  const json = parseJson(text)
  if (E.isLeft(json)) return json
  return pipe(
    attempt(() => {
      const step = read(json.right as JsonInput)
      return { step, after: follow(spec, states, step) }
    }),
    E.mapLeft((diagnostic) => showProblem(problemOfDiagnostic(diagnostic)).join(' ')),
  )
}

/**
 * Validates one trace file against a TLA+ model by tracking the set of states that match the lines
 * read so far. Returns the verdict, or a problem if the file is unreadable, malformed, or empty.
 *
 * @param maxStates the trace is inconclusive if more states than this match a line
 */
export const checkAgainstModel = async (
  io: Io,
  model: CompiledModel,
  file: string,
  maxStates: number,
): Promise<E.Either<Problem, ModelTraceResult>> => {
  const opened = await io.openFile(file)
  if (E.isLeft(opened)) return opened
  const subject = { file, module: model.spec.specification.module }
  let states = model.initial
  let events = 0
  for await (const batch of linesOf(opened.right, MAX_LINE_LENGTH)) {
    if (E.isLeft(batch)) return E.left({ file, ...batch.left })
    const { lines, tornLine } = batch.right
    for (const { number: line, text } of lines) {
      const matched = matchLine(model, states, text)
      if (E.isLeft(matched)) return E.left({ file, line, message: matched.left })
      const { step, after } = matched.right
      if ('kind' in after)
        return E.right({
          ...subject,
          verdict: 'deviates',
          line,
          step: showStep(step),
          departure: after,
        })
      if (after.length > maxStates)
        return E.right({ ...subject, verdict: 'inconclusive', line, states: after.length })
      states = after
      events++
    }
    if (tornLine !== undefined)
      io.stderr([`note: ${file}:${tornLine} is incomplete and was ignored`])
  }
  return events > 0
    ? E.right({ ...subject, verdict: 'conforms', events })
    : E.left({ file, message: 'the trace is empty, expected one JSON object per step' })
}
