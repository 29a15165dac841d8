import { testProp } from '@fast-check/ava'
import test from 'ava'
import { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../src/trace/Write.ts'
import { accepted } from './Arbitraries.ts'

/** Returns a copy of the value with the key order of every object reversed. */
const backwards = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(backwards)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value)
      .reverse()
      .map(([key, item]) => [key, backwards(item)] as const),
  )
}

/** Removes the fields whose values are opaque, and are therefore written as they are given. */
const withoutOpaqueValues = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value), (key, item: unknown) =>
    key === 'note' || key === 'initialValue' ? undefined : item,
  )

testProp(
  'a serialized trace line parses to the original value',
  [accepted(TraceLine.form)],
  (t, line) => {
    t.true(TraceLine.is(line))
    if (TraceLine.is(line))
      t.deepEqual(JSON.parse(lineText(line)), JSON.parse(JSON.stringify(line)))
  },
)

testProp(
  'a serialized header does not depend on the key order of the input',
  [accepted(TraceHeader.form).map(withoutOpaqueValues)],
  (t, header) => {
    const turned = backwards(header)
    t.true(TraceHeader.is(header) && TraceHeader.is(turned))
    if (TraceHeader.is(header) && TraceHeader.is(turned))
      t.is(headerText(turned), headerText(header))
  },
)

test('a serialized trace line has its keys in canonical order', (t) => {
  const line: TraceLine = {
    sent: [{ term: 1, dest: 's2', source: 's1', type: 'RequestVoteResponse', voteGranted: true }],
    state: { matchIndex: { s3: 1, s2: 0 }, currentTerm: 1 },
    action: 'Timeout',
    server: 's1',
  }
  t.is(
    lineText(line),
    '{"server":"s1","action":"Timeout","state":{"currentTerm":1,"matchIndex":{"s2":0,"s3":1}},' +
      '"sent":[{"type":"RequestVoteResponse","source":"s1","dest":"s2","term":1,"voteGranted":true}]}',
  )
})

test('a serialized trace line contains no line breaks', (t) => {
  t.notRegex(lineText({ server: 's1', note: 'a\nb\r\u2028' }), /[\n\r]/)
})
