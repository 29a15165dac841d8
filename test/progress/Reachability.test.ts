/** Tests the estimate of the links between a leader s1 and a server s2. */
import test from 'ava'
import { createReachability } from '../../src/progress/Reachability.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'

const request = { type: 'AppendEntriesRequest', source: 's1', dest: 's2' } as const
const response = { type: 'AppendEntriesResponse', source: 's2', dest: 's1' } as const
const poll = { type: 'PreVoteRequest', source: 's2', dest: 's1' } as const

const sends: TraceLine = { server: 's1', action: 'AppendEntries', sent: [request] }
const responds: TraceLine = { server: 's2', message: request, sent: [response] }
const receives: TraceLine = { server: 's1', message: response, sent: [] }
const campaigns: TraceLine = { server: 's2', action: 'BecomePreCandidate', sent: [poll] }
const ignoresPoll: TraceLine = { server: 's1', message: poll, sent: [] }

const faultsIn = (lines: readonly TraceLine[], isOrdered: boolean) => {
  const { observe, isDown, isPartitioned } = createReachability(['s1', 's2'], isOrdered)
  for (const [k, line] of lines.entries()) observe(line, k + 2, undefined)
  return [
    ...['s1', 's2'].filter(isDown).map((id) => `${id} down`),
    ...(isPartitioned('s1', 's2') ? ['to s2'] : []),
    ...(isPartitioned('s2', 's1') ? ['to s1'] : []),
  ]
}

/** Each case has a name, the lines that repeat, and the expected faults. */
const CASES: readonly (readonly [
  string,
  (k: number) => readonly TraceLine[],
  readonly string[],
])[] = [
  ['an idle cluster', () => [sends, responds, receives], []],
  ['a stopped follower', () => [sends], ['s2 down', 'to s2']],
  ['a stopped leader', () => [campaigns], ['s1 down', 'to s1']],
  ['a partition', () => [sends, campaigns], ['to s2', 'to s1']],
  [
    'a partition that has healed',
    (k) => (k < 29 ? [sends, campaigns] : [sends, responds, receives]),
    [],
  ],
  ['lost requests', () => [sends, campaigns, ignoresPoll], ['to s2']],
  ['lost responses', () => [sends, responds], ['to s1']],
  ['heartbeats that need no response', () => [sends, { ...responds, sent: [] }], []],
  ['silent rejections', () => [campaigns, ignoresPoll], []],
  [
    'a full pipeline',
    (k) => [{ ...sends, sent: [{ ...request, prevLogIndex: k, entries: [{}] }] }],
    [],
  ],
]

for (const [name, linesOf, expected] of CASES)
  test(`the estimate for ${name} does not depend on the order of the servers`, (t) => {
    const lines = Array.from({ length: 30 }, (_, k) => linesOf(k)).flat()
    const of = (id: string) => lines.filter(({ server }) => server === id)
    t.deepEqual(faultsIn(lines, true), [...expected])
    for (const merged of [lines, [...of('s1'), ...of('s2')], [...of('s2'), ...of('s1')]])
      t.deepEqual(faultsIn(merged, false), [...expected])
  })
