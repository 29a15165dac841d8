/** What is known at one step: of the server that took it in full, of all others in short. */
import { isEssential } from '../essential.ts'
import type { Recent, RecentStep, ShownServer } from '../../check/Recent.ts'
import { element, textOf, type Markup } from '../Markup.ts'

/**
 * The end of a log: the term of each entry, in that term's colour; what is committed is underlined.
 *
 * @param most how many entries, of those that are known
 */
export const logStrip = (
  { lastEntries, entriesBefore, sureUpTo, commitIndex }: ShownServer,
  most = lastEntries.length,
): Markup => {
  const left = entriesBefore + Math.max(0, lastEntries.length - most)
  return element(
    'span',
    { class: 'log' },
    ...(left === 0 ? [] : [element('i', {}, `${left} …`)]),
    ...lastEntries.slice(left - entriesBefore).map(({ term }, k) => {
      const isCommitted = left + k < commitIndex
      const isSure = left + k < sureUpTo
      const name = isSure ? `t${term % 8}${isCommitted ? ' c' : ''}` : 't0'
      return element('b', { class: name }, isSure ? String(term) : '?')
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

/** The variables that a step changed, with their values before. */
export const changes = ({ before, after = before }: RecentStep): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(before.variables).filter(([name, value]) => after.variables[name] !== value),
  )

const variables = (step: RecentStep): readonly Markup[] => {
  const { variables: values } = step.after ?? step.before
  const changed = changes(step)
  const all = Object.entries(values)
  const isShown = (name: string): boolean => isEssential(name) || changed.has(name)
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
      element('summary', {}, `${others.length} more variables, unchanged`),
      element('pre', {}, textOf(others.map(([name, value]) => `${name} = ${value}`))),
    ),
  ]
}

/** Each server as it is after a step. */
export const serversAt = (recent: Recent, at: number): ReadonlyMap<string, ShownServer> => {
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

const serverRow = (id: string, server: ShownServer, acts: boolean): Markup =>
  element(
    'tr',
    { class: acts ? 'acts' : undefined },
    element('th', { scope: 'row' }, id),
    element('td', {}, server.role),
    element('td', { class: 'number' }, String(server.currentTerm)),
    element('td', { class: 'number' }, String(server.commitIndex)),
    element('td', {}, logStrip(server)),
  )

const heading = (text: string): Markup => element('th', { scope: 'col' }, text)

const cluster = (recent: Recent, at: number): Markup =>
  element(
    'table',
    { class: 'servers' },
    element('tr', {}, ...['server', 'role', 'term', 'commit', 'log, by term'].map(heading)),
    ...[...serversAt(recent, at)].map(([id, server]) =>
      serverRow(id, server, id === recent.steps[at]?.server),
    ),
  )

/**
 * @param explanation what is wrong with the step, if something is
 */
export const panel = (recent: Recent, at: number, explanation: Markup | undefined): Markup => {
  const step = recent.steps[at]
  if (step === undefined) throw new Error(`there is no step ${at}`)
  const { line, server, actions, after, states, logged } = step
  const when = after === undefined ? 'before' : 'after'
  const choice = states > 1 ? ` (one of ${states} states that fit what was logged)` : ''
  return element(
    'section',
    { class: 'panel', tabindex: 0, 'aria-label': `Line ${line}` },
    element(
      'h2',
      {},
      `Line ${line}: ${server}${actions.length === 0 ? '' : `, ${actions.join(', ')}`}`,
    ),
    ...(explanation === undefined ? [] : [explanation]),
    element('h3', {}, `${server} ${when} the line${choice}`),
    ...variables(step),
    element('h3', {}, `All servers ${when} the line`),
    cluster(recent, at),
    element('h3', {}, 'The line as it was logged'),
    element('pre', {}, logged),
  )
}
