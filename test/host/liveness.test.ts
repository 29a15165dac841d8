/** Tests schedules after which a cluster can be stuck although a majority of its voters is up. */
import assert from 'node:assert/strict'
import test from 'ava'
import { storageMutants } from '../../scripts/mutants/AsynchronousStorage.ts'
import { defaultTuning } from '../../src/host/Host.ts'
import { withRules } from '../../src/host/ReplacedRules.ts'
import { RUNTIME_OPTIONS } from '../../src/node/RuntimeSettings.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { isVoter } from '../../src/raft/Configuration.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import type { Message } from '../../src/raft/Message.ts'
import {
  interceptMessages,
  releaseMessages,
  restartNow,
  resumeDisk,
  stallDisk,
} from '../../src/sim/Interventions.ts'
import { changeTo, done, put, read, SERVERS, type QuietCluster, withLeader } from './Fixtures.ts'

const { heartbeatMs, electionTimeoutMs } = defaultTuning
const RECOVERY_MS = 5 * electionTimeoutMs.most

const acknowledgesEarly =
  storageMutants.find(({ name }) => name === 'SnapshotAcknowledgedBeforeDurable')?.replaces ??
  assert.fail('the mutant is missing')

const runFor = (c: QuietCluster, ms: number): void => {
  c.runUntil(c.nowMs() + ms)
}

/** Submits one batch of commands to s1, which extends its log to `lastIndex`. */
const appendThrough = (c: QuietCluster, lastIndex: number): void => {
  const length = lastIndex - c.server('s1').log.length
  const ids = Array.from({ length }, (_, k) => `put ${lastIndex - k}`)
  c.submit('s1', Object.fromEntries(ids.map((id) => [id, put('x')])))
  c.tick('s1')
}

/** Lets the cluster recover, and returns true if some server then executes a new command. */
const commits = (c: QuietCluster): boolean => {
  runFor(c, RECOVERY_MS)
  const requestTo = (id: string) => `put on ${id} at ${c.nowMs()}`
  for (const id of SERVERS) c.submit(id, { [requestTo(id)]: put('new') })
  c.settle()
  return SERVERS.some((id) => c.results.get(requestTo(id))?._tag === 'Right')
}

/**
 * Returns a cluster in which s1 has compacted at index 10, and s2 at 15 before its disk stalled. At index
 * 20, only s1 compacts again. A snapshot of its own would make the entries of s2 durable.
 */
const withStalledFollower = (trailingEntries: number, rules?: Rules): QuietCluster => {
  const flowControl = { ...defaultTuning.flowControl, trailingEntries }
  const c = withLeader(RUNTIME_OPTIONS, withRules({ snapshotEvery: 10, flowControl }, rules))
  appendThrough(c, 10)
  const firstRequests = interceptMessages(c.world)
  appendThrough(c, 15)
  const laterRequests = interceptMessages(c.world)
  releaseMessages(c.world, firstRequests)
  c.settle()
  releaseMessages(c.world, laterRequests)
  runFor(c, 2 * heartbeatMs)
  assert.equal(c.server('s1').snapshot.lastIncludedIndex, 10)
  assert.equal(c.server('s2').snapshot.lastIncludedIndex, 15)
  stallDisk(c.world, 's2')
  return c
}

test('a follower catches up after it loses entries that a snapshot from the leader covered', (t) => {
  const run = (rules?: Rules): boolean => {
    const c = withStalledFollower(0, rules)
    const delayed: Message[] = []
    c.isolated.add('s2')
    c.onStep.set('s1', (_host, { effects }) => {
      for (const effect of effects)
        if (effect._tag === 'Send' && effect.message.dest === 's2') delayed.push(effect.message)
    })
    appendThrough(c, 20)
    runFor(c, 2 * heartbeatMs)
    c.onStep.clear()
    c.isolated.clear()
    // The last heartbeat arrives first, and its rejection makes s1 send the snapshot.
    for (const message of [...delayed.slice(-1), ...delayed.slice(0, -1)]) c.deliver(message)
    c.settle()
    restartNow(c.world, 's2')
    resumeDisk(c.world, 's2')
    c.isolated.add('s3')
    return commits(c)
  }
  t.true(run())
  t.false(run(acknowledgesEarly))
})

test('a server that was demoted with a stalled disk can be promoted after a restart', (t) => {
  const run = (rules?: Rules) => {
    const c = withStalledFollower(defaultTuning.flowControl.trailingEntries, rules)
    appendThrough(c, 20)
    runFor(c, 2 * heartbeatMs)
    c.submit('s1', { demote: changeTo(['s1', 's3'], ['s2']) })
    runFor(c, 2 * heartbeatMs)
    t.deepEqual(c.results.get('demote'), done)
    restartNow(c.world, 's2')
    resumeDisk(c.world, 's2')
    c.submit('s1', { promote: changeTo(['s1', 's2', 's3']) })
    runFor(c, RECOVERY_MS)
    return c.results.get('promote')
  }
  t.deepEqual(run(), done)
  t.notDeepEqual(run(acknowledgesEarly), done)
})

for (const [kind, oldVoters] of [
  ['SingleServerChanges', ['s1', 's2']],
  ['SingleServerChanges', ['s1', 's2', 's3', 's4']],
  ['JointConsensus', ['s1', 's2', 's3', 's4']],
] as const)
  test(`with ${kind} applied late, a quorum of ${oldVoters.join()} is needed until the new voters apply the change`, (t) => {
    /** Changes the voters to s1, s2 and s3, and cuts off s1 and s4 `delayMs` after the reply. */
    const failAfter = (delayMs: number, options: readonly OptionName[]): QuietCluster => {
      const c = withLeader([kind, 'LeaderNoOp', 'PreVote', 'CheckQuorum', ...options])
      c.submit('s1', { prepare: changeTo(oldVoters) })
      runFor(c, 2 * heartbeatMs)
      c.submit('s1', { change: changeTo(['s1', 's2', 's3']) })
      c.settle()
      // A removal waits for a heartbeat, which shows that the remaining voters are up.
      if (!c.results.has('change')) runFor(c, heartbeatMs)
      t.deepEqual([...c.results.values()], [done, done])
      runFor(c, delayMs)
      c.isolated.add('s1').add('s4')
      return c
    }
    const stuck = failAfter(0, ['ConfigurationAppliedLate'])
    t.false(commits(stuck))
    stuck.isolated.delete('s1')
    t.true(commits(stuck), 'a quorum of the old voters is back')
    t.true(commits(failAfter(heartbeatMs, ['ConfigurationAppliedLate'])), 'the change is applied')
    t.true(commits(failAfter(0, [])), 'the option is off')
  })

test('with ConfigurationAppliedLate, a server that has applied its removal can block the old quorum', (t) => {
  const c = withLeader(['SingleServerChanges', 'LeaderNoOp', 'ConfigurationAppliedLate'])
  c.submit('s1', { add: changeTo(['s1', 's2', 's3', 's4']) })
  runFor(c, 2 * heartbeatMs)
  c.submit('s1', { remove: changeTo(['s2', 's3', 's4']) })
  runFor(c, 2 * heartbeatMs)
  t.deepEqual([...c.results.values()], [done, done])
  // s2 wins the next election, and fails after its no-op has reached only s1.
  c.onStep.set('s2', ({ server }) => {
    if (server.role._tag === 'Leader') c.isolated.add('s3').add('s4')
  })
  runFor(c, electionTimeoutMs.most)
  t.is(c.server('s1').log.length, c.server('s3').log.length + 1)
  c.onStep.clear()
  c.isolated.clear()
  c.isolated.add('s2')
  // s3 and s4 have the same timeout. A restart offsets them, so that split votes are not the cause.
  restartNow(c.world, 's4')
  t.false(commits(c))
  c.isolated.clear()
  t.true(commits(c))
})

for (const protocol of ['JointConsensus', 'SingleServerChanges'] as const)
  test(`a learner does not block elections after two leaders fail during its promotion, with ${protocol}`, (t) => {
    const c = withLeader(
      RUNTIME_OPTIONS.map((name) => (name === 'JointConsensus' ? protocol : name)),
    )
    // Only s1 has the entry that promotes s4.
    c.onStep.set('s1', () => {
      if (isVoter(c.configurationAt('s1'), 's4')) c.isolated.add('s1')
    })
    // s2 wins the next term, and from then on reaches only s4.
    c.onStep.set('s2', ({ server }) => {
      if (server.role._tag === 'Leader') c.isolated.add('s3')
    })
    c.submit('s1', { promote: changeTo(['s1', 's2', 's3', 's4']) })
    runFor(c, RECOVERY_MS)
    t.deepEqual([...c.isolated], ['s1', 's3'])
    t.deepEqual(c.configurationAt('s4').learners, ['s4'])
    t.is(c.server('s4').currentTerm, 2)

    c.onStep.clear()
    c.isolated.clear()
    c.isolated.add('s2')
    t.true(commits(c))
  })

test('a lagging learner waits for the first commit of a busy leader, and then needs no snapshot', (t) => {
  const c = withLeader(RUNTIME_OPTIONS, { snapshotEvery: 20 })
  c.submit('s1', { add: changeTo(['s1', 's2', 's3'], ['s4']) })
  runFor(c, 2 * heartbeatMs)
  // The log of s4 ends two entries after the snapshot, and one before the other logs.
  appendThrough(c, 20)
  runFor(c, 2 * heartbeatMs)
  appendThrough(c, 22)
  runFor(c, 2 * heartbeatMs)
  c.isolated.add('s4')
  appendThrough(c, 23)
  c.settle()
  // s2 takes over, and cannot commit while the disk of s3 is stalled.
  c.isolated.add('s1')
  const sent: Message[] = []
  c.onStep.set('s2', ({ server }, { effects }) => {
    if (server.role._tag === 'Leader' && c.server('s3').log.length === 23) stallDisk(c.world, 's3')
    for (const effect of effects)
      if (effect._tag === 'Send' && effect.message.dest === 's4') sent.push(effect.message)
  })
  runFor(c, electionTimeoutMs.most)
  t.like(c.server('s2'), { role: { _tag: 'Leader' }, snapshot: { lastIncludedIndex: 20 } })
  c.isolated.delete('s4')
  for (let k = 0; k < 10; k++) {
    c.submit('s2', { [`early ${k}`]: put('x'), [`read ${k}`]: read })
    c.tick('s2')
  }
  runFor(c, heartbeatMs)
  t.is(c.server('s4').log.length, 22)

  resumeDisk(c.world, 's3')
  runFor(c, 2 * heartbeatMs)
  t.is(c.server('s4').lastApplied, 34)
  t.false(sent.some(({ type }) => type === 'InstallSnapshotRequest'))
})
