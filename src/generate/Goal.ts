/**
 * Compiles goals: TLA+ formulas about a state or a step, which the user wrote on the command line.
 * The formulas are placed in a module of their own, and every error is mapped back to its formula.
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
import type { CompiledSpec, Diagnostic, SourceText, Span, State, Value } from '../tla/Tla.ts'
import {
  BASE_MODULE,
  EXTENSION_MODULE,
  type ModelSettings,
  modelText,
  type SpecSources,
} from './Model.ts'
import { ACTION_LEVEL, findIndirectAction, requireTakenAction } from './requireTakenAction.ts'

interface FormulaError {
  /** The 1-based position in the formula. It is just past the end if the formula is incomplete. */
  readonly column: number
  readonly message: string
  /** The model checker's error code, such as `TLA102`. */
  readonly code?: string
}

/** An error in one of the goals. */
export interface GoalError extends FormulaError {
  /** The 0-based position of the goal among the goals. */
  readonly goal: number
}

interface TakenStep {
  /** The index of the action in `boundNames`. */
  readonly action: number
  readonly args: readonly Value[]
  readonly before: State
  readonly after: State
}

/** Returns true if a step reaches the goal. Throws a TlaError if the goal cannot be evaluated. */
export type StepTest = (step: TakenStep) => boolean

/** A goal that is ready to be evaluated. */
export interface CompiledGoal {
  readonly isAboutState: boolean
  readonly isReached: StepTest
  /** Converts the diagnostic of an error that `isReached` threw. */
  readonly explain: (diagnostic: Diagnostic) => GoalError
}

/** The goals in order, and the model that they were compiled with. */
export interface ModelWithGoals {
  readonly machine: CompiledSpec
  readonly goals: readonly CompiledGoal[]
}

const FILE = 'the goal'
const FIRST_FORMULA_LINE = 4
const LINES_PER_GOAL = 3

const nameOf = (goal: number): string => `TheGoal${goal}`

/** Returns a module that defines the goals. Each formula has its own line, so columns are preserved. */
const moduleWith = (formulas: readonly string[], open = '', close = ''): SourceText => ({
  file: FILE,
  text: [
    `---- MODULE ${EXTENSION_MODULE} ----`,
    `EXTENDS ${BASE_MODULE}`,
    ...formulas.flatMap((formula, goal) => [
      `${nameOf(goal)}(TheAction, TheArguments) == ${open}`,
      formula,
      close,
    ]),
    '====',
  ].join('\n'),
})

const goalAt = ({ line }: Span): number => (line - FIRST_FORMULA_LINE) / LINES_PER_GOAL

const isInFormula = (span: Span): boolean => span.file === FILE && Number.isInteger(goalAt(span))

const syntaxError = (formula: string, { code, message, span }: Diagnostic): FormulaError =>
  span?.line === FIRST_FORMULA_LINE
    ? { column: span.column, message, code }
    : { column: formula.trimEnd().length + 1, message: 'The formula is incomplete.', code }

/**
 * Checks that a formula is a single expression on a single line. The formula must
 * parse both with and without parentheses around it. Text that adds a definition or ends the module
 * fails the first test, and text that closes the parentheses fails the second.
 */
const parseGoal = ({ grammar }: SpecSources, formula: string): E.Either<FormulaError, unknown> => {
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
  return pipe(
    attempt(() => parseModule(grammar, moduleWith([formula], '(', ')'))),
    E.flatMap(() => attempt(() => parseModule(grammar, moduleWith([formula])))),
    E.mapLeft((diagnostic) => syntaxError(formula, diagnostic)),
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
const locate = ({ code, message, span }: Diagnostic, body?: Expr): FormulaError => {
  if (span !== undefined && isInFormula(span)) return { column: span.column, message, code }
  const use = span && body && partThatUses(body, span).span
  return { column: use !== undefined && isInFormula(use) ? use.column : 1, message, code }
}

const TEMPORAL: FormulaError = {
  column: 1,
  message:
    'The goal is a temporal formula. Expected a formula about one state or one step, such as P instead of <>P.',
}

const HOLDS_INITIALLY: FormulaError = {
  column: 1,
  message:
    'The goal already holds in the initial state, so the trace would have no steps. Add a condition that only a later state satisfies.',
}

const INDIRECT_ACTION =
  'This use of an action is not supported in a goal. Write the action here with its arguments, such as Restart("s1").'

/** Returns the test for a state predicate, or undefined if it is the first goal and holds initially. */
const stateTest = (machine: CompiledSpec, goal: number, expr: Expr): StepTest | undefined => {
  const holds = machine.predicate({ name: FILE, expr })
  return goal === 0 && machine.initialStates().some(holds) ? undefined : ({ after }) => holds(after)
}

const actionTest = (machine: CompiledSpec, name: string): StepTest => {
  const definition = definitionOf(machine.specification, name)
  requireTakenAction(definition)
  // `evaluate` accepts any value, but a conjunct must be Boolean.
  const { body, span, level } = definition
  definition.body = { kind: 'And', items: [body], span, level }
  return ({ action, args, before, after }) =>
    machine.evaluate(name, [action, machine.interner.sequence([...args])], before, after) === true
}

const goalOf = (machine: CompiledSpec, goal: number): E.Either<GoalError, CompiledGoal> => {
  const { name, body, level } = definitionOf(machine.specification, nameOf(goal))
  if (level > ACTION_LEVEL) return E.left({ ...TEMPORAL, goal })
  const indirect = findIndirectAction(body)
  if (indirect !== undefined)
    return E.left({ column: indirect.span.column, message: INDIRECT_ACTION, goal })
  const isAboutState = level < ACTION_LEVEL
  const explain = (diagnostic: Diagnostic): GoalError => ({ ...locate(diagnostic, body), goal })
  return pipe(
    attempt(() => (isAboutState ? stateTest(machine, goal, body) : actionTest(machine, name))),
    E.mapLeft(explain),
    E.flatMap(E.fromNullable({ ...HOLDS_INITIALLY, goal })),
    E.map((isReached) => ({ isAboutState, isReached, explain })),
  )
}

const compileModel = (
  sources: SpecSources,
  settings: ModelSettings,
  formulas: readonly string[],
): E.Either<GoalError, CompiledSpec> =>
  pipe(
    attempt(() =>
      compileSpecification(loadSpecification(modelText(sources, settings, moduleWith(formulas)))),
    ),
    E.mapLeft((diagnostic) => {
      const { span } = diagnostic
      return { ...locate(diagnostic), goal: span && isInFormula(span) ? goalAt(span) : 0 }
    }),
  )

/**
 * Compiles the model together with the goals. Returns a `Left` if a formula is not one well-formed
 * expression or is temporal, or if the first cannot be evaluated or already holds in the initial state.
 */
export const compileGoals = (
  sources: SpecSources,
  settings: ModelSettings,
  formulas: readonly string[],
): E.Either<GoalError, ModelWithGoals> =>
  pipe(
    formulas,
    E.traverseArrayWithIndex((goal, formula) =>
      pipe(
        parseGoal(sources, formula),
        E.mapLeft((error) => ({ ...error, goal })),
      ),
    ),
    E.flatMap(() => compileModel(sources, settings, formulas)),
    E.bindTo('machine'),
    E.bind('goals', ({ machine }) =>
      E.sequenceArray(formulas.map((_, goal) => goalOf(machine, goal))),
    ),
  )
