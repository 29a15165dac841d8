/**
 * Renders the HTML report's detail panel for one step: the acting server's variables and a summary
 * of every server.
 */
import { isAlwaysShown } from '../alwaysShown.ts'
import type { RecentHistory, RecentStep, ServerSummary } from '../../check/RecentHistory.ts'
import { plural } from '../Format.ts'
import { element, textOf, type Markup } from '../Markup.ts'

/**
 * Renders the end of a log as one cell per entry, labeled and colored by term. Committed entries
 * are underlined, and entries that the trace does not determine appear as "?".
 *
 * @param maxEntries the maximum number of entries to show
 */
export const logStrip = (
  { lastEntries, entriesBefore, sureUpTo, commitIndex }: ServerSummary,
  maxEntries = lastEntries.length,
): Markup => {
  const omitted = entriesBefore + Math.max(0, lastEntries.length - maxEntries)
  return element(
    'span',
    { class: 'log' },
    ...(omitted === 0 ? [] : [element('i', {}, `${omitted} …`)]),
    ...lastEntries.slice(omitted - entriesBefore).map(({ term }, k) => {
      const isCommitted = omitted + k < commitIndex
      const isKnown = omitted + k < sureUpTo
      const name = isKnown ? `t${term % 8}${isCommitted ? ' c' : ''}` : 't0'
      return element('b', { class: name }, isKnown ? String(term) : '?')
    }),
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

const serverRow = (id: string, server: ServerSummary, isActing: boolean): Markup =>
  element(
    'tr',
    { class: isActing ? 'acts' : undefined },
    element('th', { scope: 'row' }, id),
    element('td', {}, server.role),
    element('td', { class: 'number' }, String(server.currentTerm)),
    element('td', { class: 'number' }, String(server.commitIndex)),
    element('td', {}, logStrip(server)),
  )

const heading = (text: string): Markup => element('th', { scope: 'col' }, text)

const cluster = (recent: RecentHistory, at: number): Markup =>
  element(
    'table',
    { class: 'servers' },
    element('tr', {}, ...['server', 'role', 'term', 'commit', 'log (entry terms)'].map(heading)),
    ...[...serversAt(recent, at)].map(([id, server]) =>
      serverRow(id, server, id === recent.steps[at]?.server),
    ),
  )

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
    element('h3', {}, `All servers ${when} this line`),
    cluster(recent, at),
    element('h3', {}, 'Trace line'),
    element('pre', {}, logged),
  )
}
