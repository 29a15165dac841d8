/**
 * Matches the restart after a step that a crash interrupted (`"interrupted": true`). The specification's
 * steps are atomic, so the search takes the whole step, and then an ordinary Restart from each state
 * that has all, none or some of the step's writes.
 */
import { sameState } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { LOG_FIELDS } from '../observed/Observation.ts'
import { isSuspicious } from '../principles/Deviations.ts'
import { type CheckContext, createLineSearch, rootNode } from './CheckContext.ts'
import { missingRestartField } from './LostLines.ts'
import { mayHaveSent, partialWrites } from './PartialWrites.ts'
import { type SearchNode, withDeviations } from './Path.ts'
import { type LineSearchOptions, type LineSearchResult, searchLine } from './Search.ts'

/** An interrupted step without its Restart. */
export interface InterruptedStep {
  readonly line: TraceLine
  /** The server's possible states before the step. */
  readonly before: readonly State[]
}

interface RestartSearch {
  readonly context: CheckContext
  /** The line that ends with the Restart. */
  readonly line: TraceLine
  readonly options: LineSearchOptions
}

/** With more partly written states than this, the search gives up and the line is inconclusive. */
const MAX_PARTIAL_STATES = 1_000

/** Returns true if a line ends with the Restart after an interrupted step. */
export const endsInterruptedStep = (line: TraceLine): boolean =>
  line.interrupted === true && namesOf(line).at(-1) === 'Restart'

/** Returns an interrupted step without its Restart. If it sent nothing, the whole step may send anything. */
const inputOf = (line: TraceLine): TraceLine => {
  const { server, args, message, shortened, sent = [] } = line
  const actions = namesOf(line).slice(0, endsInterruptedStep(line) ? -1 : undefined)
  const [action] = actions
  return {
    server,
    ...(actions.length > 1 ? { actions } : action && { action }),
    ...(args && { args }),
    ...(message && { message }),
    ...(shortened && { shortened }),
    ...(sent.length > 0 && { sent }),
  }
}

/** Returns the options for the step. In a search for the closest path, only the Restart may mismatch. */
const stepOptions = ({ options }: RestartSearch): LineSearchOptions => ({
  ...options,
  strategy: { ...options.strategy, mayMismatch: false },
})

const emptyPaths = ({ context, line }: RestartSearch, states: readonly State[]) =>
  states.map((state) => rootNode(createLineSearch(context, line, 0), state))

const suspicions = ({ deviations }: SearchNode): number => deviations.filter(isSuspicious).length

const skipsStep = ({ actions }: SearchNode): number => Number(actions.length === 0)

/**
 * Sorts paths by preference. A step that writes nothing, such as a rejection, ends in the same state as
 * no step at all. Taking the step comes first, because its unlogged response may still arrive.
 */
const mildestFirst = (paths: readonly SearchNode[]): readonly SearchNode[] =>
  paths.toSorted(
    (a, b) =>
      suspicions(a) - suspicions(b) ||
      skipsStep(a) - skipsStep(b) ||
      a.deviations.length - b.deviations.length,
  )

/** Extends each path with a Restart that leads to the line's state. */
const restartAfter = (
  { context, line, options }: RestartSearch,
  paths: readonly SearchNode[],
): LineSearchResult => {
  const byEnd = new Map<State, SearchNode>()
  for (const path of mildestFirst(paths)) if (!byEnd.has(path.state)) byEnd.set(path.state, path)
  const found = searchLine(context, [...byEnd.keys()], line, options)
  const nodes = found.nodes.map((node) => {
    const { start, actions, sent, deviations } = byEnd.get(node.start) as SearchNode
    return {
      ...withDeviations(node, deviations),
      start,
      actions: [...actions, ...node.actions],
      sent: [...sent, ...node.sent],
    }
  })
  return { ...found, nodes }
}

/**
 * Searches for every way to complete a step, including any internal actions. The recovered log stands in
 * for the arguments that the step omits, such as the number of commands in a batch.
 */
const completeStep = (
  search: RestartSearch,
  before: readonly State[],
  input: TraceLine,
): Pick<LineSearchResult, 'nodes' | 'limitReached'> => {
  const { context, line } = search
  const options = stepOptions(search)
  const fields = Object.entries(line.state ?? {})
  const log = Object.fromEntries(fields.filter(([name]) => LOG_FIELDS.includes(name)))
  const unlogged = { commandSource: { ...input, state: line.state ?? {} } }
  const results = [
    searchLine(context, before, input, { ...options, unlogged }),
    searchLine(context, before, { ...input, state: log }, options),
  ]
  return {
    nodes: results.flatMap(({ nodes }) => nodes),
    limitReached: results.some(({ limitReached }) => limitReached),
  }
}

/**
 * Adds the restarts after only some of a step's writes, unless the line shows that there was no such restart.
 *
 * @param atomic the paths that take the step completely or not at all
 * @param complete returns the paths whose writes the crash may have interrupted
 */
const searchRestart = (
  search: RestartSearch,
  step: TraceLine,
  atomic: readonly SearchNode[],
  complete: () => Pick<LineSearchResult, 'nodes' | 'limitReached'>,
): LineSearchResult => {
  const { context, line } = search
  const whole = restartAfter(search, atomic)
  const isPartial = whole.nodes.every(({ mismatches }) => mismatches.length > 0)
  if (!isPartial && missingRestartField(context, line.state) === undefined) return whole
  const completed = complete()
  const paths = [...atomic]
  for (const path of mildestFirst(completed.nodes))
    for (const state of partialWrites(context, step, path, line.state ?? {})) {
      if (paths.length > MAX_PARTIAL_STATES) return { ...whole, limitReached: true }
      if (paths.some((known) => sameState(known.state, state))) continue
      const view = context.viewOf(state, path.server)
      const sent = path.sent.filter(
        (m) => step.sent !== undefined || mayHaveSent(m, view, path.view),
      )
      paths.push({ ...path, state, view, sent })
    }
  const { nodes, limitReached } = restartAfter(search, paths)
  return {
    ...whole,
    nodes,
    isPartial,
    limitReached: limitReached || (nodes.length === 0 && completed.limitReached),
  }
}

/** Matches a line that has both the interrupted step and the Restart. */
const searchStepAndRestart = (search: RestartSearch, states: readonly State[]) => {
  const { context, line } = search
  const { server, state = {}, sent } = line
  const input = inputOf(line)
  const hasSent = input.sent !== undefined
  const step = searchLine(context, states, input, stepOptions(search))
  // The server may have ignored a disabled action, but it cannot receive a message that was never sent.
  const isImpossible = hasSent || step.mismatches.some(({ _tag }) => _tag !== 'NotEnabled')
  if (step.nodes.length === 0 && isImpossible) return step
  const untouched = hasSent ? [] : emptyPaths(search, states)
  const restart = { server, action: 'Restart', state, sent: [] } as const
  const found = searchRestart(
    { ...search, line: restart },
    line,
    [...step.nodes, ...untouched],
    () => {
      const completed = completeStep(search, states, input)
      return { ...completed, nodes: [...completed.nodes, ...untouched] }
    },
  )
  return {
    ...found,
    nodes: sent?.length === 0 ? found.nodes.map((node) => ({ ...node, sent: [] })) : found.nodes,
    unchecked: step.unchecked,
    messages: step.messages,
    received: step.received,
    limitReached: step.limitReached || found.limitReached,
  }
}

/** Matches a Restart whose interrupted step is on the server's previous line, and led to `states`. */
const searchRestartAfterLine = (
  search: RestartSearch,
  states: readonly State[],
  { line, before }: InterruptedStep,
): LineSearchResult => {
  const matched = emptyPaths(search, states)
  return searchRestart(search, line, matched, () => {
    // The previous line has already consumed its message, and recorded its actions and sends.
    const context = { ...search.context, links: undefined }
    const { nodes, limitReached } = completeStep({ ...search, context }, before, inputOf(line))
    const repeated = nodes.map((node) => ({ ...node, actions: [], sent: [] }))
    // A step that deviated or omitted a send cannot be repeated, but its outcome is known.
    const isPaired = before.length === 1 || matched.length === 1
    const known = isPaired ? before.flatMap((start) => matched.map((it) => ({ ...it, start }))) : []
    return { nodes: [...repeated, ...known], limitReached }
  })
}

/**
 * Searches for paths that match a line for which `endsInterruptedStep` is true.
 *
 * @param previous the interrupted step, if it is on the server's previous line
 */
export const searchInterruptedStep = (
  context: CheckContext,
  states: readonly State[],
  line: TraceLine,
  options: LineSearchOptions,
  previous: InterruptedStep | undefined,
): LineSearchResult =>
  previous === undefined
    ? searchStepAndRestart({ context, line, options }, states)
    : searchRestartAfterLine({ context, line, options }, states, previous)
