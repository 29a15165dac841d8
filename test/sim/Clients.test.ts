import test from 'ava'
import { optionsNamed } from '../../src/raft/Server.ts'
import { type SimulationConfig, defaultConfig } from '../../src/sim/Config.ts'
import { type ClientOperation, formatOperation } from '../../src/sim/History.ts'
import { simulate } from '../../src/sim/Simulation.ts'

const historyOf = (config: Partial<SimulationConfig>): readonly ClientOperation[] => {
  const history: ClientOperation[] = []
  const run = simulate(
    { ...defaultConfig, steps: 1500, clients: 4, requests: 0, reads: 0, ...config },
    undefined,
    (operation) => history.push(operation),
  )
  while (run.next().done !== true);
  return history
}

const faulty: Partial<SimulationConfig> = {
  loss: 0.05,
  duplicate: 0.05,
  crash: 0.005,
  options: optionsNamed(['ClientSessions', 'ReadIndex']),
}

const countCompleted = (history: readonly ClientOperation[]): number =>
  history.filter((operation) => operation.return !== null).length

test('the same seed produces the same client history', (t) => {
  const [one, two] = [historyOf(faulty), historyOf(faulty)].map((all) => all.map(formatOperation))
  t.deepEqual(one, two)
})

test('clients with sessions get replies despite message loss and crashes', (t) => {
  const history = historyOf(faulty)
  t.true(countCompleted(history) > 20)
  // Each of the four clients can have one operation pending when the run ends.
  t.true(history.length - countCompleted(history) <= 4)
})

test('a client whose session expires records an unknown outcome and continues', (t) => {
  const history = historyOf({ maxSessions: 2, options: optionsNamed(['ClientSessions']) })
  t.true(history.length - countCompleted(history) > 4)
  t.true(countCompleted(history) > 0)
})
