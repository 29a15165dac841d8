import test from 'ava'
import * as io from 'io-ts'
import { startNode } from '../../src/node/Node.ts'
import { withPurityCheck } from '../../src/node/PurityCheck.ts'
import { memoryNetwork, memoryStorage, onLeader } from './Helpers.ts'

type State = Record<string, number[]>
type Update = (state: State, command: number) => unknown

/** Returns a machine that calls `update`, and hides any modification by returning a shallow copy. */
const machineOf = (update: Update, initial: State = { a: [0] }) => ({
  codecs: {
    state: io.record(io.string, io.array(io.number)),
    command: io.number,
    response: io.null,
  },
  initial,
  apply: (state: State, command: number) => {
    update(state, command)
    return { state: { ...state }, response: null }
  },
})

const countWarnings = (commands: number, update: Update, initial?: State): number => {
  let warnings = 0
  const machine = withPurityCheck(machineOf(update, initial), () => warnings++)
  for (let k = 1; k <= commands; k++) machine.apply(machine.initial, k)
  return warnings
}

test('each kind of modification causes one warning, and a pure apply causes none', (t) => {
  const updates: Update[] = [
    (state, k) => (state['a'] = [k]),
    (state) => (state['b'] = []),
    (state) => delete state['a'],
    (state, k) => state['a']?.push(k),
    (state, k) => state['a']?.fill(k),
  ]
  for (const update of updates) t.is(countWarnings(3, update), 1)
  t.is(
    countWarnings(3, () => undefined, { a: [NaN] }),
    0,
  )
})

test('a large state is sampled rarely, but sampling never ends', (t) => {
  const large = () => ({ a: Array<number>(50_000).fill(0) })
  const late: Update = (state, k) => k > 10 && state['a']?.push(k)
  t.is(countWarnings(40_000, late, large()), 0)
  t.is(countWarnings(60_000, late, large()), 1)
})

test('a server warns if apply modifies its argument', async (t) => {
  const warnings: string[] = []
  const node = await startNode({
    id: 's1',
    machine: machineOf((state, k) => state['a']?.push(k)),
    storage: memoryStorage({ cluster: 'c', id: 's1', initialVoters: ['s1'] }),
    transport: memoryNetwork().transport('s1'),
    electionTimeoutMs: 10,
    trace: '',
    warn: (warning) => warnings.push(warning),
  })
  t.teardown(node.stop)
  await onLeader([node], ({ propose }) => propose(1))
  t.regex(warnings.join(), /^apply modified the state that it was given/)
})
