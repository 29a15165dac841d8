/** Formats the results of `check` and `fuzz` as GitHub Actions annotations and a Markdown job summary. */
import { count, plural } from './Format.ts'
import { showVerdictCounts } from './Check.ts'
import { MAX_SHOWN_WARNINGS, showProgressWarning } from './Progress.ts'
import { mostSeriousFirst } from './ReportSection.ts'
import { showPlace, type TraceOutcome } from './TraceOutcome.ts'
import { sanitizeLine } from './Sanitize.ts'

/**
 * Size limits for report excerpts, in lines and characters per line. The full report is in the
 * output of the workflow step.
 */
const ANNOTATION_LIMITS = { lines: 12, width: 300 }
const EXPLANATION_LIMITS = { lines: 60, width: 500 }
/** These limits keep the job summary under 1 MiB, the largest size that GitHub accepts. */
const MAX_EXPLANATIONS = 10
const MAX_ROWS = 100

const truncate = (text: readonly string[], { lines, width }: typeof ANNOTATION_LIMITS): string => {
  const kept = text.slice(0, lines).map((line) => {
    return sanitizeLine(line.length > width ? `${line.slice(0, width)} ...` : line)
  })
  return [...kept, ...(text.length > lines ? ['...'] : [])].join('\n')
}

const escapeData = (text: string): string => text.replace(/%/g, '%25').replace(/\n/g, '%0A')

const escapeProperty = (text: string): string =>
  escapeData(sanitizeLine(text)).replace(/:/g, '%3A').replace(/,/g, '%2C')

interface Annotation {
  readonly level: 'warning' | 'error'
  readonly title: string
  readonly path: string | undefined
  readonly line: number | undefined
  readonly text: readonly string[]
}

const commandOf = ({ level, title, path, line, text }: Annotation): string => {
  const properties = [
    ...(path === undefined ? [] : [`file=${escapeProperty(path)}`]),
    ...(path === undefined || line === undefined ? [] : [`line=${line}`]),
    `title=${escapeProperty(`raft-conformance: ${title}`)}`,
  ]
  return `::${level} ${properties.join(',')}::${escapeData(truncate(text, ANNOTATION_LIMITS))}\n`
}

/** Returns a file's path in the repository, or undefined for standard input. */
type PathOf = (file: string) => string | undefined

const verdictAnnotation = (
  { verdict, file, line, text }: TraceOutcome,
  pathOf: PathOf,
): Annotation => {
  const level = verdict === 'inconclusive' || verdict === 'empty' ? 'warning' : 'error'
  return { level, title: verdict, path: pathOf(file), line, text }
}

const progressAnnotations = (
  { warnings = [] }: TraceOutcome,
  pathOf: PathOf,
): readonly Annotation[] =>
  warnings.slice(0, MAX_SHOWN_WARNINGS).map((warning) => {
    const { file, line } = warning.since
    const text = showProgressWarning(warning)
    return { level: 'warning', title: 'stuck', path: pathOf(file), line, text }
  })

/** The runner keeps this many errors and this many warnings of a step, and drops the later ones. */
const MAX_ANNOTATIONS = 10

/**
 * Returns the workflow commands that annotate the traces, each with a trailing newline, most serious
 * first. A failed or unusable trace is an error. An inconclusive trace, a stall and an empty trace are
 * warnings, in that order. A last line counts the annotations that the runner would have dropped.
 */
export const annotationsOf = (outcomes: readonly TraceOutcome[], pathOf: PathOf): string => {
  const sorted = mostSeriousFirst(outcomes)
  const ofVerdicts = (...verdicts: readonly TraceOutcome['verdict'][]): readonly Annotation[] =>
    sorted
      .filter(({ verdict }) => verdicts.includes(verdict))
      .map((outcome) => verdictAnnotation(outcome, pathOf))
  const errors = ofVerdicts('failed', 'unusable')
  const warnings = [
    ...ofVerdicts('inconclusive'),
    ...sorted.flatMap((outcome) => progressAnnotations(outcome, pathOf)),
    ...ofVerdicts('empty'),
  ]
  const kept = [errors, warnings].flatMap((level) => level.slice(0, MAX_ANNOTATIONS))
  const omitted = errors.length + warnings.length - kept.length
  const notice = `${plural(omitted, 'more result')} not annotated, because GitHub shows only ${MAX_ANNOTATIONS} errors and ${MAX_ANNOTATIONS} warnings\n`
  return kept.map(commandOf).join('') + (omitted > 0 ? notice : '')
}

/** Escapes a string so that Markdown renders it literally. */
const escapeMarkdown = (text: string): string =>
  sanitizeLine(text).replace(/[\\`*_{}[\]<>()#!|~&$@]/g, String.raw`\$&`)

/** Wraps text in a Markdown code fence that is longer than any run of backticks in the text. */
const fenced = (text: string): string => {
  const longest = Math.max(2, ...(text.match(/`+/g) ?? []).map((run) => run.length))
  const fence = '`'.repeat(longest + 1)
  return `${fence}text\n${text}\n${fence}`
}

const row = (outcome: TraceOutcome): string =>
  `| ${escapeMarkdown(showPlace(outcome))} | ${escapeMarkdown(truncate([outcome.headline], { lines: 1, width: 200 }))} | ${count(outcome.events)} |`

/**
 * Returns a Markdown job summary: a table with one row per trace, failures first, followed by the
 * explanations for traces that did not pass, by any `unmet` requirement, and by the `coverage` of all traces.
 */
export const summaryOf = (
  outcomes: readonly TraceOutcome[],
  coverage: readonly string[] = [],
  unmet?: TraceOutcome,
  title = 'Raft traces',
): string => {
  const sorted = mostSeriousFirst(outcomes)
  const explained = sorted.filter(({ verdict }) => verdict !== 'passed').slice(0, MAX_EXPLANATIONS)
  const omitted = sorted.length - MAX_ROWS
  return [
    `### ${title}: ${showVerdictCounts(sorted.map(({ verdict }) => verdict))}${unmet === undefined ? '' : '; `--require` was not met'}`,
    '',
    '| trace | verdict | events |',
    '|---|---|---:|',
    ...sorted.slice(0, MAX_ROWS).map(row),
    ...(omitted > 0 ? ['', `and ${plural(omitted, 'more trace')}`] : []),
    ...explained
      .concat(unmet ?? [])
      .flatMap((outcome) => [
        '',
        `#### ${escapeMarkdown(showPlace(outcome))}`,
        '',
        fenced(truncate(outcome.text, EXPLANATION_LIMITS)),
      ]),
    ...(coverage.length === 0
      ? []
      : ['', '#### Coverage', '', fenced(coverage.map(sanitizeLine).join('\n'))]),
    '',
    '',
  ].join('\n')
}
