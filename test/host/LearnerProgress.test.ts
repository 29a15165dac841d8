import test from 'ava'
import { defaultTuning } from '../../src/host/Host.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { restartNow } from '../../src/sim/Interventions.ts'
import { newLink } from '../../src/sim/Link.ts'
import { changeTo, done, put, rejection, withLeader, replaceLinks } from './Fixtures.ts'

const addS4 = changeTo(['s1', 's2', 's3', 's4'])
const failed = rejection('CatchUpFailed', 's1')
const LIMIT_MS = 20 * 300

/** Returns a cluster that has committed `count` commands, and sends one entry per request. */
const withCommands = (count: number, options: readonly OptionName[]) => {
  const c = withLeader(['JointConsensus', 'CatchUp', 'LeaderNoOp', ...options], {
    snapshotEvery: count,
    policy: { ...defaultTuning.policy, maxEntries: 1 },
  })
  for (let k = 0; k < count; k++) c.submit('s1', { [k]: put('x') })
  c.settle()
  return c
}

test('a change fails if the learner answers heartbeats but stores nothing', (t) => {
  for (const options of [[], ['Pipelining', 'ConflictHint']] as const) {
    const c = withCommands(3, options)
    replaceLinks(c, (nowMs, _bytes, m) =>
      m.dest === 's4' && 'entries' in m && m.entries.length > 0 ? null : nowMs,
    )
    c.submit('s1', { change: addS4 })
    c.runUntil(LIMIT_MS)
    t.false(c.results.has('change'))
    c.runUntil(1.25 * LIMIT_MS)
    t.deepEqual(c.results.get('change'), failed)
  }
})

for (const [data, options] of [
  ['entries', []],
  ['chunks', ['Compaction']],
] as const)
  test(`a learner is added although its ${data} wait behind copies of earlier ones for longer than the time limit`, (t) => {
    const c = withCommands(2, options)
    const link = newLink({ latencyMs: 0, bytesPerMs: 1, maxBacklogBytes: LIMIT_MS })
    replaceLinks(c, (nowMs, _bytes, m) => {
      const isLarge = 'data' in m || ('entries' in m && m.entries.length > 0 && m.prevLogIndex < 2)
      return m.dest === 's4' ? link(nowMs, isLarge ? LIMIT_MS / 2 : 0) : nowMs
    })
    c.submit('s1', { change: addS4 })
    c.runUntil(5 * LIMIT_MS)
    t.deepEqual(c.results.get('change'), done)
  })

test('the search for the end of the common log counts as progress', (t) => {
  const c = withCommands(300, [])
  c.isolated.add('s1')
  c.runUntil(600)
  let idleAtMs = 0
  // The leader moves back by one entry per heartbeat interval, which takes 9 seconds in all.
  replaceLinks(c, (nowMs, _bytes, m) => {
    if (m.source !== 's4' || m.type !== 'AppendEntriesResponse' || m.success) return nowMs
    if (nowMs < idleAtMs) return null
    idleAtMs = nowMs + 30
    return idleAtMs
  })
  c.submit('s2', { change: addS4 })
  c.runUntil(1.5 * LIMIT_MS)
  t.is(c.server('s4').log.length, 0)
  c.runUntil(2 * LIMIT_MS)
  t.deepEqual(c.results.get('change'), done)
})

test('a change fails if the snapshot transfer starts over ten times, and then for the whole time limit', (t) => {
  const resultAfter = (restarts: number) => {
    const c = withCommands(2, ['Compaction'])
    let remaining = restarts
    const hasFirstChunk = () => c.server('s4').incoming !== null
    replaceLinks(c, (nowMs, _bytes, m) =>
      m.dest === 's4' && remaining > 0 && hasFirstChunk() ? null : nowMs,
    )
    c.submit('s1', { change: addS4 })
    for (; remaining > 0; remaining--) {
      c.runUntil(c.nowMs() + 400)
      restartNow(c.world, 's4')
    }
    c.runUntil(c.nowMs() + 400)
    return c.results.get('change')
  }
  t.deepEqual([resultAfter(9 + LIMIT_MS / 400), resultAfter(11 + LIMIT_MS / 400)], [done, failed])
})

test('a learner that responds is not blamed while the leader cannot commit', (t) => {
  const c = withCommands(2, ['PreVote'])
  // s2 wins the vote of s3, but cannot replicate its no-op.
  replaceLinks(c, (nowMs, _bytes, m) =>
    m.source === 's3' && m.type === 'AppendEntriesResponse' && nowMs < 2 * LIMIT_MS ? null : nowMs,
  )
  c.runUntil(300)
  c.isolated.add('s1')
  c.runUntil(900)
  c.submit('s2', { change: changeTo(['s2', 's4']) })
  c.runUntil(2 * LIMIT_MS + 600)
  t.deepEqual(c.results.get('change'), done)
})
