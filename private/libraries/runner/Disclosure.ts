/**
 * Searches published files for the details of bugs that are not public upstream. It finds copies of
 * our descriptions, reports, reproducers and traces, but it cannot recognize a paraphrase.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { LIBRARIES } from './Libraries.ts'
import type { Library, LibraryBug } from './Library.ts'

const TRACES = 'private/traces'

/** The saved traces that the documentation uses. They show no bug, a public one, or our own. */
const PUBLIC_TRACES = ['etcd-3.7.0-trace-log', 'lab-vote-forgotten', 'pysyncobj-0.3.11-169']

/** The number of consecutive words that count as a quotation of a bug's description. */
const QUOTE_WORDS = 10

/** The number of characters around a library's name that count as a statement about the library. */
const NEARBY = 120

/** Reduces text to lowercase words, so that Markdown, HTML and JavaScript strings compare equal. */
const wordsOf = (text: string): string =>
  ` ${text} `
    .replace(/<\/?(?:a|code|em|span|strong)\b[^<>]*>|&#?\w+;|\\(?:n|u[\da-f]{4})/gi, ' ')
    .replace(/[^a-z\d]+/gi, ' ')
    .toLowerCase()

const quotesOf = (text: string): readonly string[] => {
  const words = wordsOf(text).trim().split(' ')
  return words.slice(QUOTE_WORDS - 1).map((_, k) => words.slice(k, k + QUOTE_WORDS).join(' '))
}

const headingOf = (file: string): readonly string[] =>
  existsSync(file) ? readFileSync(file, 'utf8').split('\n', 1) : []

/** Returns the phrases that identify a bug wherever they appear. */
const phrasesOf = ({ title, details, code, report }: LibraryBug): readonly string[] =>
  [
    title,
    ...quotesOf(details),
    ...(code.match(/\w+\.\w+:\d+(-\d+)?/g) ?? []),
    ...(report === undefined ? [] : [report, ...headingOf(`private/reports/${report}.md`)]),
  ].map(wordsOf)

/** Returns the name of each private trace, and its last lines, which survive a new name or header. */
const tracePhrases = (): readonly string[] =>
  readdirSync(TRACES)
    .filter((file) => !PUBLIC_TRACES.some((name) => file === `${name}.ndjson`))
    .flatMap((file) => {
      const lines = readFileSync(join(TRACES, file), 'utf8').trim().split('\n').slice(1)
      return [file, lines.slice(-5).join('\n')]
    })
    .map(wordsOf)

/** Divides each matching file into phrases of `size` words, so any excerpt twice as long has one. */
const excerptsIn = (directory: string, names: RegExp, size: number): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => names.test(file))
    .flatMap((file) => {
      const words = wordsOf(readFileSync(join(directory, file), 'utf8').replace(/]\(\S+\)/g, ''))
      return words.match(new RegExp(`( \\w+){${size}}`, 'g')) ?? [words]
    })
    .map(wordsOf)

/** Returns phrases from all reports and reproducers. Even a public bug's can say more than upstream. */
const reportPhrases = (): readonly string[] => [
  ...excerptsIn('private/reports', /(?<!README)\.md$/, 15),
  ...LIBRARIES.flatMap(({ id }) =>
    excerptsIn(`private/libraries/${id}/reproducers`, /\.(patch|c|go|java|py|rs)$/, 40),
  ),
]

/** Returns the passages around a library's name, except where the name is part of an issue's. */
const passagesAbout = ({ id, name }: Library, text: string): readonly string[] =>
  [...text.matchAll(new RegExp(`\\b(${name}|${id})\\b(?![#@/]|-io/)`, 'gi'))].map(({ index }) =>
    text.slice(Math.max(0, index - NEARBY), index + NEARBY),
  )

/** Returns true if a word is a gallery test, safety rule or unexplained deviation that shows a bug. */
const isSymptom = (word: string, { pattern, galleryTests = [] }: LibraryBug): boolean =>
  /^[A-Z]/.test(word) && (galleryTests.includes(word) || pattern?.test(word) === true)

/** Returns a function that lists the undisclosed details in a text. */
export const detailFinder = (libraries: readonly Library[] = LIBRARIES) => {
  const bugs = libraries.flatMap((library) => library.bugs)
  const phrasesIf = (isPublic: boolean): readonly string[] =>
    bugs.filter((bug) => bug.isPublic === isPublic).flatMap(phrasesOf)
  const allowed = new Set(phrasesIf(true))
  const published = wordsOf(
    bugs.map((bug) => (bug.isPublic ? `${bug.title} ${bug.details} ${bug.status}` : '')).join(),
  )
  const phrases = [
    ...phrasesIf(false).filter((each) => !allowed.has(each)),
    ...tracePhrases(),
    ...reportPhrases().filter((each) => !published.includes(each)),
  ]
  const sought = [...new Set(phrases)].map((phrase) => ({ phrase, parts: phrase.split(' ') }))
  return (text: string): readonly string[] => {
    const words = wordsOf(text)
    // Most phrases have a word that the text lacks, which saves a scan of the text.
    const vocabulary = new Set(words.split(' '))
    const quoted = sought
      .filter(
        ({ phrase, parts }) => parts.every((it) => vocabulary.has(it)) && words.includes(phrase),
      )
      .map(({ phrase }) => phrase.trim())
    const symptoms = libraries.flatMap((library) =>
      passagesAbout(library, text)
        .flatMap((passage) => passage.match(/\w+(\.[\w-]+)?/g) ?? [])
        .filter((word) => library.bugs.some((bug) => !bug.isPublic && isSymptom(word, bug)))
        .map((word) => `${word} near ${library.name}`),
    )
    return [...quoted, ...symptoms]
  }
}

/** Returns the text of a file. For a binary file, omits the short pieces between null bytes. */
const textOf = (file: string): string => {
  const content = readFileSync(file, 'latin1')
  return content.includes('\0')
    ? (content.match(/(?<![^\0])[^\0]{64}[^\0]*/g) ?? []).join('\n')
    : content
}

/** Returns a message for each undisclosed detail in the names and contents of a directory's files. */
export const undisclosedDetailsIn = (
  directory: string,
  libraries = LIBRARIES,
): readonly string[] => {
  const find = detailFinder(libraries)
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .flatMap((file) => find(`${file}\n${textOf(file)}`).map((detail) => `${file}: ${detail}`))
}

/** A positive control: the public bugs marked as undisclosed, which a search must then report. */
export const PUBLIC_AS_UNDISCLOSED: readonly Library[] = LIBRARIES.map((library) => ({
  ...library,
  bugs: library.bugs.filter(({ isPublic }) => isPublic).map((bug) => ({ ...bug, isPublic: false })),
}))
