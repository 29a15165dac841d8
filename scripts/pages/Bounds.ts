/** Generates the table of the models' bounds from their configuration files. */
import { parseConfig } from '../../src/tla/Embedding.ts'

type Read = (file: string) => string | undefined

const MODELS = 'spec/models'
const DIRECTORIES = ['conformance', 'safety', 'random']
const BOUNDS = ['Server', 'MaxTerm', 'MaxLog', 'MaxMessages', 'MaxCopies']
const HEADING = [
  '| Directory | Models | Servers | Terms | Entries | Messages | Copies |',
  '|---|--:|--:|--:|--:|--:|--:|',
]

/** Returns a model's value for each constant in BOUNDS. A set counts as its size. */
const boundsOf = (file: string, text: string): readonly number[] => {
  const { assignments } = parseConfig({ file, text })
  return BOUNDS.map((constant) => {
    const value = assignments.find(({ name }) => name.text === constant)?.value
    if (value?.kind === 'Set') return value.items.length
    if (value?.kind === 'Number') return value.value
    throw new Error(`${file}: expected a number or a set for ${constant}`)
  })
}

const rangeOf = (values: readonly number[]): string =>
  [...new Set([Math.min(...values), Math.max(...values)])].join('–')

/** Returns a Markdown table with the range of each bound, for each directory of cataloged models. */
export const boundsTable = (read: Read): string => {
  const names = ['expected.json', 'random/runs.json'].flatMap((catalog) =>
    Object.keys(JSON.parse(read(`${MODELS}/${catalog}`) ?? '{}') as object),
  )
  const rows = DIRECTORIES.flatMap((directory) => {
    const models = names.flatMap((name) => {
      const file = `${MODELS}/${directory}/${name}.cfg`
      const text = read(file)
      return text === undefined ? [] : [boundsOf(file, text)]
    })
    if (models.length === 0) return []
    const ranges = BOUNDS.map((_, k) => rangeOf(models.map((bounds) => bounds[k] ?? 0)))
    return [`| \`${MODELS}/${directory}\` | ${models.length} | ${ranges.join(' | ')} |`]
  })
  return ['', ...HEADING, ...rows, ''].join('\n')
}
