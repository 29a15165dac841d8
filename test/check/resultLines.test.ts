/** A line that only reports results is not a step, so it changes neither result of a check. */
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

const HEADER = { format: 'raft-trace', version: 1, servers: ['s1'] }
const leads = (lastLogIndex: number) => ({ role: 'Leader', currentTerm: 1, lastLogIndex })
const ELECTED = { server: 's1', action: 'Timeout', state: leads(0) }
const RESULTS = { server: 's1', results: { failed: ['a'] } }

const check = (...lines: readonly object[]) =>
  checkTrace(
    [{ ...HEADER, options: [] }, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(''),
  )

test('a line of results cannot stand for an unlogged request', async (t) => {
  const request = (length: number) => ({
    server: 's1',
    action: 'ClientRequest',
    args: { v: 'b' },
    state: leads(length),
  })
  t.regex((await check(ELECTED, RESULTS, request(1))).explanation, /conformance: conforms/)
  t.regex((await check(ELECTED, { server: 's1' }, request(2))).explanation, /conformance: conforms/)
  t.regex((await check(ELECTED, RESULTS, request(2))).explanation, /:4: conformance: deviates/)
})

test('the evidence for a false result shows that result', async (t) => {
  const state = { ...leads(1), lastLogTerm: 1, commitIndex: 1 }
  const commits = { server: 's1', action: 'ClientRequest', args: { v: 'a' }, state }
  const { explanation } = await check(ELECTED, commits, RESULTS)
  t.regex(explanation, /:4: safety: violates FailedCommandNotCommitted/)
  t.regex(explanation, /line 4: s1: failed=\["a"\]/)
})
