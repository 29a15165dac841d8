import test from 'ava'
import { type ActionName, actions } from '../../../src/raft/Actions.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { attemptWithArguments } from '../../../src/check/search/Arguments.ts'
import {
  createCheckContext,
  createLineSearch,
  rootNode,
} from '../../../src/check/search/CheckContext.ts'
import { chain } from '../../../src/check/search/Moves.ts'
import type { SearchNode } from '../../../src/check/search/Path.ts'
import {
  ACTIONS,
  type TraceHeader,
  TraceLine,
  type ObservedArguments,
} from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { firstFinding } from '../TestTraces.ts'
import type { GeneratedTrace } from '../../../src/generate/GeneratedTrace.ts'
import {
  actionsMissingFrom,
  RUNS_FOR_EVERY_ACTION,
  tracesWithAllOptions,
} from '../../generate/RandomTraces.ts'
import { isFullRun, sweepSize } from '../../Sweep.ts'

const argumentsOf = (action: ActionName): readonly string[] =>
  actions[action].parameters.filter((name) => name !== 'i' && name !== 'm')

/** Returns the shortest prefix of a trace whose last line takes `action`. */
const runTo = (traces: readonly GeneratedTrace[], action: ActionName): GeneratedTrace => {
  const [shortest] = traces
    .map(({ header, lines }) => ({
      header,
      lines: lines.slice(0, lines.findIndex((line) => line.action === action) + 1),
    }))
    .filter(({ lines }) => lines.length > 0)
    .sort((a, b) => a.lines.length - b.lines.length)
  if (shortest === undefined) throw new Error(`no generated trace takes ${action}`)
  return shortest
}

const others = ({ args = {} }: TraceLine, servers: readonly string[]): ObservedArguments => {
  const { j, n = 0, c = 0, N = 0, newVoters } = args
  const other = servers.find((id) => id !== j) ?? ''
  const otherVoters = newVoters?.length === servers.length ? servers.slice(1) : servers
  return { j: other, n: n + 1, v: 'other', c: Number(c) + 1, N: N + 1, newVoters: otherVoters }
}

// For each action, this takes the shortest generated trace that ends in it.
test('a line no longer matches if any one of its action arguments is changed', async (t) => {
  const machineFor = createSpecCache(await raftSpecification())
  const traces = await tracesWithAllOptions(sweepSize(RUNS_FOR_EVERY_ACTION, 1))
  const skipped = isFullRun ? [] : actionsMissingFrom(traces)
  for (const action of ACTIONS.filter((name) => argumentsOf(name).length > 0)) {
    if (skipped.includes(action)) continue
    const { header, lines } = runTo(traces, action)
    const last = lines.at(-1)
    if (last === undefined) throw new Error(`the trace for ${action} has no lines`)
    const checker = createChecker(machineFor(header), header)
    t.is(firstFinding(checker, lines.slice(0, -1)).conformance, 'conforms', action)
    t.true(checker.lookAhead(last).explained, action)
    t.deepEqual(Object.keys(last.args ?? {}).sort(), [...argumentsOf(action)].sort(), action)
    const wrong: Readonly<Record<string, unknown>> = { ...others(last, header.servers) }
    for (const [name, value] of Object.entries(wrong))
      if (argumentsOf(action).includes(name)) {
        const changed: unknown = { ...last, args: { ...last.args, [name]: value } }
        if (!TraceLine.is(changed))
          throw new Error(`changing ${name} produced an invalid trace line`)
        t.false(checker.lookAhead(changed).explained, `${action} with a different ${name}`)
      }
  }
})

/**
 * Takes `actions` in a cluster of two, in which only s1 votes, and returns the numeric argument of each
 * way to take the last one. `args` are the arguments that the line logs.
 */
const numbersTried = async (args: ObservedArguments, ...actions: readonly ActionName[]) => {
  const header: TraceHeader = {
    format: 'raft-trace',
    version: 1,
    servers: ['s1', 's2'],
    initialVoters: ['s1'],
    options: ['SingleServerChanges'],
  }
  const spec = createSpecCache(await raftSpecification())(header)
  const context = createCheckContext(spec, header, {
    fullLogOf: ({ view }) => view.log,
    committed: () => spec.interner.empty,
    viewsOf: () => [],
  })
  const search = createLineSearch(context, { server: 's1', args }, 100)
  const reached = actions.reduce<readonly SearchNode[]>(
    (nodes, name) => chain(nodes, (node) => attemptWithArguments(search, node, name)),
    [rootNode(search, spec.initialStates()[0] ?? [])],
  )
  return reached.map(({ last }) => last?.args.at(-1))
}

const TWO_ENTRIES = ['Timeout', 'BecomeLeader', 'ClientRequest', 'ClientRequest'] as const

test('a numeric argument has its logged value, or else every value that enables the action', async (t) => {
  t.deepEqual(await numbersTried({ N: 1 }, ...TWO_ENTRIES, 'AdvanceCommitIndex'), [1])
  t.deepEqual(await numbersTried({}, ...TWO_ENTRIES, 'AdvanceCommitIndex'), [1, 2])
})

test('an action with two parameters besides the server gets both arguments', async (t) => {
  const steps = [...TWO_ENTRIES, 'AdvanceCommitIndex', 'AddLearner', 'AppendEntries'] as const
  t.deepEqual(await numbersTried({ N: 2, j: 's2', n: 0 }, ...steps), [0])
})
