/**
 * `npm run generate`: writes anew what is made of other files. What has changed is seen in git, and
 * a test fails as long as a file differs from what would be written today.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { headerSchema, lineSchema } from '../src/trace/schema.ts'
import { examples } from './generate/examples.ts'
import { golden } from './generate/golden.ts'
import { pictures } from './generate/pictures.ts'
import { plainRaft } from './generate/basic.ts'
import { scenarios } from './generate/scenarios.ts'
import { updatePages } from './pages.ts'
import { say, unusable } from './running/CommandLine.ts'
import { FOLDER, vectorFiles } from './vectors/Files.ts'

/** Files that belong together. */
export interface Generated {
  readonly folder: string
  /** Those of the folder's files that are of this kind. */
  readonly pattern: RegExp
  /** Their texts, by their paths from the folder. */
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
  golden: {
    folder: 'traces',
    pattern: /^(?!differences|examples|peers).*\.(ndjson|itf\.json)$/,
    texts: golden,
  },
  scenarios: { folder: 'traces', pattern: /\.scenario$/, texts: scenarios },
  schemas: { folder: 'traces/schema', pattern: /./, texts: schemas },
  vectors: { folder: FOLDER, pattern: /./, texts: () => vectorFiles() },
  examples: { folder: 'traces/examples', pattern: /./, texts: examples },
  basic: { folder: 'docs/basic', pattern: /./, texts: plainRaft },
  pictures: { folder: 'docs/pictures', pattern: /./, texts: pictures },
} satisfies Readonly<Record<string, Generated>>

/** The files of a kind that are there, by their paths from the folder, in order. */
export const present = ({ folder, pattern }: Generated): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1))
    .filter((name) => pattern.test(name))
    .sort()

const write = (file: string, text: string): void => {
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
  say(`${file}: written`)
}

/** Writes the files of a kind that differ, and removes those that are no longer made. */
const renew = async (kind: Generated): Promise<void> => {
  const texts = await kind.texts()
  for (const [name, text] of texts) write(join(kind.folder, name), text)
  for (const name of present(kind).filter((name) => !texts.has(name))) {
    rmSync(join(kind.folder, name))
    say(`${join(kind.folder, name)}: removed`)
  }
}

const KINDS = [...Object.keys(generated), 'pages']

const isKind = (name: string): name is keyof typeof generated => Object.hasOwn(generated, name)

/**
 * Regenerates one kind of file, or every kind if none is named. `pages` accepts the pages to
 * update. `vectors --from-scratch` discards the existing vectors and searches for all of them again.
 *
 * @returns the exit code: 1 if a page cannot be updated, and 2 for invalid arguments
 */
export const main = async ([name, ...args]: readonly string[]): Promise<number> => {
  if (name === undefined) {
    for (const kind of Object.values(generated)) await renew(kind)
    return updatePages([])
  }
  if (name === 'pages') return updatePages(args)
  if (name === 'vectors' && args.join(' ') === '--from-scratch')
    await renew({ ...generated.vectors, texts: () => vectorFiles([]) })
  else if (isKind(name) && args.length === 0) await renew(generated[name])
  else return unusable(`Usage: npm run generate [-- KIND]. The kinds are: ${KINDS.join(', ')}`)
  return 0
}
