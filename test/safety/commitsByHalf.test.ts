/** Half of an even number of voters may commit, unless a line of the run shows a membership change. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { follower, leader, monitorLines } from './ScriptedTraces.ts'

/** On line 9, s1 commits with s2 alone. The header declares SingleServerChanges and "on-append". */
const [HEADER, ...LINES] = readFileSync('test/check/principles/half-of-four.ndjson', 'utf8')
  .trimEnd()
  .split('\n')
  .map((line): unknown => JSON.parse(line)) as [TraceHeader, ...TraceLine[]]

const violationsOf = (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}) =>
  monitorLines(lines, { ...HEADER, ...header }).violations.map(
    ({ rule, witness }) => `${rule} at ${witness.at(-1)?.line}`,
  )

const THREE = { voters: ['s1', 's2', 's3'], newVoters: [] }
const REMOVAL = { term: 1, configuration: THREE }

const LATER_CHANGES: Readonly<Record<string, TraceLine>> = {
  'an action': { server: 's1', action: 'RemoveServer', args: { j: 's4' } },
  'a configuration': { server: 's1', state: { configuration: THREE } },
  'an entry': { server: 's1', state: { logTail: { from: 2, entries: [REMOVAL] } } },
  'a request': {
    server: 's1',
    sent: [{ type: 'AppendEntriesRequest', term: 1, prevLogIndex: 1, entries: [REMOVAL] }],
  },
}

for (const order of ['causal', 'real-time', 'per-server'] as const) {
  test(`half of the voters commit, whatever the header declares (${order})`, (t) => {
    for (const membership of ['fixed', 'on-append', 'on-apply'] as const)
      for (const options of [[], ['SingleServerChanges'], ['JointConsensus']] as const)
        t.deepEqual(violationsOf(LINES, { order, membership, options }), [])
  })

  test(`less than half of the voters never commit (${order})`, (t) => {
    const servers = [...HEADER.servers, 's5']
    t.deepEqual(violationsOf(LINES, { order, servers }), ['CommitQuorum at 9'])
  })

  for (const [evidence, change] of Object.entries(LATER_CHANGES))
    test(`half is too few if ${evidence} later shows a change (${order})`, (t) => {
      t.deepEqual(violationsOf([...LINES, change], { order }), ['CommitQuorum at 9'])
    })
}

test('the violation cites the line that shows the change', (t) => {
  const change = { server: 's1', state: { configuration: THREE } }
  const [violation] = monitorLines([...LINES, change], HEADER).violations
  t.regex(violation?.message ?? '', /Half of the voters is enough only in a run that never changes/)
  t.true(violation?.witness.some(({ line }) => line === 10))
})

test('half is too few after a change, even one that the leader does not have', (t) => {
  const run = (entry: typeof REMOVAL | number) => [
    follower('s2', 1, []),
    follower('s3', 1, []),
    leader('s1', 1, [1]),
    follower('s2', 1, [1]),
    follower('s3', 1, [1]),
    leader('s1', 1, [1, entry], { commitIndex: 1 }),
    follower('s3', 2, [1]),
    follower('s4', 2, []),
    leader('s2', 2, [1, 2]),
    follower('s3', 2, [1, 2]),
    leader('s2', 2, [1, 2], { commitIndex: 2 }),
  ]
  t.deepEqual(violationsOf(run(1), { complete: ['steps'] }), [])
  t.deepEqual(violationsOf(run(REMOVAL), { complete: ['steps'] }), ['CommitQuorum at 12'])
})

test('an undeclared change leaves the voters of an earlier commit by half unknown', (t) => {
  const lines = [...LINES, { server: 's1', state: { configuration: THREE } }]
  const { violations, rules } = monitorLines(lines, { ...HEADER, membership: 'fixed', options: [] })
  t.deepEqual(violations, [])
  t.not(rules.CommitQuorum.status, 'checked')
})
