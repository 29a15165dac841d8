/** Tests that a message with one wrong field is one finding, at the line that sent it, and names that field. */
import test from 'ava'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import { checkFiles, checkText, filesOf, traceOf } from '../../cli/check/RunCheck.ts'
import {
  accepted,
  act,
  append,
  COMMITTED,
  COMPACTED,
  PROPOSED,
  receive,
  send,
  snapshot,
  type TraceLines,
} from '../principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const HEADER = { options: ['Compaction'] }

interface WrongMessage {
  readonly before: TraceLines
  readonly action: 'AppendEntries' | 'InstallSnapshot' | 'ApplyEntry'
  readonly message: ObservedMessage & { readonly source: string; readonly dest: string }
  readonly name: string
  readonly sentence: string
}

const TERMS_ONLY = [{ term: 1 }, { term: 1 }]

const CASES: Readonly<Record<string, WrongMessage>> = {
  'the term of a snapshot that the follower does not need': {
    before: COMPACTED,
    action: 'InstallSnapshot',
    message: { ...snapshot('s2', 2), term: 2 },
    name: 'InstallSnapshotRequest.sent-unexpectedly',
    sentence: 's1 sent an InstallSnapshotRequest to s2 with term = 2 (expected 1).',
  },
  'the last term of such a snapshot': {
    before: COMPACTED,
    action: 'InstallSnapshot',
    message: { ...snapshot('s2', 2), lastIncludedTerm: 2 },
    name: 'InstallSnapshotRequest.sent-unexpectedly',
    sentence: 'with lastIncludedTerm = 2 (expected 1).',
  },
  'the term of a snapshot that is made on demand, beside a stored one': {
    before: [
      ...COMMITTED,
      act('s1', 'TakeSnapshot', { lastApplied: 1, snapshot: { lastIncludedIndex: 1 } }),
      act('s1', 'ApplyEntry', { lastApplied: 2 }),
    ],
    action: 'InstallSnapshot',
    message: { ...snapshot('s3', 2), term: 2 },
    name: 'InstallSnapshotRequest.term-higher',
    sentence: 'with term = 2 (expected 1).',
  },
  'the position of entries that are logged without commands': {
    before: PROPOSED,
    action: 'AppendEntries',
    message: append('s3', [3, 1], TERMS_ONLY.slice(1)),
    name: 'AppendEntriesRequest.prevLogIndex-higher',
    sentence: 'with prevLogIndex = 3 (expected 0)',
  },
  'the term of an entry that is logged without its command': {
    before: PROPOSED,
    action: 'AppendEntries',
    message: append('s3', [0, 0], [{ term: 1 }, { term: 2 }]),
    name: 'AppendEntriesRequest.entries-different',
    sentence: 'with term of entry 2 = 2 (expected 1).',
  },
  'the term of an acknowledgment that responds to nothing': {
    before: COMMITTED,
    action: 'ApplyEntry',
    message: { ...accepted(append('s1', [0, 0]), 2), source: 's1', dest: 's2', term: 2 },
    name: 'AppendEntriesResponse.sent-unexpectedly',
    sentence: 'with term = 2 (expected 1).',
  },
}

for (const [title, { before, action, message, name, sentence }] of Object.entries(CASES))
  test(`one finding names ${title}`, async (t) => {
    const sends = { server: 's1', action, sent: [message] }
    const lines = [...before, sends, { server: message.dest, message }].map((line) => ({ ...line }))
    const trace = traceOf(lines, HEADER)
    t.deepEqual(failuresOf(await checkedRunOf(trace)), [`${name} at ${before.length + 2}`])
    const files = filesOf(lines, { s1: HEADER, s2: HEADER, s3: HEADER })
    for (const { stdout } of [await checkText(trace), await checkFiles(files)]) {
      t.true(stdout.includes(sentence), stdout)
      t.notRegex(stdout, /never-sent/)
    }
  })

test('the details of a wrong message do not blame nextIndex', async (t) => {
  const sends = act('s1', 'InstallSnapshot', {}, [{ ...snapshot('s2', 2), term: 2 }])
  const { stdout } = await checkText(traceOf([...COMPACTED, sends], HEADER), '--verbose')
  t.regex(stdout, /term: expected 1, observed 2/)
  t.notRegex(stdout, /nextIndex\[i\]\[j\]/)
})

test('accepting a wrong message does not excuse the receipt of another one', async (t) => {
  const wrong = { ...snapshot('s2', 2), term: 2 }
  const accept = ['InstallSnapshotRequest.sent-unexpectedly']
  const unacceptedIf = async (message: typeof wrong) => {
    const lines = [
      ...COMPACTED,
      act('s1', 'InstallSnapshot', {}, [wrong]),
      { server: 's2', message },
    ]
    const { conformance } = await checkedRunOf(traceOf(lines, { ...HEADER, accept }))
    return conformance?.deviations.filter((each) => !each.accepted).map((each) => each.name)
  }
  t.deepEqual(await unacceptedIf(wrong), [])
  t.deepEqual(await unacceptedIf({ ...wrong, lastIncludedIndex: 1 }), [
    'InstallSnapshotRequest.never-sent',
  ])
})

test('a response to the wrong server is one finding', async (t) => {
  const request = append('s2', [0, 0])
  const misdirected = receive(request, [{ ...accepted(request, 0), dest: 's3' }])
  const trace = traceOf([...PROPOSED, send(request), misdirected])
  t.deepEqual(failuresOf(await checkedRunOf(trace)), ['message-unusual at 8'])
  t.regex((await checkText(trace)).stdout, /dest = "s3" \(expected "s1"\)/)
})
