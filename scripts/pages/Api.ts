/**
 * Generates the Markdown API reference for an entry module. Each export is listed with its doc
 * comment and its declaration.
 */
import { posix } from 'node:path'
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import type { SourceFile, Statement } from 'typescript'
import ts from 'typescript'
import { namesOf, parseTypeScript, statementOf } from './Region.ts'

type Read = (file: string) => string | undefined

interface ExportedName {
  readonly name: string
  /** The module that declares the name. */
  readonly file: string
}

const isExported = (statement: Statement): boolean =>
  ts.canHaveModifiers(statement) &&
  ts.getModifiers(statement)?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) === true

/** Returns a module's own exports, followed by its re-exports. */
const exportsOf = (file: string, source: SourceFile): readonly ExportedName[] => {
  const own = source.statements.filter(isExported).flatMap(namesOf)
  const reexported = source.statements.flatMap((statement): readonly ExportedName[] => {
    if (!ts.isExportDeclaration(statement)) return []
    const { exportClause, moduleSpecifier } = statement
    if (exportClause === undefined || !ts.isNamedExports(exportClause)) return []
    const from =
      moduleSpecifier !== undefined && ts.isStringLiteral(moduleSpecifier)
        ? posix.join(posix.dirname(file), moduleSpecifier.text)
        : file
    return exportClause.elements.map(({ name }) => ({ name: name.text, file: from }))
  })
  return [...own.map((name) => ({ name, file })), ...reexported]
}

/**
 * Converts the doc comment at the end of `text` to Markdown. Only the `@param`, `@returns` and
 * `@throws` tags become list items.
 */
const commentIn = (text: string): string | undefined =>
  /\/\*\*((?:(?!\*\/)[^])*)\*\/\s*$/
    .exec(text)?.[1]
    ?.replace(/^ *\* ?/gm, '')
    .replace(/^@param (\w+) /gm, '- `$1`: ')
    .replace(/^@(returns|throws) /gm, '- $1 ')
    .trim()

/** Returns the signature of an arrow function, or the full text of any other declaration. */
const declarationIn = (source: SourceFile, statement: Statement): string => {
  const [declared] = ts.isVariableStatement(statement) ? statement.declarationList.declarations : []
  const value = declared?.initializer
  const end =
    value !== undefined && ts.isArrowFunction(value)
      ? value.equalsGreaterThanToken.getStart()
      : statement.end
  return source.text.slice(statement.getStart(), end).trimEnd()
}

interface Entry {
  readonly text: string
  readonly isType: boolean
}

const entryOf = ({ name, file }: ExportedName, read: Read): Either<string, Entry> => {
  const source = parseTypeScript(read(file) ?? '')
  const statement = statementOf(source, name)
  if (statement === undefined) return left(`${file} does not declare ${name}`)
  const comment = commentIn(source.text.slice(statement.getFullStart(), statement.getStart()))
  if (comment === undefined)
    return left(`${file}: ${name} is a public export but has no doc comment`)
  const declaration = `\`\`\`ts\n${declarationIn(source, statement)}\n\`\`\``
  const isType = !ts.isVariableStatement(statement)
  return right({ text: `### ${name}\n\n${comment}\n\n${declaration}`, isType })
}

/** The pages of the layers whose types a higher layer's entry point exports again. */
const LAYER_PAGES: Readonly<Record<string, { title: string; file: string }>> = {
  'src/raft': { title: 'Core API', file: 'core-api.md' },
  'src/host': { title: 'Host API', file: 'host-api.md' },
}

/** Returns a link to the page that describes a name, if another layer than the entry point's declares it. */
const linkOf = (entryPoint: string, { name, file }: ExportedName): Entry | undefined => {
  const layer = posix.dirname(file)
  const page = layer === posix.dirname(entryPoint) ? undefined : LAYER_PAGES[layer]
  if (page === undefined) return undefined
  return {
    text: `### ${name}\n\nSee the [${page.title}](${page.file}#${name.toLowerCase()}).`,
    isType: true,
  }
}

/**
 * Returns a module's API reference: its header comment, then its values, then its types. Returns an
 * error message if the file, a declaration or a doc comment is missing.
 *
 * @param file the module's path, relative to the repository root
 */
export const apiOf = (file: string, read: Read): Either<string, string> => {
  const text = read(file)
  if (text === undefined) return left(`${file}: no such file`)
  const [first = ''] = /^\/\*\*[^]*?\*\//.exec(text) ?? []
  const entries: Entry[] = []
  for (const exported of exportsOf(file, parseTypeScript(text))) {
    const link = linkOf(file, exported)
    const entry = link === undefined ? entryOf(exported, read) : right(link)
    if (isLeft(entry)) return entry
    entries.push(entry.right)
  }
  const inOrder = [...entries.filter(({ isType }) => !isType), ...entries.filter((e) => e.isType)]
  return right([commentIn(first) ?? '', ...inOrder.map((entry) => entry.text)].join('\n\n'))
}
