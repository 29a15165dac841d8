/** Reads along a trace: what a line says of them, and what happens between the lines. */
import test from 'ava'
import type { ActionName } from '../../src/raft/Actions.ts'
import { createReplay } from '../../src/conform/replay/Replay.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { type Config, defaultConfig } from '../../src/sim/Config.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import { namesOf, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checking } from './corrupted.ts'

const byRounds = ['ReadIndex', 'LeaderNoOp']
const byLeases = ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeadershipTransfer', 'LeaderNoOp']

const simulated = (options: readonly string[], seed: number) => {
  const config: Config = {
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

/** The line without an action that its server took by itself, and without what that changed. */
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
  test(`simulated reads conform, and the core replays them, with ${options.join(', ')}`, async (t) => {
    const check = checking(await raftSpecification())
    const { header, lines } = simulated(options, 7)
    t.true(lines.some((line) => namesOf(line).includes('ServeRead')))
    t.deepEqual(check({ header, lines }), { verdict: 'conforms' })
    const replay = createReplay(header)
    for (const line of lines) t.like(replay.line(line), { _tag: 'Right', right: undefined })
  })

test('that reads were served, and entries applied, need not be logged', async (t) => {
  const check = checking(await raftSpecification())
  for (const options of [byRounds, byLeases]) {
    const { header, lines } = simulated(options, 8)
    t.deepEqual(check({ header, lines: lines.map(unlogged('ServeRead', 'ApplyEntry')) }), {
      verdict: 'conforms',
    })
    t.deepEqual(check({ header, lines: lines.map(unlogged('ApplyEntry')) }), {
      verdict: 'conforms',
    })
  }
})

test('that no read waits any more tells that it was served', async (t) => {
  const check = checking(await raftSpecification())
  const { header, lines } = simulated(byRounds, 9)
  const untold = lines.map((line) => {
    const { actions, ...rest } = line
    return actions?.includes('ServeRead') === true ? rest : line
  })
  t.notDeepEqual(untold, lines)
  t.deepEqual(check({ header, lines: untold }), { verdict: 'conforms' })
})

test('reads that are served before anybody has confirmed their round diverge', async (t) => {
  const check = checking(await raftSpecification())
  for (const [options, wrong] of [
    [byRounds, 'ServeRead'],
    [byLeases, 'ServeLeaseRead'],
  ] as const) {
    const { header, lines } = simulated(options, 10)
    const at = lines.findIndex((line) => namesOf(line).includes('BeginReadRound'))
    const early: TraceLine = { server: lines[at]?.server ?? '', action: wrong, sent: [] }
    const verdict = check({ header, lines: lines.toSpliced(at + 1, 0, early) })
    // The header is the first line of the file.
    t.like(verdict, { verdict: 'diverges', divergence: { line: at + 3 } })
  }
})
