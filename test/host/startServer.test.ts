/** Crashes the example host at every write of a run with slow disks, a conflicting log and snapshots. */
import assert from 'node:assert/strict'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { configure, diskChangeCodec, encodeCommand, type Message, stateOf } from 'raft-conformance'
import { checkTrace } from 'raft-conformance/check'
import { defaultTuning } from 'raft-conformance/host'
import { headerWith } from 'raft-conformance/record'
import { type ServerIo, startServer } from '../../examples/startServer.ts'
import { sweep } from '../Sweep.ts'

const IDS = ['s1', 's2', 's3']
const machine = {
  codecs: { state: io.string, command: io.string, response: io.null },
  initial: '',
  apply: (state: string, command: string) => ({ state: state + command, response: null }),
}
const configured = configure({
  initialVoters: IDS,
  machine,
  options: ['AsynchronousStorage', 'Compaction', 'ConflictHint', 'LeaderNoOp', 'ReadIndex'],
})
assert(E.isRight(configured))
const settings = {
  ...defaultTuning,
  constants: configured.right,
  heartbeatMs: 70,
  snapshotEvery: 3,
  flowControl: { ...defaultTuning.flowControl, trailingEntries: 0 },
}
const codec = diskChangeCodec(machine)
const CRASH = new Error('crash')

/** Runs the cluster. Its write number `crashAt` stores only `fraction` of its text, and crashes the server. */
const run = (crashAt: number, fraction: number) => {
  const trace: object[] = [headerWith(settings.constants, { order: 'real-time' })]
  const network: Message[] = []
  const acknowledged: string[] = []
  let writes = 0
  let nowMs = 0
  const ioOf = (random: number): ServerIo => {
    const files = new Map<string, string>()
    const read = (file: string) => files.get(file) ?? ''
    const store = (file: string, kept: string, text: string) => {
      const crashes = writes++ === crashAt
      files.set(file, kept + (crashes ? text.slice(0, text.length * fraction) : text))
      if (crashes) throw CRASH
    }
    return {
      read,
      write: (file, text) => store(file, '', text),
      append: (file, text) => store(file, read(file), text),
      rename: (from, to) => {
        if (writes++ === crashAt) throw CRASH
        files.set(to, read(from)).delete(from)
      },
      send: (message) => network.push(message),
      reply: ({ id, result }) => {
        if (E.isRight(result) && result.right._tag === 'Executed') acknowledged.push(id)
      },
      record: (line) => trace.push(line),
      now: () => ({ nowMs, random }),
    }
  }
  const ios = new Map(IDS.map((id, k) => [id, ioOf(k / 3)]))
  const running = new Map<string, ReturnType<typeof startServer>>()
  const letters = 'abcdefghijklmnopqrstuvwxyz'.split('')
  for (; nowMs < 2200; nowMs += 10) {
    // Every server restarts at the end, so the final states come from the journals.
    if (nowMs === 1600) running.clear()
    const isolated = nowMs >= 550 && nowMs < 1250 ? 's1' : ''
    const arrived = network.splice(0).filter((m) => m.source !== isolated && m.dest !== isolated)
    for (const [id, serverIo] of ios)
      try {
        const server = running.get(id) ?? startServer(settings, codec, id, serverIo)
        running.set(id, server)
        for (const message of arrived)
          if (message.dest === id) server.handle({ _tag: 'Receive', message })
        if (server.state().role._tag === 'Leader' && nowMs % 100 === 0 && nowMs < 1500) {
          const letter = letters.shift() ?? assert.fail('too many commands')
          const request = { _tag: 'ClientRequest', value: encodeCommand(machine, letter) } as const
          server.handle({
            _tag: 'Submit',
            submissions: [
              { id: letter, request },
              { id: `read ${letter}`, request: { _tag: 'Read' } },
            ],
          })
        }
        server.tick()
        // The disk of s1 is so slow that s1 takes snapshots of entries that it is still writing.
        if (id !== 's1' || nowMs % 190 === 0) server.sync()
      } catch (error) {
        if (error !== CRASH) throw error
        running.delete(id)
      }
  }
  const states = [...running.values()].map((server) => stateOf(machine, server.state().machine))
  return {
    writes,
    acknowledged,
    states,
    trace: trace.map((line) => `${JSON.stringify(line)}\n`).join(''),
  }
}

const uninterrupted = run(Infinity, 0)
const crashPoints = [...Array(uninterrupted.writes).keys()]

test('the run takes and installs snapshots, and records digests and reads', (t) => {
  for (const pattern of [
    /TakeSnapshot/,
    /HandleInstallSnapshotRequest.*"snapshot"/,
    /"digest"/,
    /"served":\["r/,
  ])
    t.regex(uninterrupted.trace, pattern)
})

test('a crash before or during any write loses no acknowledged command', (t) => {
  for (const crashAt of sweep(crashPoints, 4))
    for (const fraction of [0, 0.5]) {
      const { acknowledged, states } = run(crashAt, fraction)
      const [state = ''] = states
      const where = `write ${crashAt}`
      t.deepEqual(states, [state, state, state], where)
      t.true(acknowledged.length > 0, where)
      t.deepEqual(
        state.split('').filter((letter) => acknowledged.includes(letter)),
        acknowledged,
        where,
      )
    }
})

test('the trace of a run with a crash passes check --strict', async (t) => {
  for (const crashAt of sweep(
    crashPoints.filter((k) => k % 25 === 20),
    1,
  )) {
    const { verdict, explanation } = await checkTrace(run(crashAt, 0.5).trace, { strict: true })
    t.is(verdict, 'passed', explanation)
  }
})
