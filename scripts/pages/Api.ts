/**
 * The reference of a module that names what the package offers: each name with the comment above its
 * declaration, as text, and the declaration in the words of the source.
 */
import { posix } from 'node:path'
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import type { SourceFile, Statement } from 'typescript'
import ts from 'typescript'
import { namesOf, parsed, statementOf } from './Region.ts'

type Read = (file: string) => string | undefined

interface Offered {
  readonly name: string
  /** The module that declares it. */
  readonly file: string
}

const isExported = (statement: Statement): boolean =>
  ts.canHaveModifiers(statement) &&
  ts.getModifiers(statement)?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) === true

/** What it declares itself comes before what it passes on. */
const offeredBy = (file: string, source: SourceFile): readonly Offered[] => {
  const own = source.statements.filter(isExported).flatMap(namesOf)
  const passedOn = source.statements.flatMap((statement): readonly Offered[] => {
    if (!ts.isExportDeclaration(statement)) return []
    const { exportClause, moduleSpecifier } = statement
    if (exportClause === undefined || !ts.isNamedExports(exportClause)) return []
    const from =
      moduleSpecifier !== undefined && ts.isStringLiteral(moduleSpecifier)
        ? posix.join(posix.dirname(file), moduleSpecifier.text)
        : file
    return exportClause.elements.map(({ name }) => ({ name: name.text, file: from }))
  })
  return [...own.map((name) => ({ name, file })), ...passedOn]
}

/** The comment that ends a text, without its marks; of its tags each is an item of a list. */
const commentIn = (text: string): string | undefined =>
  /\/\*\*((?:(?!\*\/)[^])*)\*\/\s*$/
    .exec(text)?.[1]
    ?.replace(/^ *\* ?/gm, '')
    .replace(/^@param (\w+) /gm, '- `$1`: ')
    .replace(/^@(returns|throws) /gm, '- $1 ')
    .trim()

/** Of a function what it takes and returns, of anything else the whole. */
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

const entryOf = ({ name, file }: Offered, read: Read): Either<string, Entry> => {
  const source = parsed(read(file) ?? '')
  const statement = statementOf(source, name)
  if (statement === undefined) return left(`${file} declares no ${name}`)
  const comment = commentIn(source.text.slice(statement.getFullStart(), statement.getStart()))
  if (comment === undefined) return left(`${file}: ${name} has no comment, expected what it is`)
  const declaration = `\`\`\`ts\n${declarationIn(source, statement)}\n\`\`\``
  const isType = !ts.isVariableStatement(statement)
  return right({ text: `### ${name}\n\n${comment}\n\n${declaration}`, isType })
}

/**
 * @param file the module, by its path from the root
 * @returns what its own comment says, then what can be called, then the types; or what is missing
 */
export const apiOf = (file: string, read: Read): Either<string, string> => {
  const text = read(file)
  if (text === undefined) return left(`${file}: no such file`)
  const [first = ''] = /^\/\*\*[^]*?\*\//.exec(text) ?? []
  const entries: Entry[] = []
  for (const offered of offeredBy(file, parsed(text))) {
    const entry = entryOf(offered, read)
    if (isLeft(entry)) return entry
    entries.push(entry.right)
  }
  const inOrder = [...entries.filter(({ isType }) => !isType), ...entries.filter((e) => e.isType)]
  return right([commentIn(first) ?? '', ...inOrder.map((entry) => entry.text)].join('\n\n'))
}
