/** Tests a leader that begins the round for a read before it has committed an entry from its term. */
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { elect, replicateUntil } from '../../src/fuzz/crashes/Steering.ts'
import { allKeys } from '../../src/fuzz/Failure.ts'
import { give } from '../../src/fuzz/ForbiddenRequests.ts'
import { createChooser, type FaultMix } from '../../src/fuzz/search/Choices.ts'
import { commitUnnoticed, readBeforeCommit } from '../../src/fuzz/search/EarlyReads.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { ServeLeaseRead } from '../../src/raft/LeaseRead.ts'
import { termAt } from '../../src/raft/Log.ts'
import { BeginReadRound } from '../../src/raft/ReadIndex.ts'
import { taken } from '../../src/raft/Rule.ts'
import type { Server } from '../../src/raft/Server.ts'
import { namesOf } from '../../src/trace/RaftTrace.ts'
import { without } from '../check/runs/Removals.ts'
import { type FuzzOutput, fuzzOn, searchOnly } from '../cli/fuzz/fuzzOn.ts'
import { slowTest } from '../Sweep.ts'
import { coreAdapter, type CoreAdapterOptions } from './coreAdapter.ts'
import { replayOf, runOn, scriptOf } from './Runs.ts'

const OPTIONS = ['LeaderNoOp', 'ReadIndex'] as const

/** Returns a core whose early read waits for a round, and until `readIndexOf` is applied. */
const eager = (readIndexOf: (s: Server) => number, config: Partial<CoreAdapterOptions> = {}) =>
  coreAdapter({
    grain: 'step',
    reportsReads: true,
    rules: {
      // An early round can open a lease, which does not make commitIndex current.
      ServeLeaseRead: (constants, s, parameters) =>
        termAt(s.log, s.commitIndex) === s.currentTerm
          ? ServeLeaseRead(constants, s, parameters)
          : none,
      BeginReadRound: (constants, s, parameters) => {
        const begun = BeginReadRound(constants, s, parameters)
        if (begun !== none || s.role._tag !== 'Leader') return begun
        const readRound = s.role.readRound + 1
        const leaseWindow = constants.options.LeaseRead ? 'Open' : s.role.leaseWindow
        const readIndex = readIndexOf(s)
        return taken(
          { ...s, role: { ...s.role, readRound, readIndex, readAcks: [], leaseWindow } },
          [],
        )
      },
    },
    ...config,
  })

const withoutRounds = (state: object) =>
  without(state, 'readRound', 'readIndex', 'readAcks', 'leaseWindow')

const waitsForNoOp = (config?: Partial<CoreAdapterOptions>) => eager((s) => s.log.length, config)
const waitsOnlyForRound = (config?: Partial<CoreAdapterOptions>) =>
  eager((s) => s.commitIndex, { show: withoutRounds, ...config })

const CALM: FaultMix = {
  load: 0,
  loss: 0,
  reordering: 0,
  duplication: 0,
  shortening: 0,
  impatience: 0,
  partition: 0,
  asymmetry: 0,
  isolation: 0,
  crash: 0,
  batchSize: 1,
  weights: { timeout: 0, restart: 0, command: 0, snapshot: 0, change: 0, read: 0 },
}

/** Elects s2, which has not learned of the last commit of s1, and reads at it before and after its own first commit. */
const readAtSuccessor = scriptOf(OPTIONS, function* (view) {
  const run = createChooser(view, 1, CALM, new Map())
  yield* elect(view, 's1', ['s1', 's2'])
  for (let k = 0; k < 2; k++) yield* commitUnnoticed(run, 's1', ['s2'])
  yield* elect(view, 's2', ['s2', 's3'])
  yield* readBeforeCommit(run, 's2')
  yield* replicateUntil(view, 's2', ['s2', 's3'], () =>
    Boolean(view.latest('s2')?.reads?.served?.length),
  )
})

for (const [shown, config] of Object.entries({
  'in states and messages': {},
  'only in messages': { show: withoutRounds },
}))
  test(`a leader that shows an early round ${shown} serves its reads without a restart`, async (t) => {
    const { failure, lines } = await runOn(waitsForNoOp(config), readAtSuccessor)
    t.is(failure, undefined)
    t.false(lines.flatMap(namesOf).includes('Restart'))
    t.true(lines.at(-1)?.reads?.served?.includes('s2.2.1'))
    const replay = await runOn(waitsForNoOp(config), replayOf(OPTIONS, lines))
    t.deepEqual([replay.skipped, replay.lines], [0, lines])
  })

test('an early read that waits only for its round is stale', async (t) => {
  const { failure } = await runOn(waitsOnlyForRound(), readAtSuccessor)
  t.is(allKeys(failure)[0], 'ReadFreshness')
})

test('a leader whose early round may have opened a lease loses it before a follower times out', async (t) => {
  const options: readonly OptionName[] = [...OPTIONS, 'CheckQuorum', 'LeaseRead']
  const pair = ['s1', 's2']
  const plan = scriptOf(options, function* (view) {
    yield* elect(view, 's1', pair)
    yield* give(view, { server: 's1', action: 'BeginReadRound', isForbidden: true })
    yield* replicateUntil(view, 's1', pair, () => Boolean(view.latest('s1')?.reads?.served?.length))
    yield { server: 's2', action: 'LeaderContactLapsed' }
  })
  const { failure, lines } = await runOn(waitsForNoOp(), plan)
  t.is(failure, undefined)
  t.like(lines.at(-2), { server: 's1', state: { role: 'Follower' } })
})

const search = async (respond: (line: string) => string, seed: number, runs: number) => {
  // With this clock, there is no time for shrinking.
  let nowMs = 0
  const flags = [...searchOnly(runs), '--seed', String(seed), '--json']
  const { stdout } = await fuzzOn(respond, flags, {}, { now: () => (nowMs += 60_000) })
  return JSON.parse(stdout) as FuzzOutput
}

slowTest('the search passes a leader whose early reads wait for its no-op', async (t) => {
  for (const options of [OPTIONS, [...OPTIONS, 'CheckQuorum', 'LeaseRead'] as const])
    t.like(await search(waitsForNoOp({ options }), 1, 10), { verdict: 'passed', findings: [] })
})

slowTest('the search finds a stale early read', async (t) => {
  const { findings } = await search(waitsOnlyForRound({ options: OPTIONS }), 1, 20)
  t.true(findings.some(({ name }) => name === 'ReadFreshness'))
})
