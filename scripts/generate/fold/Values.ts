/** Constant folding for TypeScript. Each rule returns the replacement source text for a node. */
import ts from 'typescript'
import { applyIdentity } from './Identities.ts'

/** Facts about the core that the caller supplies, expressed as TypeScript source text. */
export interface CoreAssumptions {
  /** The enabled options. */
  readonly options: readonly string[]
  /** The roles and message types that never occur. */
  readonly tags: readonly string[]
  /** Returns true if the specification also defines a helper, which then keeps its name. */
  readonly isInSpecification: (name: string) => boolean
  /** The functions that folding makes trivial, which are then inlined. */
  readonly wrappers: readonly string[]
  /**
   * Maps each field to remove to the source text of its constant value. The value may be undefined
   * if the field is never read.
   */
  readonly fields: ReadonlyMap<string, string | undefined>
  /** Maps a function name to a callback that turns a call's arguments into replacement text. */
  readonly calls: Readonly<Record<string, (args: readonly string[]) => string>>
}

export interface CoreFacts extends CoreAssumptions {
  /** The type names and tags of values that never occur. */
  readonly never: ReadonlySet<string>
  /** Returns true if a field or type exists only for an option, according to its doc comment. */
  readonly isRemoved: (node: ts.Node) => boolean
}

/** Returns an expression's text without enclosing parentheses. */
export const unparenthesized = (node: ts.Expression): string =>
  ts.isParenthesizedExpression(node) ? unparenthesized(node.expression) : node.getText()

const LITERAL = /^(true|false|null|\d+|\[\]|\{\})$/

type Rule = (node: ts.Node, known: CoreFacts) => string | undefined

const binary: Rule = (node, { never }) => {
  if (!ts.isBinaryExpression(node)) return undefined
  const { left, right } = node
  // `[][0] ?? x` is always x.
  if (left.getText() === '[][0]') return right.getText()
  const symbol = node.operatorToken.getText()
  if (ts.isStringLiteral(right) && never.has(right.text)) return String(symbol === '!==')
  const identity = applyIdentity(symbol, unparenthesized(left), unparenthesized(right))
  return identity === 'left'
    ? left.getText()
    : identity === 'right'
      ? right.getText()
      : identity?.toLowerCase()
}

const not: Rule = (node) => {
  if (!ts.isPrefixUnaryExpression(node) || !node.getText().startsWith('!')) return undefined
  const operand = unparenthesized(node.operand)
  if (operand === 'true' || operand === 'false') return String(operand === 'false')
  return /^[\w.]+ !== [\w.]+$/.test(operand) ? operand.replace('!==', '===') : undefined
}

const choice: Rule = (node) => {
  const isIf = ts.isIfStatement(node)
  if (!isIf && !ts.isConditionalExpression(node)) return undefined
  const [test, yes, no] = isIf
    ? [node.expression, node.thenStatement, node.elseStatement]
    : [node.condition, node.whenTrue, node.whenFalse]
  const known = unparenthesized(test)
  if (known !== 'true' && known !== 'false') return undefined
  const text = (known === 'true' ? yes : no)?.getText() ?? ''
  // As the body of an arrow function, a bare object literal would parse as a block.
  return ts.isArrowFunction(node.parent) ? `(${text})` : text
}

const call: Rule = (node, { calls }) => {
  if (!ts.isCallExpression(node)) return undefined
  const name = node.expression.getText()
  const args = node.arguments.map((one) => one.getText())
  if (Object.hasOwn(calls, name)) return calls[name]?.(args)
  if (args.includes('...[]')) return `${name}(${args.filter((one) => one !== '...[]').join(', ')})`
  if (name === 'Math.min' && args.length === 1) return args[0]
  if (/^Math\.max\(0 - .*, 0\)$/.test(node.getText())) return '0'
  if (/^\(\w+\) => \(?true\)?$/.test(args.join())) {
    if (name.endsWith('.every')) return 'true'
    if (name.endsWith('.filter')) return name.replace(/\.filter$/, '')
  }
  if (name === '[].map') return '[]'
  return name.endsWith('.slice') && args.join() === '0' ? name.replace(/\.slice$/, '') : undefined
}

const isOptions = (node: ts.Node | undefined): boolean =>
  /(^|\.)options$/.test(node?.getText() ?? '')

const property: Rule = (node, { fields, options }) => {
  if (!ts.isPropertyAccessExpression(node)) return undefined
  if (isOptions(node.expression)) return String(options.includes(node.name.text))
  return node.getText() === '[].length' ? '0' : fields.get(node.name.text)
}

/** Returns the text of the statements that precede a node in its block. */
const statementsBefore = (node: ts.Node): readonly string[] =>
  (ts.findAncestor(node, ts.isBlock)?.statements ?? [])
    .filter(({ end }) => end <= node.pos)
    .map((one) => one.getText())

/** Folds `{ ...s, x }` to `s` after `const x = s.x`. */
const unchanged: Rule = (node) => {
  if (!ts.isObjectLiteralExpression(node)) return undefined
  const [, record, field = ''] = /^\{ \.\.\.(\w+), (\w+) \}$/.exec(node.getText()) ?? []
  if (record === undefined) return undefined
  const copy = new RegExp(String.raw`^const ${field}(: \w+)? = ${record}\.${field}$`)
  return statementsBefore(node).some((text) => copy.test(text)) ? record : undefined
}

/** Folds `b >= a` to true after a guard `if (a > b) return`. The core reassigns no operand. */
const guarded: Rule = (node) => {
  if (!ts.isBinaryExpression(node) || node.operatorToken.getText() !== '>=') return undefined
  const guard = `if (${unparenthesized(node.right)} > ${unparenthesized(node.left)}) return `
  return statementsBefore(node).some((text) => text.startsWith(guard)) ? 'true' : undefined
}

/** Replaces the spread of a nonempty object or array literal with that literal's contents. */
const spread: Rule = (node) => {
  if (ts.isSpreadElement(node) && ts.isArrayLiteralExpression(node.expression))
    return node.expression.elements.map((one) => one.getText()).join(', ') || undefined
  const record = ts.isSpreadAssignment(node) ? unparenthesized(node.expression) : ''
  return /^\{\s*[^\s}]/.test(record) ? record.slice(1, -1).trim().replace(/,$/, '') : undefined
}

/** Removes statements after a return, and converts a body that only returns to an expression. */
const block: Rule = (node) => {
  if (!ts.isBlock(node)) return undefined
  const last = node.statements.findIndex(ts.isReturnStatement)
  const value = node.statements[last]
  if (value === undefined || !ts.isReturnStatement(value)) return undefined
  if (last === 0 && ts.isArrowFunction(node.parent)) return `(${value.expression?.getText() ?? ''})`
  const reached = node.statements.slice(0, last + 1).map((one) => one.getText())
  return reached.length < node.statements.length ? `{ ${reached.join('\n')} }` : undefined
}

const rules: readonly Rule[] = [
  binary,
  guarded,
  unchanged,
  not,
  choice,
  call,
  property,
  spread,
  block,
]

/** Returns the simplified text of an expression or statement, or undefined if no rule applies. */
export const valueOf: Rule = (node, known) => {
  for (const rule of rules) {
    const value = rule(node, known)
    if (value !== undefined) return value
  }
  return undefined
}

/** Returns true for the `x` in `a.x` and in `{ x: a }`. */
export const isFieldName = (node: ts.Identifier): boolean =>
  (ts.isPropertyAccessExpression(node.parent) || ts.isPropertyAssignment(node.parent)) &&
  node.parent.name === node

/** Returns the value of a destructured constant field or a literal constant, or else undefined. */
export const valueOfName = (
  node: ts.Identifier,
  checker: ts.TypeChecker,
  { fields, options }: CoreFacts,
): string | undefined => {
  // Resolving a field would make the compiler infer types, which is slow.
  if (isFieldName(node)) return undefined
  const symbol = ts.isShorthandPropertyAssignment(node.parent)
    ? checker.getShorthandAssignmentValueSymbol(node.parent)
    : checker.getSymbolAtLocation(node)
  const declaration = symbol?.declarations?.[0]
  if (declaration === undefined || declaration.getStart() === node.getStart()) return undefined
  if (ts.isBindingElement(declaration) && ts.isObjectBindingPattern(declaration.parent)) {
    const name = (declaration.propertyName ?? declaration.name).getText()
    return isOptions(declaration.parent.parent.initializer)
      ? String(options.includes(name))
      : fields.get(name)
  }
  const isConstant = ts.isVariableDeclaration(declaration) && declaration.type === undefined
  const value = isConstant ? declaration.initializer?.getText().replace(/\s/g, '') : undefined
  return value !== undefined && LITERAL.test(value) ? value : undefined
}
