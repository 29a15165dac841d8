/**
 * Tests that the checker compares every action argument in the trace format. For each action, it
 * takes the shortest generated trace that ends in that action and changes one argument at a time.
 */
import test from 'ava'
import { type ActionName, actions } from '../../../src/raft/Actions.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { ACTIONS, TraceLine, type ObservedArguments } from '../../../src/trace/RaftTrace.ts'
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
  return { j: other, n: n + 1, v: 'other', c: c + 1, N: N + 1, newVoters: otherVoters }
}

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
