/**
 * Compiles a goal: a TLA+ formula about a state or a step, which the user wrote on the command line.
 * The formula is placed in a module of its own, and every error is mapped back to the formula.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import {
  attempt,
  childrenOf,
  compileSpecification,
  definitionOf,
  type Expr,
  loadSpecification,
  parseModule,
  reaches,
} from '../tla/Embedding.ts'
import type { CompiledSpec, Diagnostic, SourceText, Span, State } from '../tla/Tla.ts'
import {
  BASE_MODULE,
  EXTENSION_MODULE,
  type ModelSettings,
  modelText,
  type SpecSources,
} from './Model.ts'

/** An error in a goal. */
export interface GoalError {
  /** The 1-based position in the formula. It is just past the end if the formula is incomplete. */
  readonly column: number
  readonly message: string
  /** The model checker's error code, such as `TLA102`. */
  readonly code?: string
}

/** Returns true if a step reaches the goal. Throws a TlaError if the goal cannot be evaluated. */
export type StepTest = (before: State, after: State) => boolean

/** A goal, and the model that it was compiled with. */
export interface CompiledGoal {
  readonly machine: CompiledSpec
  readonly isReached: StepTest
  /** Converts the diagnostic of an error that `isReached` threw. */
  readonly explain: (diagnostic: Diagnostic) => GoalError
}

const DEFINITION = 'TheGoal'
const FILE = 'the goal'
const FORMULA_LINE = 4

const ACTION_LEVEL = 2

/** Returns a module that defines the goal. The formula has its own line, so columns are preserved. */
const moduleWith = (formula: string, open = '', close = ''): SourceText => ({
  file: FILE,
  text: [
    `---- MODULE ${EXTENSION_MODULE} ----`,
    `EXTENDS ${BASE_MODULE}`,
    `${DEFINITION} == ${open}`,
    formula,
    close,
    '====',
  ].join('\n'),
})

const isInFormula = (span: Span): boolean => span.file === FILE && span.line === FORMULA_LINE

const syntaxError = (formula: string, { code, message, span }: Diagnostic): GoalError =>
  span !== undefined && isInFormula(span)
    ? { column: span.column, message, code }
    : { column: formula.trimEnd().length + 1, message: 'The formula is incomplete.', code }

/**
 * Returns the module for a formula that is a single expression on a single line. The formula must
 * parse both with and without parentheses around it. Text that adds a definition or ends the module
 * fails the first test, and text that closes the parentheses fails the second.
 */
const parseGoal = ({ grammar }: SpecSources, formula: string): E.Either<GoalError, SourceText> => {
  const control = formula.search(/\p{Cc}/u)
  if (control >= 0)
    return E.left({
      column: control + 1,
      message: 'Unexpected line break or control character. Write the formula on one line.',
    })
  const networkAction = formula.search(/\b(?:Drop|Duplicate)Message\b/)
  if (networkAction >= 0)
    return E.left({
      column: networkAction + 1,
      message: 'A trace has no line for a step of the network. Name an action of a server instead.',
    })
  const module = moduleWith(formula)
  return pipe(
    attempt(() => parseModule(grammar, moduleWith(formula, '(', ')'))),
    E.flatMap(() => attempt(() => parseModule(grammar, module))),
    E.mapLeft((diagnostic) => syntaxError(formula, diagnostic)),
    E.map(() => module),
  )
}

const isSamePlace = (a: Span, b: Span): boolean =>
  a.file === b.file && a.line === b.line && a.column === b.column

/** Returns the innermost part of `expr` that uses the expression at `span`, or else `expr` itself. */
const partThatUses = (expr: Expr, span: Span): Expr => {
  const part = childrenOf(expr).find((child) =>
    reaches(child, (node) => isSamePlace(node.span, span)),
  )
  return part === undefined ? expr : partThatUses(part, span)
}

/**
 * Locates an error in the formula. An error inside one of the specification's operators is located at
 * the use of that operator, if `body`, the resolved formula, is known.
 */
const locate = ({ code, message, span }: Diagnostic, body?: Expr): GoalError => {
  if (span !== undefined && isInFormula(span)) return { column: span.column, message, code }
  const use = span && body && partThatUses(body, span).span
  return { column: use !== undefined && isInFormula(use) ? use.column : 1, message, code }
}

const TEMPORAL: GoalError = {
  column: 1,
  message:
    'The goal is a temporal formula. Expected a formula about one state or one step, such as P instead of <>P.',
}

const HOLDS_INITIALLY: GoalError = {
  column: 1,
  message:
    'The goal already holds in the initial state, so the trace would have no steps. Add a condition that only a later state satisfies.',
}

/** Returns the test for a state predicate, or undefined if the initial state satisfies it. */
const stateTest = (machine: CompiledSpec, expr: Expr): StepTest | undefined => {
  const holds = machine.predicate({ name: FILE, expr })
  return machine.initialStates().some(holds) ? undefined : (_before, after) => holds(after)
}

const goalOf = (machine: CompiledSpec): E.Either<GoalError, CompiledGoal> => {
  const { body, level } = definitionOf(machine.specification, DEFINITION)
  if (level > ACTION_LEVEL) return E.left(TEMPORAL)
  const explain = (diagnostic: Diagnostic): GoalError => locate(diagnostic, body)
  return pipe(
    attempt(() =>
      level === ACTION_LEVEL
        ? machine.actionPredicate({ name: FILE, expr: body })
        : stateTest(machine, body),
    ),
    E.mapLeft(explain),
    E.flatMap(E.fromNullable(HOLDS_INITIALLY)),
    E.map((isReached) => ({ machine, isReached, explain })),
  )
}

/**
 * Compiles the model together with a goal. Returns a `Left` if the formula is not one well-formed
 * expression, is temporal, or cannot be evaluated or already holds in the initial state.
 */
export const compileGoal = (
  sources: SpecSources,
  settings: ModelSettings,
  formula: string,
): E.Either<GoalError, CompiledGoal> =>
  pipe(
    parseGoal(sources, formula),
    E.flatMap((module) =>
      pipe(
        attempt(() =>
          compileSpecification(loadSpecification(modelText(sources, settings, module))),
        ),
        E.mapLeft(locate),
      ),
    ),
    E.flatMap(goalOf),
  )
