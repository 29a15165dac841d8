/** Tests the header that the translation derives from etcd trace events. */
import test from 'ava'
import { type Either, getOrElseW, isLeft } from 'fp-ts/lib/Either.js'
import type { EtcdEvent } from '../../../src/trace/etcd/Event.ts'
import { etcdHeaderCompletion } from '../../../src/trace/etcd/Header.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'
import {
  bootstrapped,
  event,
  joining,
  leader,
  message,
  restart,
  traceOf,
  translated,
} from './Events.ts'

const configuration = { voters: ['1', '2', '3'], newVoters: [], learners: [] }

const on = (nid: string, events: readonly EtcdEvent[]) => events.map((one) => ({ ...one, nid }))

const fromSnapshot = (log: number) => restart({ state: { term: 5, vote: '0', commit: log }, log })

const probe = (index: number, logTerm: number): EtcdEvent =>
  event('ReceiveAppendEntriesRequest', { msg: message('MsgApp', '1', '2', { index, logTerm }) })

const completed = (...headers: readonly TraceHeader[]): readonly TraceHeader[] =>
  headers.map(
    getOrElseW((problem: string) => {
      throw new Error(problem)
    })(etcdHeaderCompletion(headers)),
  )

test('the bootstrap entries of an etcd server become its initial state', (t) => {
  const { header, lines } = traceOf(...bootstrapped, event('Ready'))
  t.deepEqual(lines, [])
  t.like(header, {
    servers: ['2', '1', '3'],
    initialVoters: ['1', '2', '3'],
    initial: { '2': { currentTerm: 1, log: [{ term: 1, configuration }], lastApplied: 1 } },
    membership: 'on-apply',
  })
})

test('an etcd server that crashes before it persists anything starts again', (t) => {
  const { header, lines } = traceOf(...bootstrapped, event('Ready'), ...bootstrapped)
  t.deepEqual([header, lines], [traceOf(...bootstrapped).header, []])
})

test('an initial snapshot becomes entries with the term that a message shows', (t) => {
  const { header } = traceOf(...fromSnapshot(2), probe(2, 4))
  t.like(header.initial?.['2'], { currentTerm: 5, log: [{ term: 4 }, { term: 4, configuration }] })
})

test('an etcd log is declared causal only if no message is received before it is sent', (t) => {
  const msg = message('MsgAppResp', '2', '1', { index: 1 })
  const send = [probe(1, 1), event('SendAppendEntriesResponse', { msg })]
  const receive = on('1', [event('ReceiveAppendEntriesResponse', { ...leader, msg })])
  const orderOf = (...events: readonly EtcdEvent[]) =>
    traceOf(...bootstrapped, ...on('1', bootstrapped), ...events).header.order
  t.deepEqual(
    [orderOf(...send, ...receive), orderOf(...receive, ...send)],
    ['causal', 'per-server'],
  )
})

test("the headers of one run's files are completed with the facts that any of them shows", (t) => {
  const joint = event('Ready', {
    conf: [
      ['1', '2'],
      ['1', '2', '3'],
    ],
  })
  const [, second, fourth] = completed(
    traceOf(...on('1', [...fromSnapshot(1), probe(1, 4), joint])).header,
    traceOf(...fromSnapshot(1)).header,
    { ...traceOf(...on('4', joining)).header, complete: [] },
  )
  const shared = {
    servers: ['1', '2', '3', '4'],
    initialVoters: ['1', '2', '3'],
    options: ['LeaderNoOp', 'JointConsensus', 'ConfigurationAppliedLate'].toSorted(),
    complete: [],
  }
  for (const header of [second, fourth])
    t.like({ ...header, options: header?.options?.toSorted() }, shared)
  t.deepEqual(second?.initial?.['2']?.log, [{ term: 4, configuration }])
})

test('the headers of raft-traces are not completed', (t) => {
  const own: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
  const headers = [own, traceOf(...bootstrapped).header]
  t.deepEqual(completed(...headers), headers)
})

const messageOf = (result: Either<{ readonly message: string }, unknown>): string =>
  isLeft(result) ? result.left.message : ''

for (const [description, events, expected] of [
  ['no InitState', [event('Ready')], 'the event Ready, expected InitState'],
  ['uncommitted entries', restart({ log: 9 }), 'last log index 9, expected its commit index, 1'],
  ['a huge snapshot', fromSnapshot(100_001), 'last log index 100001, expected at most 100000'],
  ['a joint configuration', restart({ conf: [['1'], ['2']] }), 'a joint configuration'],
  [
    'entries of several terms',
    [...fromSnapshot(2), probe(1, 3), probe(2, 4)],
    'entries of several terms',
  ],
  ['different logs', [...fromSnapshot(2), ...on('1', fromSnapshot(3))], 'different logs'],
] as const)
  test(`the etcd translation rejects a start with ${description}`, (t) => {
    t.regex(
      messageOf(translated(events)),
      new RegExp(`starts? with ${expected}.*; record the trace from`),
    )
  })
