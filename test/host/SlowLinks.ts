/**
 * Three hosts in virtual time, on links with a latency and a bandwidth. Like the TCP transport, a link
 * drops messages while 3 MiB are waiting. Server s1 becomes the leader after 500 ms.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import {
  advance,
  defaultTuning,
  type HostEffect,
  type HostInput,
  nextTickMs,
  startHost,
} from '../../src/host/Host.ts'
import { emptyDisk } from '../../src/raft/Disk.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { configure } from '../../src/raft/Settings.ts'
import { newLink, type VirtualLink } from '../../src/sim/Link.ts'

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
  const settings = {
    ...defaultTuning,
    constants: configured.right,
    electionTimeoutMs: { least: 500, most: 1000 },
    heartbeatMs: 100,
    snapshotEvery: SNAPSHOT_EVERY,
    flowControl: { ...defaultTuning.flowControl, trailingEntries, maxBytesInFlight },
  }
  let nowMs = 0
  const moment = (id: ServerId) => ({ nowMs, random: SERVERS.indexOf(id) / 3 })
  const hosts = new Map(
    SERVERS.map((id) => [
      id,
      startHost<null>(settings, id, emptyDisk(settings.constants), moment(id)),
    ]),
  )
  const host = (id: ServerId) => hosts.get(id) ?? assert.fail(id)
  const due = new Map<number, (readonly [ServerId, HostInput<null>])[]>()
  const schedule = (atMs: number, id: ServerId, input: HostInput<null>) =>
    due.set(atMs, [...(due.get(atMs) ?? []), [id, input]])
  const near = { latencyMs: 1, bytesPerMs: BYTES_PER_MS, maxBacklogBytes: 3 << 20 }
  const far = { ...near, latencyMs, bytesPerMs: trial.bytesPerMs ?? BYTES_PER_MS }
  const links = new Map<string, VirtualLink>()
  const send = (m: Message): void => {
    const isFar = m.source === 's3' || m.dest === 's3'
    if (isFar && nowMs >= outageMs[0] && nowMs < outageMs[1]) return void counts.sentInOutage++
    const link = links.get(m.source + m.dest) ?? newLink(isFar ? far : near)
    links.set(m.source + m.dest, link)
    const parts = 'data' in m ? m.data : []
    const bytes =
      JSON.stringify(m).length + parts.filter((part) => 'state' in part).length * chunks[1]
    const arrivalMs = link(nowMs, bytes)
    if (arrivalMs === null) return void counts.overflows++
    counts.entriesSent += 'entries' in m ? m.entries.length : 0
    counts.chunksSent += parts.length
    schedule(Math.ceil(arrivalMs), m.dest, { _tag: 'Receive', message: m })
  }
  const perform = (id: ServerId, effect: HostEffect<null>): void => {
    if (effect._tag === 'Send') send(effect.message)
    if (effect._tag === 'Write') schedule(nowMs + 1, id, { _tag: 'WriteCompleted' })
    if (effect._tag !== 'Record') return
    const { event, before, after } = effect.step
    if (event._tag === 'Receive' && after.snapshot !== before.snapshot) counts.installs++
    counts.longestLog = Math.max(
      counts.longestLog,
      after.log.length - after.snapshot.lastIncludedIndex,
    )
  }
  const run = (id: ServerId, input: HostInput<null>): void => {
    const outcome = advance(settings, host(id), input, moment(id))
    hosts.set(id, outcome.host)
    for (const effect of outcome.effects) perform(id, effect)
  }
  for (; nowMs < trial.seconds * 1000; nowMs++) {
    for (const [id, input] of due.get(nowMs) ?? []) run(id, input)
    const submissions = load(nowMs).map((command) => ({
      id: null,
      request: { _tag: 'ClientRequest', value: JSON.stringify(command) } as const,
    }))
    if (submissions.length > 0) run('s1', { _tag: 'Submit', submissions })
    for (const id of SERVERS)
      while (nextTickMs(settings, host(id)) <= nowMs) run(id, { _tag: 'Tick' })
  }
  const leader = host('s1').server
  return { ...counts, leader, lag: leader.commitIndex - host('s3').server.commitIndex }
}
