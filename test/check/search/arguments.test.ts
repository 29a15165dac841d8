/**
 * Whatever argument the format takes with an action is compared. The shortest run to each action, which
 * the specification has made, gives it its arguments; with any other one it must not be explained.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { type ActionName, actions } from '../../../src/raft/Actions.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { raftMachines } from '../../../src/check/RaftMachine.ts'
import {
  ACTIONS,
  TraceHeader,
  TraceLine,
  type ObservedArguments,
} from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'

const traces = fileURLToPath(new URL('../../../../traces/', import.meta.url))
const files = readdirSync(traces, { recursive: true, encoding: 'utf8' })

const argumentsOf = (action: ActionName): readonly string[] =>
  actions[action].parameters.filter((name) => name !== 'i' && name !== 'm')

/** The shortest run to an action, which is its last line. */
const runTo = (action: ActionName) => {
  const file = files.find((name) => name.endsWith(`/${action}.ndjson`)) ?? ''
  const [first, ...rest] = readFileSync(`${traces}${file}`, 'utf8').trim().split('\n')
  const header: unknown = JSON.parse(first ?? '')
  const lines = rest.map((text): unknown => JSON.parse(text))
  if (!TraceHeader.is(header) || !lines.every(TraceLine.is)) throw new Error(`${file} is no trace`)
  return { header, lines }
}

const others = ({ args = {} }: TraceLine, servers: readonly string[]): ObservedArguments => {
  const { j, n = 0, c = 0, N = 0 } = args
  const other = servers.find((id) => id !== j) ?? ''
  return { j: other, n: n + 1, v: 'other', c: c + 1, N: N + 1, newVoters: servers }
}

test('an action with another argument than it had is not explained', async (t) => {
  const machineFor = raftMachines(await raftSpecification())
  for (const action of ACTIONS.filter((name) => argumentsOf(name).length > 0)) {
    const { header, lines } = runTo(action)
    const last = lines.at(-1)
    if (last === undefined) throw new Error(`no line of ${action}`)
    const checker = createChecker(machineFor(header), header)
    for (const [k, line] of lines.slice(0, -1).entries()) t.is(checker.line(line, k + 2), undefined)
    t.true(checker.outlook(last).explained, action)
    t.deepEqual(Object.keys(last.args ?? {}).sort(), [...argumentsOf(action)].sort(), action)
    const wrong: Readonly<Record<string, unknown>> = { ...others(last, header.servers) }
    for (const [name, value] of Object.entries(wrong))
      if (argumentsOf(action).includes(name)) {
        const changed: unknown = { ...last, args: { ...last.args, [name]: value } }
        if (!TraceLine.is(changed)) throw new Error(`no line: ${name}`)
        t.false(checker.outlook(changed).explained, `${action} with another ${name}`)
      }
  }
})
