/** Tests the frames that the trace viewer draws for each line of a checked trace. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { traceChart, traceFrameAt } from '../../../docs/site/dropATrace/TraceFrame.ts'
import { explainAction } from '../../../docs/site/worker/ActionExplanation.ts'
import type { ClusterFrame } from '../../../docs/site/playground/ClusterFrame.ts'
import { drawnRunOf } from './checkOnSite.ts'

/** Formats each server as `s1 leader 3: 1x 2y`, with an asterisk after each committed entry. */
const serversIn = ({ servers }: ClusterFrame<unknown>): readonly string[] =>
  [...servers].map(([id, { roleLabel, term, log }]) => {
    const boxes = log.map(({ entry, status }) => {
      const value = entry !== null && 'value' in entry ? entry.value : ''
      return `${entry?.term ?? '?'}${value ?? ''}${status === 'committed' ? '*' : ''}`
    })
    return `${id} ${roleLabel} ${term ?? '?'}: ${boxes.join(' ')}`
  })

const messagesIn = ({ messages }: ClusterFrame<unknown>): readonly string[] =>
  messages.map(({ description }) => description)

test('the trace viewer shows servers and messages up to the divergent line', async (t) => {
  const file = 'old-term-committed.ndjson'
  const { recent, marks } = await drawnRunOf(readFileSync(`traces/examples/${file}`, 'utf8'))
  const last = recent.steps.length - 1
  t.deepEqual(serversIn(traceFrameAt(recent, last)), [
    's1 leader 3: 1x',
    's2 leader 2: 2y',
    's3 follower 3: 1x',
  ])
  t.deepEqual(messagesIn(traceFrameAt(recent, last)), [])
  t.deepEqual(serversIn(traceFrameAt(recent, last - 2)).at(-1), 's3 follower 3: 1x')
  t.deepEqual(messagesIn(traceFrameAt(recent, last - 2)), [
    's1 → s3: AppendEntries, term 3, prevLogIndex 0, entry 1 [1:x], leaderCommit 0',
    's3 → s1: AppendEntries accepted, term 3, matchIndex 1',
  ])
  t.deepEqual(serversIn(traceFrameAt(recent, last - 3)).at(-1), 's3 follower 3: ')
  t.deepEqual(
    traceFrameAt(recent, last).variables.map(({ name, values }) => [name, ...values.values()]),
    [
      ['votedFor', 's1', 's2', 's1'],
      ['commitIndex', '0', '0', '0'],
    ],
  )
  t.like(traceChart(recent, marks).stepAt(last), {
    number: 25,
    server: 's1',
    label: 'AdvanceCommitIndex',
    isError: true,
  })
  t.deepEqual(
    explainAction(recent.attempt(last, 0)).guards.flatMap(({ holds, text }) =>
      holds === true ? [] : [text],
    ),
    ['TermAt(i, N) = currentTerm[i]'],
  )
})

const lines = (...records: readonly object[]): string =>
  records.map((line) => `${JSON.stringify(line)}\n`).join('')

test('the trace viewer marks values that the trace does not determine as unknown', async (t) => {
  const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
  const vote = { type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1, voteGranted: true }
  const { recent } = await drawnRunOf(
    lines(
      header,
      { server: 's1', action: 'Timeout' },
      { server: 's2', action: 'HandleRequestVoteRequest', message: { source: 's1' } },
      { server: 's1', message: vote, state: { role: 'Leader' } },
      { server: 's1', action: 'ClientRequest' },
      { server: 's1' },
      { server: 's3', action: 'HandleAppendEntriesResponse', message: { source: 's2' } },
    ),
  )
  t.deepEqual(serversIn(traceFrameAt(recent, 3)).at(0), 's1 leader 1: 1?')
  t.is(serversIn(traceFrameAt(recent, 4))[0], 's1 ? 1: 1? ?')
  t.deepEqual(messagesIn(traceFrameAt(recent, 5)), [
    's2 → s3: AppendEntriesResponse (some fields are unknown)',
  ])
})
