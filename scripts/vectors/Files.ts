/** The files of `traces/vectors`. A vector that is there stays; only what none of them shows is searched for. */
import { readdirSync, readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { gallery } from '../../src/adapter/gallery/Gallery.ts'
import { coverageOf, flawsOf, pageOf, table } from './Coverage.ts'
import { schema } from './Schema.ts'
import { search } from './Search.ts'
import { chosenOf, textOf, type Vector, vectorOf } from './Vector.ts'

export const FOLDER = 'traces/vectors'

export const publishedFiles = (): readonly string[] =>
  readdirSync(`${FOLDER}/v1`)
    .sort()
    .map((name) => `${FOLDER}/v1/${name}`)

export const published = (): readonly Vector[] =>
  publishedFiles().flatMap((file) => JSON.parse(readFileSync(file, 'utf8')) as Vector[])

const meaningOf = ({ before, refused, expect, level }: Vector) => ({
  before,
  refused,
  expect,
  level,
})

/** Those of the old vectors that are gone, or say something else now. */
export const changed = (old: readonly Vector[], now: readonly Vector[]): readonly string[] => {
  const meanings = new Map(now.map((vector) => [vector.id, meaningOf(vector)]))
  return old
    .filter((vector) => !isDeepStrictEqual(meaningOf(vector), meanings.get(vector.id)))
    .map(({ id }) => id)
}

const bugsPage = (vectors: readonly Vector[]): string => {
  const rows = gallery.map(({ name, section, symptom, seenIn }) => {
    const ids = vectors.filter(({ bugs }) => bugs.includes(name)).map(({ id }) => id)
    return [name, section, symptom, seenIn, ids.slice(0, 3).join(', ') || 'none']
  })
  const intro =
    'Written by `npm run generate -- vectors`. Each has a run in [the gallery](../../docs/BugGallery.md), and most show in a single step too.'
  return `# The known bugs\n\n${intro}\n\n${table(['bug', 'section', 'symptom', 'seen in', 'first vectors'], rows)}\n`
}

const byId = new Intl.Collator('en', { numeric: true })

/**
 * The texts of the files, by their paths from the folder.
 *
 * @throws Error where a goal has neither a vector nor an excuse, or a kept vector would change its meaning
 */
export const vectorFiles = (kept: readonly Vector[] = published()): ReadonlyMap<string, string> => {
  const inOrder = <A extends { id: string }>(all: readonly A[]) =>
    all.toSorted((a, b) => byId.compare(a.id, b.id))
  const old = inOrder(kept).map(chosenOf)
  const known = coverageOf(old)
  const chosen = known.open.length === 0 ? old : inOrder(search(old, known.open))
  const coverage = chosen === old ? known : coverageOf(chosen)
  const vectors = chosen.map(vectorOf)
  const flaws = [
    ...flawsOf(coverage),
    ...changed(kept, vectors).map((id) => `${id} would change its meaning, which takes a v2`),
  ]
  if (flaws.length > 0) throw new Error(flaws.join('\n'))
  const sections = new Set(vectors.map(({ section }) => section))
  return new Map([
    ...[...sections].map(
      (one) =>
        [`v1/${one}.json`, textOf(vectors.filter(({ section }) => section === one))] as const,
    ),
    ['v1.schema.json', `${JSON.stringify(schema, null, 2)}\n`],
    ['coverage.md', pageOf(coverage)],
    ['bugs.md', bugsPage(vectors)],
  ])
}
