/** Tests that the audit of header declarations finds each kind of false declaration. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { auditDeclarations } from './Declarations.ts'

const link = { source: 'b', dest: 'a', term: 1 }
const grant = { type: 'RequestVoteResponse', ...link, voteGranted: true } as const
const success = { type: 'AppendEntriesResponse', ...link, success: true, matchIndex: 1 } as const
const configuration = { voters: ['a', 'b', 'c'] }
const empty = { currentTerm: 1, commitIndex: 0, lastLogIndex: 0, lastLogTerm: 0, configuration }
const [follower, leader] = [
  { ...empty, role: 'Follower' },
  { ...empty, role: 'Leader' },
] as const
const entry = { lastLogIndex: 1, lastLogTerm: 1 }
const change = { term: 1, configuration: { voters: ['a', 'b'] } }
const appended = { ...entry, logTail: { from: 1, entries: [change] } }

/** A leader commits the removal of a server, and has not applied it yet. */
const RUN: readonly TraceLine[] = [
  { server: 'b', state: follower, sent: [grant] },
  { server: 'a', state: leader, message: grant },
  { server: 'a', state: { ...leader, ...appended } },
  { server: 'b', state: { ...follower, ...appended }, sent: [success] },
  { server: 'a', state: { ...leader, ...entry, commitIndex: 1 }, message: success },
]

const audit = (lines: readonly TraceLine[], declarations: Partial<TraceHeader> = {}) =>
  auditDeclarations(
    {
      format: 'raft-trace',
      version: 1,
      servers: configuration.voters,
      complete: ['changes', 'steps', 'received'],
      order: 'causal',
      membership: 'on-apply',
      ...declarations,
    },
    lines.map((line, k) => ({ ...line, at: `line ${k}` })),
  )

const replacing = (k: number, line: Omit<TraceLine, 'server'>) =>
  RUN.map((old, at) => (at === k ? { server: old.server, ...line } : old))

test('the audit accepts true declarations', (t) => {
  t.deepEqual(audit(RUN), [])
})

for (const [problem, lines, declarations] of [
  ['no line sends the RequestVoteResponse', RUN.slice(1), {}],
  ['no line sends the acknowledgment', RUN.toSpliced(3, 1), {}],
  ['no earlier line sends', [...RUN.slice(1), ...RUN.slice(0, 1)], {}],
  ['leads without logged votes', replacing(1, { state: leader }), {}],
  ['commitIndex rises', replacing(4, { state: { ...leader, ...entry, commitIndex: 1 } }), {}],
  [
    'matchIndex of b rises',
    replacing(4, { state: { ...leader, ...entry, matchIndex: { b: 1 } } }),
    {},
  ],
  ['role is missing', replacing(0, { state: empty, sent: [grant] }), {}],
  ['the logged tails do not end', replacing(2, { state: { ...leader, ...entry } }), {}],
  ['the voters change', RUN, { membership: 'fixed' }],
  ['voters are not .*"on-append"', RUN, { membership: 'on-append' }],
  [
    'voters are not .*"on-apply"',
    replacing(2, { state: { ...leader, ...appended, configuration: change.configuration } }),
    {},
  ],
] as const)
  test(`the audit reports: ${problem}`, (t) => {
    t.regex(audit(lines, declarations).join('\n'), new RegExp(problem))
  })
