/**
 * Renders the HTML report's detail panel for one step: the acting server's variables and a summary
 * of every server.
 */
import { isAlwaysShown } from '../AlwaysShown.ts'
import type { RecentHistory, RecentStep, ServerSummary } from '../../check/RecentHistory.ts'
import { plural } from '../Format.ts'
import { element, textOf, type Markup } from '../Markup.ts'

/** The steps to show, and the short label of each server. */
export interface LabeledHistory extends RecentHistory {
  readonly labelOf: (server: string) => string
}

const UNKNOWN = '?'

/** Returns a server's variables in TLA+ syntax, with "?" for those that the trace does not determine. */
export const knownVariables = ({
  variables,
  unsure,
}: ServerSummary): Readonly<Record<string, string>> => ({
  ...variables,
  ...Object.fromEntries(
    unsure
      .map((name) => (name === 'stored' ? 'durableIndex' : name))
      .filter((name) => name in variables)
      .map((name) => [name, UNKNOWN]),
  ),
})

/** Formats a server's role, term or commitIndex, or returns "?" if the trace does not determine it. */
export const showKnown = (
  server: ServerSummary,
  name: 'role' | 'currentTerm' | 'commitIndex',
): string => (server.unsure.includes(name) ? UNKNOWN : String(server[name]))

/** Returns the indexes of a log's last entries. */
const indexesOf = ({ lastEntries, entriesBefore }: ServerSummary): readonly number[] =>
  lastEntries.map((_, k) => entriesBefore + k + 1)

/**
 * Renders a log entry, labeled and colored by term, and underlined if it is committed. It appears as
 * "?" if the trace does not determine it, and as "…" if it precedes the log's last entries.
 */
const entryAt = (server: ServerSummary, index: number): Markup | string => {
  if (index <= server.entriesBefore) return '…'
  const entry = server.lastEntries[index - server.entriesBefore - 1]
  if (entry === undefined) return ''
  if (index > server.sureUpTo) return element('b', { class: 't0' }, UNKNOWN)
  const name = `t${entry.term % 8}${index <= server.commitIndex ? ' c' : ''}`
  return element('b', { class: name }, String(entry.term))
}

/** Renders the last three entries of a log, after the number of entries that precede them. */
export const logStrip = (server: ServerSummary): Markup => {
  const indexes = indexesOf(server).slice(-3)
  const omitted = server.entriesBefore + server.lastEntries.length - indexes.length
  return element(
    'span',
    { class: 'log' },
    ...(omitted === 0 ? [] : [element('i', {}, `${omitted} …`)]),
    ...indexes.map((index) => entryAt(server, index)),
  )
}

const variableRow = (name: string, value: string, before: string | undefined): Markup =>
  element(
    'tr',
    { class: before === undefined ? undefined : 'changed' },
    element('th', { scope: 'row' }, name),
    element(
      'td',
      {},
      value,
      ...(before === undefined ? [] : [element('small', {}, `was ${before}`)]),
    ),
  )

/** Returns the variables that a step changed, each mapped to its previous value. */
export const changes = ({ before, after = before }: RecentStep): ReadonlyMap<string, string> => {
  const values = knownVariables(after)
  return new Map(
    Object.entries(knownVariables(before)).filter(([name, value]) => values[name] !== value),
  )
}

const variables = (step: RecentStep): readonly Markup[] => {
  const values = knownVariables(step.after ?? step.before)
  const changed = changes(step)
  const all = Object.entries(values)
  const isShown = (name: string): boolean => isAlwaysShown(name) || changed.has(name)
  const others = all.filter(([name]) => !isShown(name))
  return [
    element(
      'table',
      { class: 'variables' },
      ...all
        .filter(([name]) => isShown(name))
        .map(([name, value]) => variableRow(name, value, changed.get(name))),
    ),
    element(
      'details',
      {},
      element('summary', {}, plural(others.length, 'unchanged variable')),
      element('pre', {}, textOf(others.map(([name, value]) => `${name} = ${value}`))),
    ),
  ]
}

/** Returns each server's state after the step at index `at`, keyed by server ID. */
export const serversAt = (
  recent: RecentHistory,
  at: number,
): ReadonlyMap<string, ServerSummary> => {
  const { servers, steps, now } = recent
  return new Map(
    servers.flatMap((id) => {
      const last = steps.slice(0, at + 1).findLast(({ server }) => server === id)
      const next = steps.find(({ server }) => server === id)
      const known = last === undefined ? (next?.before ?? now[id]) : (last.after ?? last.before)
      return known === undefined ? [] : [[id, known] as const]
    }),
  )
}

/** Returns the log indexes to show: the eight highest, and the last one of each shorter log. */
const columnsOf = (servers: readonly ServerSummary[]): readonly number[] => {
  const ends = servers.map(({ entriesBefore, lastEntries }) => entriesBefore + lastEntries.length)
  const all = [...new Set([...servers.flatMap(indexesOf), ...ends])].toSorted((a, b) => a - b)
  return all.filter((index, k) => index > 0 && (k >= all.length - 8 || ends.includes(index)))
}

/** Renders one row per server, with the logs aligned by index. */
const cluster = (recent: LabeledHistory, at: number): Markup => {
  const servers = serversAt(recent, at)
  const columns = columnsOf([...servers.values()])
  const headings = ['server', 'role', 'term', 'commit', ...columns.map(String)]
  return element(
    'table',
    { class: 'servers log' },
    element('tr', {}, ...headings.map((text) => element('th', { scope: 'col' }, text))),
    ...[...servers].map(([id, server]) =>
      element(
        'tr',
        { class: id === recent.steps[at]?.server ? 'acts' : undefined },
        element('th', { scope: 'row', title: id }, recent.labelOf(id)),
        element('td', {}, showKnown(server, 'role')),
        element('td', { class: 'number' }, showKnown(server, 'currentTerm')),
        element('td', { class: 'number' }, showKnown(server, 'commitIndex')),
        ...columns.map((index) => element('td', {}, entryAt(server, index))),
      ),
    ),
  )
}

/**
 * Renders the detail panel for the step at index `at`. Throws if there is no such step.
 *
 * @param explanation the explanation of the findings at the step, if there are any
 */
export const panel = (
  recent: LabeledHistory,
  at: number,
  explanation: Markup | undefined,
): Markup => {
  const step = recent.steps[at]
  if (step === undefined) throw new Error(`no step at index ${at}`)
  const { line, server, actions, after, states, logged } = step
  const when = after === undefined ? 'before' : 'after'
  const choice = states > 1 ? ` (one of ${states} possible states)` : ''
  return element(
    'section',
    { class: 'panel', tabindex: 0, 'aria-label': `Line ${line}` },
    element(
      'h2',
      {},
      `Line ${line}: ${recent.labelOf(server)}${actions.length === 0 ? '' : `, ${actions.join(', ')}`}`,
    ),
    ...(explanation === undefined ? [] : [explanation]),
    element('h3', {}, `${recent.labelOf(server)} ${when} this line${choice}`),
    ...variables(step),
    element('h3', {}, `All servers ${when} this line, with the term at each log index`),
    cluster(recent, at),
    element('h3', {}, 'Trace line'),
    element('pre', {}, logged),
  )
}
