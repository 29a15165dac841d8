import test from 'ava'
import { advance, defaultTuning } from '../../src/host/Host.ts'
import { lacksCommittedEntry } from '../../src/host/SnapshotTransfers.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { nodeOf } from '../../src/sim/World.ts'
import { aFollower, entries, fromPlain } from '../raft/Fixtures.ts'
import { changeTo, executed, put, type QuietCluster, withLeader, replaceLinks } from './Fixtures.ts'

const OPTIONS: readonly OptionName[] = ['CheckQuorum', 'LeaderNoOp', 'PreVote']

/** Returns a cluster in which s2 is down and s3 needs the snapshot, whose chunks each block its link for `chunkMs`. */
const withTransfer = (chunkMs: number, options = OPTIONS) => {
  const flowControl = { ...defaultTuning.flowControl, trailingEntries: 0 }
  const c = withLeader(['Compaction', ...options], { snapshotEvery: 2, flowControl })
  c.isolated.add('s3')
  c.submit('s1', { a: put('a'), b: put('b') })
  c.settle()
  c.isolated.add('s2').delete('s3')
  const faults = { isLeaderDeaf: false }
  let idleAtMs = 0
  replaceLinks(c, (nowMs, _bytes, m) => {
    if (m.dest === 's1' && faults.isLeaderDeaf) return null
    if (m.source !== 's1' || m.dest !== 's3') return nowMs
    if (nowMs < idleAtMs) return null
    if (m.type !== 'InstallSnapshotRequest') return nowMs
    if (chunkMs === Infinity) return null
    idleAtMs = nowMs + chunkMs
    return idleAtMs
  })
  return { c, faults }
}

const runUntilLeaderOf = (c: QuietCluster, term: number): void => {
  const leads = () => c.server('s1').currentTerm >= term && c.leaderAt('s1') === 's1'
  while (!leads() && c.nowMs() < 60_000) c.runUntil(c.nowMs() + 30)
}

for (const options of [OPTIONS, ['CheckQuorum', 'PreVote'], ['CheckQuorum'], []] as const)
  test(`with {${options.join(', ')}}, a transfer that the quorum needs finishes although each chunk outlasts the election timeout`, (t) => {
    const { c } = withTransfer(1000, options)
    c.runUntil(10_000)
    c.submit(c.leaderAt('s3') ?? 's1', { last: put('c') })
    c.settle()
    t.deepEqual(c.results.get('last'), executed('b'))
  })

test('each interrupted transfer lets the receiver be silent for longer', (t) => {
  const { c } = withTransfer(Infinity)
  runUntilLeaderOf(c, 7)
  const electedAtMs = c.timesOf('s1', 'ElectionTimeout')
  const timeouts = c
    .timesOf('s1', 'QuorumContactTimeout')
    .map((ms, k) => Math.floor((ms - (electedAtMs[k] ?? 0)) / 300))
  t.deepEqual(timeouts, [1, 4, 9, 16, 25, 36])
})

for (const options of [OPTIONS, ['CheckQuorum', 'PreVote']] as const)
  test(`with {${options.join(', ')}}, the extra time ends once the quorum no longer needs the transfer`, (t) => {
    const { c, faults } = withTransfer(Infinity, options)
    runUntilLeaderOf(c, 4)
    c.runUntil(c.nowMs() + 600)
    c.isolated.clear()
    c.runUntil(c.nowMs() + 90)
    t.is(c.leaderAt('s2'), 's1')
    faults.isLeaderDeaf = true
    c.runUntil(c.nowMs() + 300)
    t.is(c.leaderAt('s1'), null)
  })

test('a server campaigns again once it has installed the snapshot', (t) => {
  const { c } = withTransfer(1000)
  c.runUntil(10_000)
  c.isolated.add('s1').delete('s2')
  c.runUntil(11_000)
  t.is(c.leaderAt('s2'), 's3')
})

test("a server lacks a committed entry if its log ends before the snapshot's last entry, or conflicts with it", (t) => {
  const transfers = { interruptions: 0, offered: { index: 2, term: 2 } }
  const lacks = (...terms: readonly number[]) =>
    lacksCommittedEntry(transfers, fromPlain(aFollower({ log: entries(...terms) })))
  t.deepEqual([lacks(1), lacks(1, 1, 1), lacks(1, 2), lacks(1, 2, 3)], [true, true, false, false])
})

test('lowering snapshotEvery between steps does not restart a transfer', (t) => {
  const c = withLeader(['Compaction', 'JointConsensus'], { snapshotEvery: 2 })
  c.submit('s1', { a: put('a'), b: put('b') })
  c.runUntil(300)
  replaceLinks(c, (nowMs, _bytes, m) => ('data' in m && m.offset > 0 ? null : nowMs))
  c.submit('s1', { add: changeTo(['s1', 's2', 's3'], ['s4']) })
  c.runUntil(400)
  const lowered = { ...c.settings, snapshotEvery: 1 }
  const moment = { nowMs: 400, random: 0 }
  const { host } = advance(lowered, nodeOf(c.world, 's1').host, { _tag: 'Tick' }, moment)
  t.like(host.server, { lastApplied: 3, role: { snapshotOffset: { s4: 1 } } })
})
