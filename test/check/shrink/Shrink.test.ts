import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { shrink } from '../../../src/check/shrink/Shrink.ts'
import { defaultConfig, type SimulationConfig } from '../../../src/sim/Config.ts'
import { headerOf, simulate } from '../../../src/sim/Simulation.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { isFullRun, sweepSize } from '../../Sweep.ts'
import {
  corruptedTraces,
  createTraceChecker,
  type FirstFinding,
  firstFinding,
} from '../TestTraces.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
const campaigns = (server: string): TraceLine => ({ server, action: 'Timeout', sent: [] })

/** Returns the arguments of `shrink` that select the first deviation of a trace. */
const targetOf = ({ checked }: FirstFinding) => ({
  name:
    checked?.divergence?.unexplained[0]?.name ?? checked?.suspicious[0] ?? checked?.benign[0] ?? '',
  strict: true,
})

test('a shrunk trace deviates at its last line for the same reason as the original', async (t) => {
  const specification = await raftSpecification()
  const machineFor = createSpecCache(specification)
  const check = createTraceChecker(specification)
  const shrunk: number[] = []
  for (const trace of corruptedTraces(sweepSize(40, 4))) {
    const finding = check(trace)
    if (finding.conformance !== 'deviates') continue
    const target = targetOf(finding)
    const newChecker = (of: TraceHeader) => createChecker(machineFor(of), of)
    const upTo = trace.lines.slice(0, finding.checked?.event)
    const small = shrink(newChecker, { header: trace.header, lines: upTo }, target, 20_000)
    if (small === undefined) return t.fail(`seed ${String(trace.seed)}`)
    const { lines, limitReached } = small
    const again = check({ header: trace.header, lines })
    t.is(again.checked?.event, lines.length, `seed ${String(trace.seed)}`)
    t.deepEqual(targetOf(again), target)
    t.is(lines.at(-1), upTo.at(-1))
    if (!limitReached) shrunk.push(lines.length / upTo.length)
  }
  if (isFullRun) t.true(shrunk.length > 10 && shrunk.some((share) => share < 0.5), shrunk.join(' '))
})

test('shrinking returns a deviating trace even if it reaches its limit', async (t) => {
  const machineFor = createSpecCache(await raftSpecification())
  const newChecker = (of: TraceHeader) => createChecker(machineFor(of), of)
  const lines: readonly TraceLine[] = [
    campaigns('s1'),
    campaigns('s2'),
    campaigns('s3'),
    { server: 's1', action: 'BecomeLeader' },
  ]
  const target = targetOf(firstFinding(newChecker(header), lines))
  t.deepEqual(shrink(newChecker, { header, lines }, target, 1), {
    header,
    lines,
    limitReached: true,
  })
  t.deepEqual(shrink(newChecker, { header, lines }, target), {
    header,
    lines: [campaigns('s1'), lines[3]],
    limitReached: false,
  })
  t.is(shrink(newChecker, { header, lines: lines.slice(0, 3) }, target), undefined)
})

test('a long trace shrinks to a suffix whose header holds the earlier state', async (t) => {
  const specification = await raftSpecification()
  const machineFor = createSpecCache(specification)
  const config: SimulationConfig = { ...defaultConfig, servers: 3, steps: 400, seed: 1 }
  const logged = Array.from(simulate(config), ({ line }) => line)
  const at = logged.findLastIndex(({ state }) => state?.commitIndex !== undefined)
  const state = { ...logged[at]?.state, commitIndex: 1 }
  const lines = [...logged.slice(0, at), { ...logged[at], server: logged[at]?.server ?? '', state }]
  const trace = { header: headerOf(config, { name: 'simulator' }), lines }
  const target = targetOf(createTraceChecker(specification)(trace))
  t.true(at >= 300)
  const small = shrink((of) => createChecker(machineFor(of), of), trace, target)
  t.true(small !== undefined && small.lines.length < 10 && !small.limitReached)
  t.truthy(small?.header.initial)
  const again = small && createTraceChecker(specification)(small)
  t.like(again, { checked: { divergence: { event: small?.lines.length } } })
})
