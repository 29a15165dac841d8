/** Trace validation of ReadIndex and lease reads, including steps that are not logged. */
import test from 'ava'
import type { ActionName } from '../../src/raft/Actions.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { type SimulationConfig, defaultConfig } from '../../src/sim/Config.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import { namesOf, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { createTraceChecker } from './TestTraces.ts'

const byRounds = ['ReadIndex', 'LeaderNoOp']
const byLeases = ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeadershipTransfer', 'LeaderNoOp']

const simulated = (options: readonly string[], seed: number) => {
  const config: SimulationConfig = {
    ...defaultConfig,
    servers: 3,
    voters: 3,
    steps: 300,
    seed,
    loss: 0.05,
    crash: 0.01,
    reads: 100,
    transfers: 2,
    options: optionsNamed(options),
  }
  const lines = [...simulate(config)].map(({ line }) => line)
  return { header: headerOf(config, { name: 'reads' }), lines }
}

/**
 * Returns a function that removes the named actions from a line's `actions`, and readIndex and
 * lastApplied from its state.
 */
const unlogged =
  (...names: readonly ActionName[]) =>
  (line: TraceLine): TraceLine => {
    const { actions, action, state = {}, ...rest } = line
    const { readIndex: _readIndex, lastApplied: _lastApplied, ...seen } = state
    const left = (actions ?? []).filter((name) => !names.includes(name))
    return {
      ...rest,
      ...(left.length > 0 && { actions: left }),
      ...(action !== undefined && { action }),
      state: seen,
    }
  }

for (const options of [byRounds, byLeases])
  test(`simulated reads conform with ${options.join(', ')}`, async (t) => {
    const check = createTraceChecker(await raftSpecification())
    const { header, lines } = simulated(options, 7)
    t.true(lines.some((line) => namesOf(line).includes('ServeRead')))
    t.deepEqual(check({ header, lines }), { conformance: 'conforms' })
  })

test('ServeRead and ApplyEntry may be omitted from a trace', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (const options of [byRounds, byLeases]) {
    const { header, lines } = simulated(options, 8)
    t.deepEqual(check({ header, lines: lines.map(unlogged('ServeRead', 'ApplyEntry')) }), {
      conformance: 'conforms',
    })
    t.deepEqual(check({ header, lines: lines.map(unlogged('ApplyEntry')) }), {
      conformance: 'conforms',
    })
  }
})

test('ServeRead is inferred when readIndex returns to 0', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const { header, lines } = simulated(byRounds, 9)
  const withoutActions = lines.map((line) => {
    const { actions, ...rest } = line
    return actions?.includes('ServeRead') === true ? rest : line
  })
  t.notDeepEqual(withoutActions, lines)
  t.deepEqual(check({ header, lines: withoutActions }), { conformance: 'conforms' })
})

test('serving a read before a quorum confirms its round deviates', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (const [options, wrong] of [
    [byRounds, 'ServeRead'],
    [byLeases, 'ServeLeaseRead'],
  ] as const) {
    const { header, lines } = simulated(options, 10)
    const at = lines.findIndex((line) => namesOf(line).includes('BeginReadRound'))
    const early: TraceLine = { server: lines[at]?.server ?? '', action: wrong, sent: [] }
    const verdict = check({ header, lines: lines.toSpliced(at + 1, 0, early) })
    // Line numbers are 1-based and the header is line 1.
    t.like(verdict, { checked: { divergence: { line: at + 3 } } })
  }
})
