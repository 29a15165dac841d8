import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import type { SourceFile, Statement } from 'typescript'
import ts from 'typescript'

const REGION = /^\s*(?:\\\*|\/\/|#)\s*#region\s+(.+?)\s*$/
const END = /^\s*(?:\\\*|\/\/|#)\s*#endregion\b/

const indentationOf = (line: string): number => line.length - line.trimStart().length

/** Joins lines after removing their common indentation and any leading or trailing blank lines. */
const tidy = (lines: readonly string[]): string => {
  const shared = Math.min(...lines.filter((line) => line.trim() !== '').map(indentationOf))
  const text = lines.map((line) => line.slice(shared).trimEnd()).join('\n')
  return text.replace(/^\n+|\n+$/g, '')
}

/** Returns the text between `#region name` and its `#endregion`, without nested region markers. */
const markedRegion = (lines: readonly string[], name: string): Either<string, string> => {
  const start = lines.findIndex((line) => REGION.exec(line)?.[1] === name)
  if (start < 0) return left(`no definition or "#region" is named ${name}`)
  let depth = 1
  const inside: string[] = []
  for (const line of lines.slice(start + 1)) {
    if (REGION.test(line)) depth++
    else if (END.test(line)) depth--
    else inside.push(line)
    if (depth === 0) return right(tidy(inside))
  }
  return left(`"#region ${name}" has no "#endregion"`)
}

const isDefinitionOf = (name: string) => {
  const escaped = name.replace(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`)
  return new RegExp(String.raw`^(?:LOCAL |RECURSIVE )?${escaped}\s*(?:\([^)]*\)|\[[^\]]*\])?\s*==`)
}

/**
 * Returns a TLA+ definition, or undefined if it is not found. Assumes the layout used in `spec`,
 * where a definition starts in column 1 and its remaining lines are indented.
 */
const tlaDefinition = (lines: readonly string[], name: string): string | undefined => {
  const pattern = isDefinitionOf(name)
  const start = lines.findIndex((line) => pattern.test(line))
  if (start < 0) return undefined
  const length = lines.slice(start + 1).findIndex((line) => /^\S/.test(line))
  return tidy(lines.slice(start, length < 0 ? undefined : start + 1 + length))
}

/** Returns the names that a top-level statement declares. */
export const namesOf = (statement: Statement): readonly string[] => {
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.map(({ name }) => name.getText())
  if (
    ts.isFunctionDeclaration(statement) ||
    ts.isInterfaceDeclaration(statement) ||
    ts.isTypeAliasDeclaration(statement)
  )
    return statement.name === undefined ? [] : [statement.name.text]
  return []
}

const parsed = new Map<string, SourceFile>()

/** Parses a file only once, because the pages quote many declarations from the same few files. */
export const parseTypeScript = (text: string): SourceFile => {
  const source =
    parsed.get(text) ?? ts.createSourceFile('page.ts', text, ts.ScriptTarget.ES2025, true)
  parsed.set(text, source)
  return source
}

export const statementOf = (source: SourceFile, name: string): Statement | undefined =>
  source.statements.find((statement) => namesOf(statement).includes(name))

/**
 * Returns a top-level declaration without its doc comment, since the page has its own explanation.
 */
const tsDeclaration = (text: string, name: string): string | undefined =>
  statementOf(parseTypeScript(text), name)?.getText()

/**
 * Returns an excerpt of a source file, or an error message if the name is not found.
 *
 * @param file the file's path, whose extension determines the language
 * @param name the name of a marked region, or else of a top-level definition
 */
export const extractRegion = (file: string, text: string, name: string): Either<string, string> => {
  const lines = text.split('\n')
  const marked = markedRegion(lines, name)
  if (marked._tag === 'Right' || lines.some((line) => REGION.exec(line)?.[1] === name))
    return marked
  const definition = file.endsWith('.tla')
    ? tlaDefinition(lines, name)
    : file.endsWith('.ts')
      ? tsDeclaration(text, name)
      : undefined
  return definition === undefined ? marked : right(definition)
}

/** Returns a code block whose fence is longer than any run of backticks in the text. */
export const fenced = (language: string, text: string): string => {
  const longest = Math.max(2, ...(text.match(/`+/g) ?? []).map((ticks) => ticks.length))
  const fence = '`'.repeat(longest + 1)
  return `${fence}${language}\n${text}\n${fence}`
}
