/** Sessions along a trace: what a line says of requests, and what snapshots take along. */
import test from 'ava'
import { fc } from '@fast-check/ava'
import { createReplay } from '../../src/conform/replay/Replay.ts'
import { type Constants, constantsOf } from '../../src/raft/Server.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { headerWith, lineOf, restartLine } from '../../src/trace/observe.ts'
import { play, sessionSchedule } from '../raft/schedules.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checking } from './corrupted.ts'

const constants: Constants = constantsOf(['s1', 's2', 's3'], {
  options: ['ClientSessions', 'Compaction'],
  maxSessions: 1,
})

interface Logged {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

const takesSessionsAlong = ({ lines }: Logged): boolean =>
  JSON.stringify(lines).includes('"sessions":[{')

/** Runs of a cluster whose clients repeat what they ask for, as it logs them. */
const allRuns: readonly Logged[] = fc
  .sample(sessionSchedule, { seed: 7, numRuns: 400 })
  .map((moves) => ({
    header: headerWith(constants),
    lines: play(constants, moves).flatMap(({ before, after, event, labels, effects }) => {
      if (event === null) return [restartLine(constants, before, after)]
      return labels.length === 0 ? [] : [lineOf(constants, { before, after, labels, effects })]
    }),
  }))

/** Any of them, and some of those in which a snapshot with a session in it was sent. */
const runs = [...allRuns.slice(0, 8), ...allRuns.filter(takesSessionsAlong).slice(0, 4)]

test('runs with sessions and snapshots conform, and the core replays them', async (t) => {
  const check = checking(await raftSpecification())
  for (const { header, lines } of runs) {
    t.deepEqual(check({ header, lines }), { verdict: 'conforms' })
    const replay = createReplay(header)
    for (const line of lines) t.like(replay.line(line), { _tag: 'Right', right: undefined })
  }
  t.is(headerWith(constants).maxSessions, 1)
})

test('what was asked for in a session need not be told where the log shows it', async (t) => {
  const check = checking(await raftSpecification())
  for (const { header, lines } of runs) {
    const untold = lines.map(({ args: _, ...line }) => line)
    t.deepEqual(check({ header, lines: untold }), { verdict: 'conforms' })
  }
})

const told = (n: number, entry: object): readonly TraceLine[] => [
  { server: 's1', action: 'Timeout' },
  { server: 's1', action: 'BecomeLeader' },
  {
    server: 's1',
    action: 'SessionRequest',
    args: { c: 7, n, v: 'x' },
    state: { logTail: { from: 1, entries: [entry] } },
  },
]
const alone: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1'],
  options: ['ClientSessions'],
}

test('an entry of a session is compared with what was asked for', async (t) => {
  const check = checking(await raftSpecification())
  const entry = { term: 1, value: 'x', clientId: 7, sequenceNum: 2 }
  t.is(check({ header: alone, lines: told(2, entry) }).verdict, 'conforms')
  t.is(check({ header: alone, lines: told(3, entry) }).verdict, 'diverges')
  t.is(check({ header: alone, lines: told(2, { ...entry, clientId: 8 }) }).verdict, 'diverges')
  t.is(
    check({ header: alone, lines: told(2, { term: 1, registration: true }) }).verdict,
    'diverges',
  )
  const { options: _, ...without } = alone
  t.is(check({ header: without, lines: told(2, entry) }).verdict, 'diverges')
})

test('a snapshot that does not take the sessions along diverges', async (t) => {
  const check = checking(await raftSpecification())
  const withoutSessions = (line: TraceLine): TraceLine => ({
    ...line,
    ...(line.sent !== undefined && {
      sent: line.sent.map((message) =>
        'data' in message
          ? {
              ...message,
              data: message.data.map((piece) => ('sessions' in piece ? { sessions: [] } : piece)),
            }
          : message,
      ),
    }),
  })
  const concerned = runs.filter(takesSessionsAlong)
  t.is(concerned.length, 4)
  for (const { header, lines } of concerned)
    t.is(check({ header, lines: lines.map(withoutSessions) }).verdict, 'diverges')
})
