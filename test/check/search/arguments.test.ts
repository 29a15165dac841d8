/**
 * Tests that the checker compares every action argument in the trace format. For each action, it
 * takes the shortest generated trace that ends in that action and changes one argument at a time.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { type ActionName, actions } from '../../../src/raft/Actions.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import {
  ACTIONS,
  TraceHeader,
  TraceLine,
  type ObservedArguments,
} from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { firstFinding } from '../TestTraces.ts'
import { PACKAGE_ROOT } from '../../../src/cli/io/PackagePaths.ts'

const traces = fileURLToPath(new URL('traces/', PACKAGE_ROOT))
const files = readdirSync(traces, { recursive: true, encoding: 'utf8' })

const argumentsOf = (action: ActionName): readonly string[] =>
  actions[action].parameters.filter((name) => name !== 'i' && name !== 'm')

/** Returns the shortest generated trace whose last line takes `action`. */
const runTo = (action: ActionName) => {
  const file = files.find((name) => name.endsWith(`/${action}.ndjson`)) ?? ''
  const [first, ...rest] = readFileSync(`${traces}${file}`, 'utf8').trim().split('\n')
  const header: unknown = JSON.parse(first ?? '')
  const lines = rest.map((text): unknown => JSON.parse(text))
  if (!TraceHeader.is(header) || !lines.every(TraceLine.is))
    throw new Error(`${file} is not a valid trace`)
  return { header, lines }
}

const others = ({ args = {} }: TraceLine, servers: readonly string[]): ObservedArguments => {
  const { j, n = 0, c = 0, N = 0 } = args
  const other = servers.find((id) => id !== j) ?? ''
  return { j: other, n: n + 1, v: 'other', c: c + 1, N: N + 1, newVoters: servers }
}

test('a line no longer matches if any one of its action arguments is changed', async (t) => {
  const machineFor = createSpecCache(await raftSpecification())
  for (const action of ACTIONS.filter((name) => argumentsOf(name).length > 0)) {
    const { header, lines } = runTo(action)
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
