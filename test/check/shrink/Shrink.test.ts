import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { raftMachines } from '../../../src/check/RaftMachine.ts'
import { causalPast } from '../../../src/check/shrink/CausalPast.ts'
import { reasonKey, shrink } from '../../../src/check/shrink/Shrink.ts'
import { defaultConfig, type Config } from '../../../src/sim/Config.ts'
import { headerOf, simulate } from '../../../src/sim/Simulation.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checking, corruptedTraces } from '../corrupted.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
const stands = (server: string): TraceLine => ({ server, action: 'Timeout', sent: [] })

test('the causal past has who sent what was received, and nobody else', (t) => {
  const request = { type: 'RequestVoteRequest', source: 's1', dest: 's2', term: 1 } as const
  const asks: TraceLine = { server: 's1', action: 'RequestVote', sent: [request] }
  const answers: TraceLine = { server: 's2', message: request }
  const [first, other, again] = [stands('s1'), stands('s3'), stands('s1')]
  t.deepEqual(causalPast([first, other, asks, again, answers]), [first, asks, answers])
  t.deepEqual(causalPast([first, other]), [other])
})

test('what nobody says he sent may be from any line of its source', (t) => {
  const silent: TraceLine = { server: 's1' }
  const answers: TraceLine = { server: 's2', message: { source: 's1' } }
  const unknown: TraceLine = { server: 's2', action: 'HandleRequestVoteRequest' }
  t.deepEqual(causalPast([silent, stands('s3'), answers]), [silent, answers])
  t.deepEqual(causalPast([silent, stands('s3'), unknown]), [silent, stands('s3'), unknown])
})

test('what is left of a corrupted trace diverges at its last line for the same reason', async (t) => {
  const specification = await raftSpecification()
  const machineFor = raftMachines(specification)
  const check = checking(specification)
  const shrunk: number[] = []
  for (const trace of corruptedTraces(40)) {
    const verdict = check(trace)
    if (verdict.verdict !== 'diverges') continue
    const { divergence } = verdict
    const begin = (of: TraceHeader) => createChecker(machineFor(of), of)
    const upTo = trace.lines.slice(0, divergence.line - 1)
    const small = shrink(begin, { header: trace.header, lines: upTo }, divergence, {
      checked: 20_000,
    })
    if (small === undefined) return t.fail(`seed ${String(trace.seed)}`)
    const { lines, limitReached } = small
    const again = check({ header: trace.header, lines })
    if (again.verdict !== 'diverges') return t.fail(`seed ${String(trace.seed)}: ${again.verdict}`)
    t.is(again.divergence.line, lines.length + 1)
    t.is(reasonKey(again.divergence), reasonKey(divergence))
    t.is(lines.at(-1), upTo.at(-1))
    if (!limitReached) shrunk.push(lines.length / upTo.length)
  }
  t.true(shrunk.length > 10 && shrunk.some((share) => share < 0.5), shrunk.join(' '))
})

test('a limit that is reached leaves a trace that diverges all the same', async (t) => {
  const machineFor = raftMachines(await raftSpecification())
  const begin = (of: TraceHeader) => createChecker(machineFor(of), of)
  const lines: readonly TraceLine[] = [
    ...[stands('s1'), stands('s2'), stands('s3')],
    { server: 's1', action: 'BecomeLeader' },
  ]
  const checker = begin(header)
  const verdict = lines.map((line, k) => checker.line(line, k + 2)).at(-1)
  if (verdict?.verdict !== 'diverges') return t.fail()
  const { divergence } = verdict
  t.deepEqual(shrink(begin, { header, lines }, divergence, { checked: 1 }), {
    ...{ header, lines, limitReached: true },
  })
  t.deepEqual(shrink(begin, { header, lines }, divergence), {
    header,
    lines: [stands('s1'), lines[3]],
    limitReached: false,
  })
  t.is(shrink(begin, { header, lines: lines.slice(0, 3) }, divergence), undefined)
})

test('of a long trace an end is enough, with the states before it in its header', async (t) => {
  const specification = await raftSpecification()
  const machineFor = raftMachines(specification)
  const config: Config = { ...defaultConfig, servers: 3, steps: 400, seed: 1 }
  const logged = Array.from(simulate(config), ({ line }) => line)
  const at = logged.findLastIndex(({ state }) => state?.commitIndex !== undefined)
  const state = { ...logged[at]?.state, commitIndex: 1 }
  const lines = [...logged.slice(0, at), { ...logged[at], server: logged[at]?.server ?? '', state }]
  const trace = { header: headerOf(config, { name: 'simulator' }), lines }
  const verdict = checking(specification)(trace)
  if (verdict.verdict !== 'diverges' || at < 300) return t.fail()
  const { divergence } = verdict
  const small = shrink((of) => createChecker(machineFor(of), of), trace, divergence)
  t.true(small !== undefined && small.lines.length < 10 && !small.limitReached)
  t.truthy(small?.header.initial)
  const again = small && checking(specification)(small)
  t.like(again, { verdict: 'diverges', divergence: { event: small?.lines.length } })
})
