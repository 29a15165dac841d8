/** Tests that a lease expires before its followers time out, and no sooner. */
import test from 'ava'
import type { RunResult } from '../../src/fuzz/AdapterRun.ts'
import { commitOn, elect, offer, replicateUntil } from '../../src/fuzz/crashes/Steering.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import { type Inputs, reportedState, type ScheduleView } from '../../src/fuzz/Schedule.ts'
import { assumingLeaseTiming } from './assumingLeaseTiming.ts'
import { coreAdapter } from './coreAdapter.ts'
import { heartbeatLease } from './heartbeatLease.ts'
import { replayOf, runOn, scriptOf } from './Runs.ts'

const OPTIONS = ['LeaderNoOp', 'CheckQuorum', 'ReadIndex', 'LeaseRead'] as const

const read = (view: ScheduleView): Inputs =>
  offer(
    view,
    { server: 's1', action: 'ServeLeaseRead' },
    { server: 's1', action: 'BeginReadRound' },
  )

const heartbeats = (view: ScheduleView) => {
  const end = view.nextLine() + 6
  return replicateUntil(view, 's1', ['s1', 's2'], () => view.nextLine() >= end)
}

/** Elects s1, and has s2 grant it a lease. */
function* acquireLease(view: ScheduleView): Inputs {
  yield* elect(view, 's1', ['s1', 's2'])
  yield* commitOn(view, 's1', ['s1', 's2'])
  yield* read(view)
  yield* heartbeats(view)
}

/** Has s2 commit an entry as the next leader, and then reads at s1. */
function* readAfterFailover(view: ScheduleView): Inputs {
  yield* elect(view, 's2', ['s2', 's3'])
  yield* commitOn(view, 's2', ['s2', 's3'])
  if (reportedState(view, 's2').commitIndex !== 2) throw new Error('s2 did not commit its entry')
  yield* read(view)
}

const failover = scriptOf(OPTIONS, function* (view) {
  yield* acquireLease(view)
  yield* readAfterFailover(view)
})

const actionsOf = ({ lines }: RunResult) => lines.map(({ action }) => action)

for (const [timers, config] of [
  ['two timers', {}],
  ['one timer', { hasOneTimer: true }],
] as const)
  test(`with ${timers}, a lease expires before its follower times out, even in a shrunk run`, async (t) => {
    const core = assumingLeaseTiming(coreAdapter({ grain: 'step', ...config }))
    const run = await runOn(core, failover)
    t.is(run.failure, undefined)
    const shrunk = run.lines.filter(({ action }) => action !== 'LeaseLapsed')
    t.is(shrunk.length, run.lines.length - 1)
    for (const lines of [run.lines, shrunk])
      t.deepEqual((await runOn(core, replayOf(OPTIONS, lines))).lines, run.lines)
  })

test('a lease outlasts the restart of its follower, and the timeout of another server', async (t) => {
  const plan = scriptOf(OPTIONS, function* (view) {
    yield* acquireLease(view)
    yield { server: 's2', action: 'Restart' }
    yield { server: 's3', action: 'LeaderContactLapsed' }
    yield* read(view)
  })
  t.is(actionsOf(await runOn(coreAdapter({ grain: 'step' }), plan)).at(-1), 'ServeLeaseRead')
})

test('a leader that declines LeaseLapsed steps down instead', async (t) => {
  const core = assumingLeaseTiming(coreAdapter({ grain: 'step' }))
  const declining = (line: string): string =>
    line.includes('"LeaseLapsed"')
      ? '{"refused":"the lease lasts until a quorum check fails"}'
      : core(line).replace('"ready":true', '$&,"mayDecline":["LeaseLapsed"]')
  const run = await runOn(declining, failover)
  t.is(run.failure, undefined)
  t.true(actionsOf(run).includes('QuorumContactLapsed'))
})

test('a lease that heartbeats have renewed expires again, and must not last longer', async (t) => {
  const plan = scriptOf(OPTIONS, function* (view) {
    yield* acquireLease(view)
    yield { server: 's1', action: 'LeaseLapsed' }
    yield* heartbeats(view)
    yield* readAfterFailover(view)
  })
  const run = await runOn(heartbeatLease(), plan)
  t.is(run.failure, undefined)
  t.deepEqual((await runOn(heartbeatLease(), replayOf(OPTIONS, run.lines))).lines, run.lines)
  const { failure } = await runOn(heartbeatLease({}, 'lasts twice as long'), plan)
  t.is(failure && failureName(failure), 'ReadFreshness')
})
