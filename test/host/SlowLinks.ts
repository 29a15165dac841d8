/**
 * Three simulated servers on links with a latency and a bandwidth. Like the TCP transport, a link
 * drops messages while 3 MiB are waiting. Server s1 becomes the leader after 500 ms.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { defaultTuning } from '../../src/host/Host.ts'
import { configure } from '../../src/raft/Settings.ts'
import { type MessageLink, newHardware } from '../../src/sim/Hardware.ts'
import { newLink } from '../../src/sim/Link.ts'
import { deliver } from '../../src/sim/Machine.ts'
import { runUntil, start } from '../../src/sim/Simulation.ts'
import { type HandledInput, newWorld, nodeOf } from '../../src/sim/World.ts'
import { put, quietConfig } from './Fixtures.ts'

interface LinkTrial {
  /** The window. Without one, Pipelining is off. */
  readonly maxBytesInFlight?: number
  readonly seconds: number
  /** Returns the commands that arrive at s1 in a millisecond. The default is 200 small ones per second. */
  readonly load?: (nowMs: number) => readonly string[]
  /** The state's number of chunks, and the size of each. */
  readonly chunks?: readonly [count: number, bytes: number]
  /** The latency to and from s3. The other link takes 1 ms. */
  readonly latencyMs?: number
  /** The times between which s3 is cut off. */
  readonly outageMs?: readonly [from: number, to: number]
  readonly trailingEntries?: number
  /** The bandwidth to and from s3. The default, and that of the other link, is 100 Mbit/s. */
  readonly bytesPerMs?: number
}

const SERVERS = ['s1', 's2', 's3']
const BYTES_PER_MS = 12_500
export const SNAPSHOT_EVERY = 1000

const steadyLoad = (nowMs: number) =>
  nowMs > 600 && nowMs % 20 === 0 ? Array<string>(4).fill('x') : []

/** Runs the hosts, and returns their final states and some counts. */
export const runOnLinks = (trial: LinkTrial) => {
  const {
    load = steadyLoad,
    chunks = [1, 1e6],
    latencyMs = 1,
    outageMs = [0, 0],
    trailingEntries = 500,
    maxBytesInFlight = 0,
  } = trial
  const counts = {
    splits: 0,
    chunksSent: 0,
    entriesSent: 0,
    installs: 0,
    overflows: 0,
    longestLog: 0,
    sentInOutage: 0,
  }
  const split = (state: number) => {
    counts.splits++
    return Array<number>(chunks[0]).fill(state)
  }
  const configured = configure({
    initialVoters: SERVERS,
    options: [
      'AsynchronousStorage',
      'CheckQuorum',
      'Compaction',
      'ConflictHint',
      'PreVote',
      ...(maxBytesInFlight > 0 ? ['Pipelining' as const] : []),
    ],
    machine: {
      codecs: { state: t.number, command: t.string, response: t.null },
      initial: 0,
      apply: (state) => ({ state: state + 1, response: null }),
      chunks: { split, merge: ([state = 0]) => state },
    },
  })
  assert(E.isRight(configured))
  const hostSettings = {
    ...defaultTuning,
    constants: configured.right,
    electionTimeoutMs: { least: 500, most: 1000 },
    heartbeatMs: 100,
    snapshotEvery: SNAPSHOT_EVERY,
    flowControl: { ...defaultTuning.flowControl, trailingEntries, maxBytesInFlight },
  }
  const near = { latencyMs: 1, bytesPerMs: BYTES_PER_MS, maxBacklogBytes: 3 << 20 }
  const far = { ...near, latencyMs, bytesPerMs: trial.bytesPerMs ?? BYTES_PER_MS }
  /** Returns a link that counts its traffic, and on which each chunk has the trial's size. */
  const countingLink = (isFar: boolean): MessageLink => {
    const link = newLink(isFar ? far : near)
    return (nowMs, _bytes, m) => {
      if (isFar && nowMs >= outageMs[0] && nowMs < outageMs[1]) {
        counts.sentInOutage++
        return null
      }
      const parts = 'data' in m ? m.data : []
      const bytes =
        JSON.stringify(m).length + parts.filter((part) => 'state' in part).length * chunks[1]
      const arrivalMs = link(nowMs, bytes)
      if (arrivalMs === null) counts.overflows++
      else {
        counts.entriesSent += 'entries' in m ? m.entries.length : 0
        counts.chunksSent += parts.length
      }
      return arrivalMs
    }
  }
  const hardware = newHardware(SERVERS, near, 1)
  for (const [source, { linkTo }] of hardware)
    for (const dest of SERVERS) linkTo.set(dest, countingLink(source === 's3' || dest === 's3'))
  const observe = ({ effects }: HandledInput): void => {
    const record = effects.find((effect) => effect._tag === 'Record')
    if (record === undefined) return
    const { event, before, after } = record.step
    if (event._tag === 'Receive' && after.snapshot !== before.snapshot) counts.installs++
    counts.longestLog = Math.max(
      counts.longestLog,
      after.log.length - after.snapshot.lastIncludedIndex,
    )
  }
  const fixedTimeouts = { s1: 0, s2: 1 / 3, s3: 2 / 3 }
  const world = newWorld(quietConfig, { hostSettings, hardware, fixedTimeouts, observe })
  start(world)
  for (let nowMs = 0; nowMs < trial.seconds * 1000; nowMs++) {
    runUntil(world, nowMs)
    const submissions = load(nowMs).map((command) => {
      const request = put(JSON.stringify(command))
      return { id: { request, sender: null }, request }
    })
    if (submissions.length > 0) deliver(world, nodeOf(world, 's1'), { _tag: 'Submit', submissions })
  }
  const leader = nodeOf(world, 's1').host.server
  return {
    ...counts,
    leader,
    lag: leader.commitIndex - nodeOf(world, 's3').host.server.commitIndex,
  }
}
