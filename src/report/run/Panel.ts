/**
 * Renders the HTML report's detail panel for one step: the acting server's variables and a summary
 * of every server.
 */
import { isAlwaysShown } from '../AlwaysShown.ts'
import type { RecentHistory, RecentStep, ServerSummary } from '../../check/RecentHistory.ts'
import { plural } from '../Format.ts'
import { element, textOf, type Markup } from '../Markup.ts'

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
  if (index > server.sureUpTo) return element('b', { class: 't0' }, '?')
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
export const changes = ({ before, after = before }: RecentStep): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(before.variables).filter(([name, value]) => after.variables[name] !== value),
  )

const variables = (step: RecentStep): readonly Markup[] => {
  const { variables: values } = step.after ?? step.before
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
const cluster = (recent: RecentHistory, at: number): Markup => {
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
        element('th', { scope: 'row' }, id),
        element('td', {}, server.role),
        element('td', { class: 'number' }, String(server.currentTerm)),
        element('td', { class: 'number' }, String(server.commitIndex)),
        ...columns.map((index) => element('td', {}, entryAt(server, index))),
      ),
    ),
  )
}

/**
 * Renders the detail panel for the step at index `at`. Throws if there is no such step.
 *
 * @param explanation the explanation of the step's failure, if it failed
 */
export const panel = (
  recent: RecentHistory,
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
      `Line ${line}: ${server}${actions.length === 0 ? '' : `, ${actions.join(', ')}`}`,
    ),
    ...(explanation === undefined ? [] : [explanation]),
    element('h3', {}, `${server} ${when} this line${choice}`),
    ...variables(step),
    element('h3', {}, `All servers ${when} this line, with the term at each log index`),
    cluster(recent, at),
    element('h3', {}, 'Trace line'),
    element('pre', {}, logged),
  )
}
