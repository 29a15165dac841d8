/**
 * Rejects arithmetic that JavaScript could round. Lean's integers are unbounded, so the proof would
 * otherwise accept `term * 4294967296 + index`, which loses the index in high terms.
 *
 * Magnitudes are measured in multiples of a unit: 2^48, plus the number of times that a call of the
 * core has added or subtracted the literal 1. Inputs, literals and array lengths are at most one
 * unit, so `a + b` is at most two, and `a + 1` is still one. The unit stays below 2^49, because 2^48
 * additions would take days. Up to 16 units are therefore exact.
 *
 * A function is measured once, with arguments of one unit. All accepted arithmetic is linear, so
 * arguments of n units multiply its bounds by at most n.
 *
 * Each rule is measured on its own. `runRule` counts as doing no arithmetic, because the numbers that
 * pass between `step` and a rule are assumed to be at most one unit, like those between two steps.
 */
import ts from 'typescript'
import { demand, within } from './Rejection.ts'
import { builtInName, type CoreSources, functionOf, symbolOf } from './Sources.ts'

const MAX_LITERAL = 2 ** 48
const MAX_UNITS = 16

/** Upper bounds in units, which are at least 1. For a function, they describe a call. */
interface Bounds {
  /** The bound on every number in the value, including its fields and elements. */
  readonly value: number
  /** The bound on every result of arithmetic. A variable's own result counts where it is declared. */
  readonly peak: number
}

interface Measurer {
  readonly sources: CoreSources
  readonly measure: (node: ts.Node) => Bounds
}

const ONE: Bounds = { value: 1, peak: 1 }

const largest = (parts: readonly Bounds[]): Bounds => ({
  value: Math.max(1, ...parts.map(({ value }) => value)),
  peak: Math.max(1, ...parts.map(({ peak }) => peak)),
})

const literalOf = (node: ts.Node): number | undefined =>
  ts.isNumericLiteral(node) ? Number(node.text) : undefined

/** Keeps a variable within the bound of its initial value, however often a loop changes it. */
const demandNoGrowth = (variable: Bounds, assigned: Bounds): void =>
  demand(assigned.value <= variable.value, 'the variable could grow until JavaScript rounds it')

const measureBinary = ({ measure }: Measurer, node: ts.BinaryExpression): Bounds => {
  const [left, right] = [measure(node.left), measure(node.right)]
  const operands = largest([left, right])
  const literal = literalOf(node.right) ?? literalOf(node.left)
  const result = (value: number) => largest([operands, { value, peak: value }])
  switch (node.operatorToken.getText()) {
    case '+':
    case '-':
      return literal === 1 ? operands : result(left.value + right.value)
    case '*':
      demand(literal !== undefined, 'JavaScript could round a product without a literal factor')
      return result(operands.value * literal)
    case '=':
      demandNoGrowth(left, right)
      return operands
    default:
      return operands
  }
}

/** Returns the name of the array method that a call invokes, if any. */
const arrayMethodOf = ({ checker, program }: CoreSources, { expression }: ts.CallExpression) => {
  if (!ts.isPropertyAccessExpression(expression)) return undefined
  const file = checker.getSymbolAtLocation(expression)?.declarations?.[0]?.getSourceFile()
  const isBuiltIn = file !== undefined && program.isSourceFileDefaultLibrary(file)
  return isBuiltIn && checker.isArrayLikeType(checker.getTypeAtLocation(expression.expression))
    ? expression.name.text
    : undefined
}

const CALLBACK_METHODS = ['every', 'filter', 'find', 'findIndex', 'flatMap', 'map', 'reduce']

/** Returns the function that a call runs: the callback of an array method, or else the callee. */
const invokedBy = (sources: CoreSources, node: ts.CallExpression): ts.Expression | undefined =>
  CALLBACK_METHODS.includes(arrayMethodOf(sources, node) ?? '')
    ? node.arguments[0]
    : node.expression

const measureCall = ({ sources, measure }: Measurer, node: ts.CallExpression): Bounds => {
  const method = arrayMethodOf(sources, node)
  // A sort uses only the sign of `b - a`, which rounding cannot change.
  if (method === 'toSorted') return measure(node.expression)
  const parts = [node.expression, ...node.arguments]
  const invoked = invokedBy(sources, node)
  const inputs = largest(parts.filter((part) => part !== invoked).map(measure))
  const body = invoked === undefined ? ONE : measure(invoked)
  if (method === 'push') demandNoGrowth(body, inputs)
  demand(
    method !== 'reduce' || body.value === 1,
    'the accumulator could grow until JavaScript rounds it',
  )
  return largest([inputs, { value: body.value * inputs.value, peak: body.peak * inputs.value }])
}

const measureName = ({ sources, measure }: Measurer, node: ts.Identifier): Bounds => {
  if (builtInName(sources, node) !== undefined) return ONE
  const declaration = ts.findAncestor(
    symbolOf(sources, node).valueDeclaration,
    (each) => ts.isParameter(each) || ts.isVariableDeclaration(each),
  )
  demand(declaration !== undefined, 'expected a variable or a parameter')
  const { value, peak } = measure(declaration)
  return { value, peak: functionOf(sources, node) === undefined ? 1 : peak }
}

const measureNode = (measurer: Measurer, node: ts.Node): Bounds => {
  const { measure } = measurer
  demand((literalOf(node) ?? 0) <= MAX_LITERAL, 'expected a literal of at most 2^48')
  if (ts.isTypeNode(node) || ts.isJSDoc(node) || ts.isParameter(node)) return ONE
  if (ts.isIdentifier(node)) return measureName(measurer, node)
  if (ts.isBinaryExpression(node)) return measureBinary(measurer, node)
  if (ts.isCallExpression(node)) return measureCall(measurer, node)
  if (ts.isArrowFunction(node)) return measure(node.body)
  if (ts.isPropertyAccessExpression(node)) return measure(node.expression)
  if (ts.isVariableDeclaration(node) && node.initializer) return measure(node.initializer)
  if (ts.isVariableDeclaration(node) && ts.isForOfStatement(node.parent.parent))
    return measure(node.parent.parent.expression)
  if (ts.isPropertyAssignment(node) && ts.isIdentifier(node.name)) return measure(node.initializer)
  // Everything else only selects or copies numbers, or changes their sign.
  return largest(node.getChildren().map(measure))
}

/**
 * Returns true for a function that is passed, stored or returned. Its calls cannot be found, so
 * they are measured as if it did no arithmetic.
 */
const escapes = (sources: CoreSources, node: ts.Node): boolean => {
  if (!ts.isExpression(node) || functionOf(sources, node) === undefined) return false
  const { parent } = node
  if (ts.isCallExpression(parent)) return invokedBy(sources, parent) !== node
  const name = ts.isVariableDeclaration(parent) ? parent.name : undefined
  return name === undefined || !ts.isIdentifier(name) || functionOf(sources, name) !== node
}

const isBoolean = ({ checker }: CoreSources, node: ts.Node): boolean =>
  ts.isExpression(node) && (checker.getTypeAtLocation(node).flags & ts.TypeFlags.BooleanLike) !== 0

/** Returns the check for a constant. The constant must be translated first, to rule out recursion. */
export const magnitudeCheck = (sources: CoreSources): ((constant: ts.Node) => void) => {
  const known = new Map<ts.Node, Bounds>()
  const measure = (node: ts.Node): Bounds =>
    known.get(node) ??
    within(node, () => {
      const { value, peak } = measureNode({ sources, measure }, node)
      demand(
        peak <= MAX_UNITS,
        `JavaScript could round a number that may be ${peak} times as large as the inputs (the limit is ${MAX_UNITS})`,
      )
      demand(
        (value === 1 && peak === 1) || !escapes(sources, node),
        'expected a function with arithmetic to be called directly, so that its results can be bounded',
      )
      const bounds = { value: value > 1 && isBoolean(sources, node) ? 1 : value, peak }
      known.set(node, bounds)
      return bounds
    })
  return measure
}
