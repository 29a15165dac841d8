import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'

const HEADER: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

/** Returns the error for a trace with one event, as `line: message`, or '' if there is none. */
const errorOf = async (line: Omit<TraceLine, 'server'>, header = HEADER): Promise<string> => {
  const trace = [header, { server: 's1', ...line }].map((each) => JSON.stringify(each)).join('\n')
  const { verdict, explanation } = await checkTrace(trace, { safetyOnly: true })
  return verdict === 'unusable' ? explanation.replace(/^trace:/, '') : ''
}

const invalid: readonly (readonly [string, Omit<TraceLine, 'server'>, RegExp])[] = [
  ['a state after an interrupted step', { interrupted: true, state: {} }, /not a Restart/],
  [
    'an action after an interrupted restart',
    { interrupted: true, actions: ['Restart', 'Timeout'], state: {} },
    /not a Restart/,
  ],
  ['diskLost without a restart', { action: 'Timeout', diskLost: true }, /not a Restart/],
  ['two different lengths', { state: { lastLogIndex: 1, logLength: 2 } }, /disagree/],
  [
    'a tail that ends before the last index',
    { state: { lastLogIndex: 9, logTail: { from: 1, entries: [{}] } } },
    /disagree/,
  ],
  ['more entries than indexes', { state: { lastLogIndex: 1, log: [{}, {}] } }, /has 2 entries/],
  ['a message for another server', { message: { dest: 's2' } }, /message\.dest is "s2"/],
  ['a message sent by another server', { sent: [{ source: 's2' }] }, /another source/],
  [
    'a received fetch that also has success',
    { message: { lastLogIndex: 1, success: true } },
    /lastLogIndex alone/,
  ],
  [
    'a sent fetch that also has matchIndex',
    { sent: [{ lastLogIndex: 1, matchIndex: 1 }] },
    /lastLogIndex alone/,
  ],
  [
    'a message that its action does not handle',
    { action: 'HandleAppendEntriesRequest', message: { type: 'RequestVoteResponse' } },
    /message\.type is RequestVoteResponse/,
  ],
]

for (const [description, line, message] of invalid)
  test(`a line with ${description} is invalid`, async (t) => {
    const error = await errorOf(line)
    t.regex(error, /^2: /)
    t.regex(error, message)
  })

test('the voters of a server with an empty log must be initialVoters', async (t) => {
  const header = {
    ...HEADER,
    initial: { s1: { currentTerm: 0, log: [], configuration: { voters: ['s1'] } } },
  }
  t.regex(await errorOf({}, header), /^1: initial\.s1 has an empty log/)
  t.is(await errorOf({}, { ...header, initialVoters: ['s1'] }), '')
})
