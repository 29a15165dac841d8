import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

/** Returns the first lines after the conformance headline of a trace in traces/. */
const explanationOf = async (trace: string): Promise<readonly string[]> => {
  const { explanation } = await checkTrace(readFileSync(`traces/${trace}.ndjson`, 'utf8'))
  return explanation.split(/: conformance: .*\n/)[1]?.split('\n') ?? []
}

test('a mismatched variable is explained by its values and its Figure 2 rule', async (t) => {
  const [sentence = '', rule = ''] = await explanationOf('libraries/lab-vote-forgotten')
  t.is(sentence, '  s2 has votedFor = null (expected "s1") after HandleAppendEntriesRequest.')
  t.regex(rule, /^ {2}Figure 2: a server votes at most once per term/)
})

test('a mismatched message is explained by its values and its Figure 2 rule', async (t) => {
  const [sentence = '', rule = ''] = await explanationOf(
    'monitor/unsafe/missing-entry-acknowledged',
  )
  t.is(sentence, '  s1 received an AppendEntriesResponse from s2 with matchIndex = 1 (expected 0).')
  t.regex(rule, /^ {2}Figure 2: a server replies with its current term/)
})

test('a mismatched message is attributed to its sender if the sender logged it', async (t) => {
  const request = { type: 'RequestVoteRequest', source: 's1', dest: 's2', term: 1, lastLogIndex: 1 }
  const lines = [
    { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], complete: ['steps'] },
    { server: 's1', action: 'Timeout', sent: [request] },
  ]
  const { explanation } = await checkTrace(lines.map((it) => `${JSON.stringify(it)}\n`).join(''))
  t.regex(explanation, /s1 sent a RequestVoteRequest with lastLogIndex = 1 \(expected 0\)/)
})

test('a disabled action is explained by its Figure 2 rule before any TLA+', async (t) => {
  const [, rule = '', conjunct = ''] = await explanationOf('examples/old-term-committed')
  t.regex(rule, /^ {2}Figure 2: a leader commits an index once a majority/)
  t.regex(conjunct, /^ {2}spec\/Commitment\.tla:/)
})

test('the summary shows the difference, however much the values have in common', async (t) => {
  const trace = readFileSync('test/check/cases/difference-cut-off/run.ndjson', 'utf8')
  const short = await checkTrace(trace)
  t.regex(short.explanation, /with value of entry 3 = "c" \(expected "b"\)/)
  const long = await checkTrace(trace.replaceAll(/"([bc])"/g, `"${'x'.repeat(100)}$1"`))
  t.regex(long.explanation, /entry 3 = \.\.\. x+c" \(expected \.\.\. x+b"\)/)
})
