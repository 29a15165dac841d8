/** Tests the leader's wait for a server that is silent while it installs a snapshot. */
import test from 'ava'
import { defaultTuning } from '../../src/host/Host.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { register } from '../../src/raft/StateMachine.ts'
import { changeTo, done, put, rejection, replaceLinks, SERVERS, withLeader } from './Fixtures.ts'

const TIMEOUT_MS = defaultTuning.electionTimeoutMs.most

interface Transfer {
  /** Either s3, a voter that returns from an outage, or s4, which is being added. */
  readonly receiver: ServerId
  readonly chunks: number
  /** The offset of the chunk after which the receiver is silent. The default is the last one. */
  readonly slowOffset?: number
  /** The length of that silence, in maximum election timeouts. */
  readonly silence: number
}

/** Starts a transfer. `run` lets a number of maximum election timeouts pass, with one command in each. */
const startTransfer = ({ receiver, chunks, slowOffset = chunks, silence }: Transfer) => {
  const constants = constantsOf(SERVERS, {
    initialVoters: SERVERS.slice(0, 3),
    options: ['CatchUp', 'Compaction', 'JointConsensus', 'PreVote'],
    machine: { ...register, snapshot: (state) => Array.from({ length: chunks }, () => state) },
  })
  const c = withLeader([], { constants, snapshotEvery: 2, heartbeatMs: TIMEOUT_MS / 3 })
  const run = (timeouts: number): void => {
    for (let k = 0; k < timeouts; k++) {
      c.submit('s1', { [c.nowMs()]: put('x') })
      c.runUntil(c.nowMs() + TIMEOUT_MS)
    }
  }
  c.isolated.add(receiver)
  run(8)
  c.isolated.clear()

  const seen = { snapshots: new Set<number>(), resent: 0 }
  let silentUntilMs = 0
  replaceLinks(c, (nowMs, _bytes, m) => {
    if (m.source !== receiver && m.dest !== receiver) return nowMs
    if (nowMs < silentUntilMs) {
      if ('data' in m) seen.resent++
      return null
    }
    if ('data' in m && m.offset === slowOffset && !seen.snapshots.has(m.lastIncludedIndex)) {
      seen.snapshots.add(m.lastIncludedIndex)
      silentUntilMs = nowMs + silence * TIMEOUT_MS
    }
    return nowMs
  })
  if (receiver === 's4') c.submit('s1', { change: changeTo(SERVERS.slice(0, 4)) })
  return { c, run, seen }
}

for (const [who, receiver, result] of [
  ['a voter', 's3', undefined],
  ['a new server', 's4', done],
] as const)
  test(`under steady writes, ${who} catches up with one long installation`, (t) => {
    const { c, run, seen } = startTransfer({ receiver, chunks: 15, silence: 30 })
    run(36)
    t.is(c.server(receiver).commitIndex, c.server('s1').commitIndex)
    t.is(seen.snapshots.size, 1)
    t.deepEqual(c.results.get('change'), result)
  })

test('the leader resends the last chunk only once per maximum election timeout', (t) => {
  const { run, seen } = startTransfer({ receiver: 's3', chunks: 15, silence: 20 })
  run(22)
  t.true(seen.resent > 0 && seen.resent <= 21, `${seen.resent} copies`)
})

test('a dead peer is not taken for one that installs a snapshot of one request', (t) => {
  const policy = { ...defaultTuning.policy, maxChunks: 4 }
  const c = withLeader(['Compaction'], { snapshotEvery: 2, policy })
  c.isolated.add('s3')
  for (let k = 0; k < 8; k++) {
    c.submit('s1', { [k]: put('x') })
    c.runUntil(c.nowMs() + TIMEOUT_MS)
  }
  c.isolated.clear()
  const sentAtMs: number[] = []
  replaceLinks(c, (nowMs, _bytes, m) => {
    if ('data' in m && m.dest === 's3') sentAtMs.push(nowMs)
    return m.source === 's3' || m.dest === 's3' ? null : nowMs
  })
  c.runUntil(c.nowMs() + 10 * TIMEOUT_MS)
  // Whenever the peer returns, it must hear from the leader before it can time out.
  const [previous = 0, last = Infinity] = sentAtMs.slice(-2)
  t.true(last - previous < defaultTuning.electionTimeoutMs.least, sentAtMs.join())
})

for (const [when, transfer, limit] of [
  ['before the last chunk', { chunks: 15, slowOffset: 14 }, 20],
  ['while installing 15 chunks', { chunks: 15 }, 35],
  ['while installing 310 chunks', { chunks: 310 }, 320],
] as const)
  test(`a learner that dies ${when} holds up its change and compaction for ${limit} timeouts`, (t) => {
    const { c, run } = startTransfer({ ...transfer, receiver: 's4', silence: Infinity })
    run(1)
    const { snapshot } = c.server('s1')
    run(limit - 2)
    t.false(c.results.has('change'))
    t.is(c.server('s1').snapshot, snapshot)
    run(3)
    t.deepEqual(c.results.get('change'), rejection('CatchUpFailed', 's1'))
    t.not(c.server('s1').snapshot, snapshot)
  })
