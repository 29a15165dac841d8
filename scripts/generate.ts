/**
 * `npm run generate`: rewrites the generated files that are checked into the repository. A test
 * fails if any of them is out of date.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { headerSchema, lineSchema } from './generate/Schema.ts'
import { examples } from './generate/examples.ts'
import { golden } from './generate/golden.ts'
import { pictures } from './generate/pictures.ts'
import { basicRaft } from './generate/Basic.ts'
import { scenarios } from './generate/scenarios.ts'
import { skeleton } from './generate/skeleton.ts'
import { updatePages } from './pages.ts'
import { printLine, reportError } from './running/CommandLine.ts'
import { vectorFiles } from './vectors/Files.ts'
import { VECTORS_DIRECTORY } from './vectors/Published.ts'

/** One kind of generated file. */
export interface GeneratedFiles {
  readonly directory: string
  /** Matches the paths of these generated files within `directory`. */
  readonly pattern: RegExp
  /** Generates the file contents, keyed by path relative to the directory. */
  readonly texts: () => ReadonlyMap<string, string> | Promise<ReadonlyMap<string, string>>
}

const schemas = () =>
  new Map(
    [
      ['header.schema.json', headerSchema()] as const,
      ['line.schema.json', lineSchema()] as const,
    ].map(([name, schema]) => [name, `${JSON.stringify(schema, null, 2)}\n`]),
  )

export const generated = {
  golden: { directory: 'traces/golden', pattern: /./, texts: golden },
  scenarios: { directory: 'traces/scenarios', pattern: /./, texts: scenarios },
  schemas: { directory: 'traces/schema', pattern: /./, texts: schemas },
  vectors: { directory: VECTORS_DIRECTORY, pattern: /./, texts: () => vectorFiles() },
  examples: { directory: 'traces/examples', pattern: /./, texts: examples },
  basic: { directory: 'docs/basic', pattern: /./, texts: basicRaft },
  pictures: { directory: 'docs/pictures', pattern: /./, texts: pictures },
  skeleton: { directory: 'integrations/adapters/javascript', pattern: /./, texts: skeleton },
} satisfies Readonly<Record<string, GeneratedFiles>>

/** Returns the sorted relative paths of the existing files of one kind. */
export const existingFiles = ({ directory, pattern }: GeneratedFiles): readonly string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(directory.length + 1))
    .filter((name) => pattern.test(name))
    .sort()

const write = (file: string, text: string): void => {
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
  printLine(`${file}: written`)
}

/**
 * Writes the files of one kind that have changed, and deletes files that are no longer generated.
 */
const regenerate = async (kind: GeneratedFiles): Promise<void> => {
  const texts = await kind.texts()
  for (const [name, text] of texts) write(join(kind.directory, name), text)
  for (const name of existingFiles(kind).filter((name) => !texts.has(name))) {
    rmSync(join(kind.directory, name))
    printLine(`${join(kind.directory, name)}: removed`)
  }
}

const KINDS = [...Object.keys(generated), 'pages']

const isKind = (name: string): name is keyof typeof generated => Object.hasOwn(generated, name)

/**
 * Regenerates one kind of file, or every kind if none is named. `pages` accepts the pages to
 * update. `vectors --from-scratch` discards the existing vectors and searches again.
 *
 * @returns the exit code: 1 if a page cannot be updated, and 2 for invalid arguments
 */
export const main = async ([name, ...args]: readonly string[]): Promise<number> => {
  if (name === undefined) {
    for (const kind of Object.values(generated)) await regenerate(kind)
    return updatePages([])
  }
  if (name === 'pages') return updatePages(args)
  if (name === 'vectors' && args.join(' ') === '--from-scratch')
    await regenerate({ ...generated.vectors, texts: () => vectorFiles([]) })
  else if (isKind(name) && args.length === 0) await regenerate(generated[name])
  else return reportError(`Usage: npm run generate [-- KIND]. The kinds are: ${KINDS.join(', ')}`)
  return 0
}
