/**
 * Partially evaluates the TypeScript core for a set of options, producing a single module.
 * Known values replace expressions, and the compiler's diagnostics identify the code that becomes
 * unused.
 */
import ts from 'typescript'
import { wrapText } from '../../../src/report/Format.ts'
import type { CommentFilter } from './Comments.ts'
import {
  isFieldName,
  unparenthesized,
  type CoreFacts,
  type CoreAssumptions,
  valueOf,
  valueOfName,
} from './Values.ts'
import { analyzeSource, type TextEdit, applyEdits } from './SourceAnalysis.ts'

const WIDTH = 97

const nodesIn = (node: ts.Node): readonly ts.Node[] => {
  const nodes: ts.Node[] = []
  const visit = (child: ts.Node): void => {
    nodes.push(child)
    ts.forEachChild(child, visit)
  }
  ts.forEachChild(node, visit)
  return nodes
}

/** Returns a comment's text as a single line. */
const commentText = (comment: string): string =>
  comment
    .replace(/^ *\* ?/gm, '')
    .replace(/\s+/g, ' ')
    .trim()

/** Returns the preceding member of a union type, or undefined if there is none. */
const memberBefore = (node: ts.Node): ts.Node | undefined => {
  const { parent } = node
  return ts.isUnionTypeNode(parent)
    ? parent.types[parent.types.findIndex((one) => one === node) - 1]
    : undefined
}

/** Returns a declaration's doc comment. A union member's comment comes before its `|`. */
const docCommentOf = (node: ts.Node): string => {
  const from = ts.isUnionTypeNode(node.parent)
    ? (memberBefore(node)?.getEnd() ?? node.parent.getFullStart())
    : node.getFullStart()
  const above = node.getSourceFile().text.slice(from, node.getStart())
  return commentText(/(?<=\/\*\*)(?:(?!\*\/)[^])*(?=\*\/[\s|]*$)/.exec(above)?.[0] ?? '')
}

/**
 * Finds the types, union members and fields that exist only for an option. A declaration qualifies
 * if filtering removes its entire doc comment.
 */
const deriveFacts = (
  source: ts.SourceFile,
  assumptions: CoreAssumptions,
  filterComment: CommentFilter,
): CoreFacts => {
  const never = new Set(assumptions.tags)
  const isRemoved = (node: ts.Node): boolean => {
    const docComment = docCommentOf(node)
    const isOfNever = ts.isPropertySignature(node) && never.has(node.type?.getText() ?? '')
    return isOfNever || (docComment !== '' && filterComment(docComment) === '')
  }
  const nodes = nodesIn(source)
  const types = nodes.flatMap((node) => {
    if (ts.isInterfaceDeclaration(node)) return isRemoved(node) ? [node.name.text] : []
    const isMember = ts.isTypeNode(node) && ts.isUnionTypeNode(node.parent)
    return isMember && isRemoved(node)
      ? [/(?<=_tag: ')\w+/.exec(node.getText())?.[0] ?? node.getText()]
      : []
  })
  types.forEach((name) => never.add(name))
  const signatures = nodes.filter(ts.isPropertySignature)
  const removed = signatures.filter(isRemoved)
  const kept = new Set(
    signatures.filter((one) => !removed.includes(one)).map(({ name }) => name.getText()),
  )
  const names = removed.map(({ name }) => name.getText()).filter((name) => !kept.has(name))
  const fields = new Map([
    ...names.map((name) => [name, undefined] as const),
    ...assumptions.fields,
  ])
  return { ...assumptions, never, fields, isRemoved }
}

/** Returns a module's top-level arrow functions, keyed by name. */
const functionsIn = (source: ts.SourceFile): ReadonlyMap<string, ts.ArrowFunction> =>
  new Map(
    source.statements
      .filter(ts.isVariableStatement)
      .flatMap(({ declarationList }) => declarationList.declarations)
      .flatMap(({ name, initializer }) =>
        initializer !== undefined && ts.isArrowFunction(initializer)
          ? [[name.getText(), initializer] as const]
          : [],
      ),
  )

/** A function is inlined if folding reduces its body to at most this many tokens. */
const MAX_INLINE_TOKENS = 4

/** Returns a function's body, or '' for a block or object literal, which is not short. */
const bodyOf = ({ body }: ts.ArrowFunction): string => {
  const text = ts.isBlock(body) ? '{' : unparenthesized(body)
  return text.startsWith('{') ? '' : text
}

/** Returns a function's body with the call's arguments substituted for its parameters. */
const inlineCall = (value: ts.ArrowFunction, args: readonly string[]): string => {
  const { body, parameters } = value
  const values = new Map(
    parameters.flatMap(({ name }, k): readonly (readonly [string, string | undefined])[] =>
      ts.isObjectBindingPattern(name)
        ? name.elements.map((one) => [
            one.name.getText(),
            `${args[k] ?? ''}.${(one.propertyName ?? one.name).getText()}`,
          ])
        : [[name.getText(), args[k]]],
    ),
  )
  const edits = [body, ...nodesIn(body)].filter(ts.isIdentifier).flatMap((node) => {
    const { parent, text: name } = node
    const argument = values.get(name) ?? name
    if (isFieldName(node) || argument === name) return []
    const text = ts.isShorthandPropertyAssignment(parent) ? `${name}: ${argument}` : argument
    return [{ start: node.getStart() - body.getStart(), end: node.end - body.getStart(), text }]
  })
  return `(${applyEdits(body.getText(), edits)})`
}

/** Returns call replacements for functions to inline and for type guards that are always false. */
const callsOf = (
  before: ReadonlyMap<string, string>,
  source: ts.SourceFile,
  { never, isInSpecification }: CoreFacts,
): CoreFacts['calls'] => {
  const calls = [...functionsIn(source)].map(([name, value]) => {
    const { type } = value
    if (type !== undefined && ts.isTypePredicateNode(type) && never.has(type.type?.getText() ?? ''))
      return [name, () => 'false'] as const
    const body = bodyOf(value)
    const length = body.match(/\w+|[^\w\s.,;()]+/g)?.length ?? Infinity
    return length <= MAX_INLINE_TOKENS && body !== before.get(name) && !isInSpecification(name)
      ? ([name, (args: readonly string[]) => inlineCall(value, args)] as const)
      : undefined
  })
  return Object.fromEntries(calls.filter((one) => one !== undefined))
}

/** Returns the offset at which to start deleting a node so that no blank line is left. */
const lineBefore = (node: ts.Node, start = node.getStart()): number => {
  const { text } = node.getSourceFile()
  const newline = text.lastIndexOf('\n', start - 1)
  return /^\n *$/.test(text.slice(newline, start)) ? newline : start
}

/** Performs one pass of replacing expressions with their known values. */
const foldExpressions = (
  text: string,
  before: ReadonlyMap<string, string>,
  known: CoreFacts,
): string => {
  const { source, checker } = analyzeSource(text)
  const all = { ...known, calls: { ...callsOf(before, source, known), ...known.calls } }
  const edits: TextEdit[] = []
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node) || ts.isImportDeclaration(node)) return
    const value = ts.isIdentifier(node) ? valueOfName(node, checker, known) : valueOf(node, all)
    if (value === undefined) return ts.forEachChild(node, visit)
    const text = ts.isShorthandPropertyAssignment(node.parent)
      ? `${node.getText()}: ${value}`
      : value
    const start = text === '' ? lineBefore(node) : node.getStart()
    edits.push({ start, end: node.getEnd(), text })
  }
  source.statements.forEach(visit)
  return applyEdits(text, edits)
}

/**
 * Returns an edit that deletes a node, its leading comment, and any trailing comma or semicolon.
 */
const deleteNode = (node: ts.Node): TextEdit => {
  const { text } = node.getSourceFile()
  const comment = ts.getLeadingCommentRanges(text, node.getFullStart())?.at(-1)
  const [comma = ''] = /^\s*[,;]/.exec(text.slice(node.getEnd())) ?? []
  return { start: lineBefore(node, comment?.pos), end: node.getEnd() + comma.length, text: '' }
}

const nameOf = (node: ts.Node): string | undefined => {
  if (ts.isBindingElement(node))
    return ts.isObjectBindingPattern(node.parent)
      ? (node.propertyName ?? node.name).getText()
      : undefined
  return ts.isPropertySignature(node) ||
    ts.isPropertyAssignment(node) ||
    ts.isShorthandPropertyAssignment(node)
    ? node.name.getText()
    : undefined
}

/** Removes constant fields and union members that never occur. */
const withoutMembers = (text: string, { fields, never, isRemoved }: CoreFacts): string => {
  const edits = nodesIn(analyzeSource(text).source).flatMap((node): readonly TextEdit[] => {
    const isField =
      fields.has(nameOf(node) ?? '') || (ts.isPropertySignature(node) && isRemoved(node))
    if (isField || /^\.\.\.\(?(\[\]|\{\s*\})\)?$/.test(node.getText())) return [deleteNode(node)]
    if (!ts.isUnionTypeNode(node.parent)) return []
    const name = /(?<=_tag: ')\w+/.exec(node.getText())?.[0] ?? node.getText()
    const isNever = never.has(name) || fields.has(/^'(.*)'$/.exec(name)?.[1] ?? '')
    const start = memberBefore(node)?.getEnd() ?? node.getStart()
    return isNever ? [{ start, end: node.getEnd(), text: '' }] : []
  })
  return applyEdits(text, edits)
}

/**
 * Returns edits that remove a parameter and the matching argument at every call site. If the
 * function has a declared type, as Raft rules do, the edits prefix the parameter with an underscore
 * instead.
 */
const withoutParameter = (node: ts.ParameterDeclaration): readonly TextEdit[] => {
  const declaration = node.parent.parent
  if (!ts.isVariableDeclaration(declaration) || declaration.type !== undefined) {
    // The only parameter that a rule destructures and may then not need is its first.
    const text = ts.isIdentifier(node.name) ? `_${node.name.text}` : '_constants'
    return [{ start: node.name.getStart(), end: node.name.end, text }]
  }
  const name = declaration.name.getText()
  const k = node.parent.parameters.indexOf(node)
  const args = nodesIn(node.getSourceFile()).flatMap((one) =>
    ts.isCallExpression(one) && one.expression.getText() === name ? (one.arguments[k] ?? []) : [],
  )
  return [node, ...args].map(deleteNode)
}

const isRemovable = (node: ts.Node): boolean =>
  ts.isStatement(node) ||
  ts.isParameter(node) ||
  ts.isBindingElement(node) ||
  ts.isImportSpecifier(node)

/** Removes the innermost removable node around each name that the compiler reports as unused. */
const withoutUnused = (text: string): string => {
  const { source, unused } = analyzeSource(text)
  const removable = nodesIn(source).filter(isRemovable)
  const unread = unused().flatMap(
    (at) => removable.findLast((node) => node.pos <= at && at < node.end) ?? [],
  )
  const empty = removable.filter(
    (node) =>
      (ts.isParameter(node) || ts.isVariableStatement(node)) &&
      /^(const )?\{\s*\}/.test(node.getText()),
  )
  const edits = [...new Set([...unread, ...empty])].flatMap((node) =>
    ts.isParameter(node) ? withoutParameter(node) : [deleteNode(node)],
  )
  return applyEdits(text, edits)
}

/**
 * Removes the top-level constants that no export refers to, even indirectly. `withoutUnused` would
 * remove them too, but it type-checks the whole module once for each level of calls.
 */
const withoutUnreachable = (text: string): string => {
  const { statements } = analyzeSource(text).source
  const unreached = new Map<string, ts.Node>(
    statements
      .filter(ts.isVariableStatement)
      .filter(({ modifiers }) => modifiers === undefined)
      .flatMap(({ declarationList }) => declarationList.declarations)
      .filter(({ name }) => ts.isIdentifier(name))
      .map(({ name, parent }) => [name.getText(), parent.parent]),
  )
  const visit = (node: ts.Node): void => {
    if (!ts.isIdentifier(node)) return ts.forEachChild(node, visit)
    const declaration = unreached.get(node.text)
    unreached.delete(node.text)
    if (declaration !== undefined) visit(declaration)
  }
  const candidates = new Set(unreached.values())
  statements.filter((statement) => !candidates.has(statement)).forEach(visit)
  return applyEdits(text, [...unreached.values()].map(deleteNode))
}

/** Replaces each call to one of the named functions with that function's body. */
const inlineWrappers = (text: string, names: readonly string[]): string => {
  const { source } = analyzeSource(text)
  const functions = functionsIn(source)
  const edits = nodesIn(source)
    .filter(ts.isCallExpression)
    .flatMap((call) => {
      const name = call.expression.getText()
      const wrapper = names.includes(name) ? functions.get(name) : undefined
      if (wrapper === undefined) return []
      const args = call.arguments.map((one) => one.getText())
      return [{ start: call.getStart(), end: call.end, text: inlineCall(wrapper, args) }]
    })
  return applyEdits(text, edits)
}

/** Inlines each local array or object literal whose only use is a spread. */
const inlineSpreads = (text: string): string => {
  const declarations = nodesIn(analyzeSource(text).source).filter(ts.isVariableDeclaration)
  const edits = declarations.flatMap(({ name, initializer: value, parent }) => {
    const scope = parent.parent.parent
    if (value === undefined || !ts.isBlock(scope)) return []
    if (!ts.isArrayLiteralExpression(value) && !ts.isObjectLiteralExpression(value)) return []
    const [use, ...others] = nodesIn(scope).filter(
      (node) => node !== name && ts.isIdentifier(node) && node.text === name.getText(),
    )
    return others.length === 0 && use?.parent.getText().startsWith('...') === true
      ? [{ start: use.getStart(), end: use.end, text: value.getText() }]
      : []
  })
  return applyEdits(text, edits)
}

/** Filters every doc comment, and rewraps the comments that change. */
const filterComments = (text: string, filterComment: CommentFilter): string =>
  text.replace(/^( *)\/\*\*([^]*?)\*\/\n/gm, (original, margin: string, comment: string) => {
    const before = commentText(comment)
    const left = filterComment(before)
    if (left === before || left === '') return left === '' ? '' : original
    const [first = '', ...others] = wrapText(left, WIDTH - margin.length)
    return others.length === 0 && first.length < WIDTH - margin.length - 4
      ? `${margin}/** ${first} */\n`
      : `${margin}/**\n${[first, ...others].map((line) => `${margin} * ${line}\n`).join('')}${margin} */\n`
  })

/** Applies the `steps` transformations repeatedly until the text stops changing. */
const untilFixedPoint = (text: string, ...steps: readonly ((text: string) => string)[]): string => {
  const next = steps.reduce((before, step) => step(before), text)
  return next === text ? text : untilFixedPoint(next, ...steps)
}

/**
 * Returns the unformatted source of the core, specialized to the given assumptions.
 *
 * @param text the concatenated modules of the core
 * @param exported the names that remain exported
 */
export const specializeCore = (
  text: string,
  exported: ReadonlySet<string>,
  assumptions: CoreAssumptions,
  filterComment: CommentFilter,
): string => {
  const original = text.replace(/^export (\w+ (\w+))/gm, (all, rest: string, name: string) =>
    exported.has(name) ? all : rest,
  )
  const { source } = analyzeSource(original)
  const known = deriveFacts(source, assumptions, filterComment)
  const before = new Map([...functionsIn(source)].map(([name, value]) => [name, bodyOf(value)]))
  const evaluate = (one: string): string =>
    untilFixedPoint(one, (each) => foldExpressions(each, before, known))
  const members = untilFixedPoint(withoutUnreachable(original), evaluate, (one) =>
    withoutMembers(one, known),
  )
  const prune = (one: string): string =>
    untilFixedPoint(
      one,
      (each) => untilFixedPoint(withoutUnreachable(each), withoutUnused),
      evaluate,
    )
  const inlined = untilFixedPoint(prune(members), (one) => inlineWrappers(one, known.wrappers))
  return filterComments(prune(inlineSpreads(inlined)), filterComment)
}
