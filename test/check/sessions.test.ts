/** Trace validation of client sessions, in log entries and in snapshots. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { slowTest, sweepSize } from '../Sweep.ts'
import { randomRun } from './randomRun.ts'
import { createTraceChecker } from './TestTraces.ts'

interface Logged {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

const sendsSessions = ({ lines }: Logged): boolean =>
  JSON.stringify(lines).includes('"sessions":[{')

/** Traces of random runs in which clients retry their requests. */
const allRuns: readonly Logged[] = Array.from({ length: sweepSize(200, 2) }, (_, seed) => {
  const servers = ['s1', 's2', 's3']
  const { header, steps } = randomRun({
    servers,
    initialVoters: servers,
    maxSessions: 1,
    steps: 250,
    seed,
    options: ['ClientSessions', 'Compaction'],
  })
  return { header, lines: steps.map(({ line }) => line) }
})

/** Eight arbitrary runs, plus four in which a server sends a snapshot that contains a session. */
const runs = [...allRuns.slice(0, 8), ...allRuns.slice(8).filter(sendsSessions).slice(0, 4)]

test('runs with sessions and snapshots conform', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (const { header, lines } of runs) {
    t.deepEqual(check({ header, lines }), { conformance: 'conforms' })
  }
})

test('the arguments of a session request may be omitted if the line shows the new entry', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (const { header, lines } of runs) {
    const withoutArgs = lines.map(({ args: _, ...line }) => line)
    t.deepEqual(check({ header, lines: withoutArgs }), { conformance: 'conforms' })
  }
})

const requestLines = (n: number, entry: object): readonly TraceLine[] => [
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

test('a session entry must match the arguments of its request', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const entry = { term: 1, value: 'x', clientId: 7, sequenceNum: 2 }
  t.is(check({ header: alone, lines: requestLines(2, entry) }).conformance, 'conforms')
  t.is(check({ header: alone, lines: requestLines(3, entry) }).conformance, 'deviates')
  t.is(
    check({ header: alone, lines: requestLines(2, { ...entry, clientId: 8 }) }).conformance,
    'deviates',
  )
  t.is(
    check({ header: alone, lines: requestLines(2, { term: 1, registration: true }) }).conformance,
    'deviates',
  )
  const { options: _, ...without } = alone
  t.is(check({ header: without, lines: requestLines(2, entry) }).conformance, 'deviates')
})

slowTest('sending a snapshot without its sessions deviates', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const withoutSessions = (line: TraceLine): TraceLine => ({
    ...line,
    ...(line.sent !== undefined && {
      sent: line.sent.map((message) =>
        'data' in message
          ? {
              ...message,
              data: message.data.map((chunk) => ('sessions' in chunk ? { sessions: [] } : chunk)),
            }
          : message,
      ),
    }),
  })
  const withSessions = runs.filter(sendsSessions)
  t.true(withSessions.length >= 4)
  for (const { header, lines } of withSessions)
    t.is(check({ header, lines: lines.map(withoutSessions) }).conformance, 'deviates')
})
