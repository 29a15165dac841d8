import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  accepted,
  act,
  append,
  campaign,
  COMMITTED,
  elect,
  ELECTED,
  FIRST_REQUEST,
  PROPOSED,
  receive,
  send,
  TWO_ENTRIES,
  vote,
  voteRequest,
} from '../principles/TraceLines.ts'
import { checkedRunOf, findingsOf } from '../TestTraces.ts'

const HEADER = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const findingsIn = async (lines: readonly TraceLine[], header: object = {}) =>
  findingsOf(await checkedRunOf([{ ...HEADER, ...header }, ...lines]))

test('a leader that lowers nextIndex to 0 deviates there, as in eBay/NuRaft@6ae69b0', async (t) => {
  for (const [name, expected] of [
    ['next-index-zero', ['HandleAppendEntriesResponse.nextIndex-lower at 17']],
    ['next-index-kept', []],
  ] as const) {
    const run = await checkedRunOf(readFileSync(`test/check/deviations/${name}.ndjson`, 'utf8'))
    const ofLeader = findingsOf(run).unexplained.filter((it) => it.includes('nextIndex'))
    t.deepEqual(ofLeader, [...expected])
    t.is(run.safety.safety, 'no violation found')
  }
})

const heartbeat = (more: object) => send({ ...append('s2', [2, 1], [], 2), ...more })
const leaderWith = (state: object) => act('s1', 'ClientRequest', state)

const LINES: Readonly<Record<string, TraceLine>> = {
  'ClientRequest.nextIndex-lower': leaderWith({ nextIndex: { s3: 0 } }),
  'ClientRequest.lastApplied-lower': leaderWith({ lastApplied: 2 ** 64 }),
  'ClientRequest.matchIndex-lower': leaderWith({ matchIndex: { s3: 2 ** 32 - 1 } }),
  'ClientRequest.commitIndex-lower': leaderWith({ commitIndex: -1 }),
  'ClientRequest.log-lower': leaderWith({ logTail: { from: 3, entries: [{ term: -1 }] } }),
  'ClientRequest.configuration-different': leaderWith({
    configuration: { voters: ['s1', 's2', 's3', 's3'] },
  }),
  'Timeout.log-lower': act('s3', 'Timeout', { log: [], lastLogIndex: -1 }),
  'Timeout.votesGranted-different': act('s3', 'Timeout', { votesGranted: ['s3', 's3'] }),
  'AppendEntriesRequest.leaderCommit-lower': heartbeat({ leaderCommit: -1 }),
  'AppendEntriesRequest.prevLogIndex-lower': heartbeat({ prevLogIndex: -1 }),
  'AdvanceCommitIndex.disabled-by-commitIndex': {
    ...act('s1', 'AdvanceCommitIndex'),
    args: { N: -1 },
  },
}

for (const [name, line] of Object.entries(LINES))
  test(`an impossible value is the deviation ${name}, and violates no rule`, async (t) => {
    const { unexplained, violations } = await findingsIn([...COMMITTED, line])
    t.deepEqual(unexplained, [`${name} at ${COMMITTED.length + 2}`])
    t.deepEqual(violations, [])
  })

test('a change to no voters is a deviation', async (t) => {
  const change = { ...act('s1', 'ChangeConfiguration'), args: { newVoters: [] } }
  const { unexplained } = await findingsIn([...COMMITTED, change], { options: ['JointConsensus'] })
  t.regex(unexplained.join(), /^ChangeConfiguration\.disabled/)
})

test('the lines after an impossible value are checked, also by the monitor alone', async (t) => {
  const state = { currentTerm: 1 }
  const lines = [
    ...elect(FIRST_REQUEST, { ...state, nextIndex: { s3: 0 } }),
    ...elect(voteRequest('s3', 's2', 1), state),
  ]
  const { unexplained } = await findingsIn(lines)
  t.is(unexplained[0], 'Server.nextIndex-lower at 4')
  t.regex(unexplained[1] ?? '', /^RequestVoteResponse.* at 6$/)
  const alone = await checkedRunOf([HEADER, ...lines], { safetyOnly: true })
  t.is(findingsOf(alone).violations[0], 'ElectionSafety at 7')
})

test('the monitor draws no conclusion from -1 as the position of an empty log', async (t) => {
  const request = voteRequest('s1', 's2', 1, [-1, -1])
  const entries = append('s2', [-1, -1], TWO_ENTRIES)
  const log = { currentTerm: 1, log: TWO_ENTRIES }
  const lines = [
    campaign(request),
    receive(request, [vote(request, true)], { currentTerm: 1, log: [], lastApplied: -1 }),
    ...PROPOSED.slice(2),
    send(entries),
    receive(entries, [accepted(entries, 2)], log),
    receive(accepted(entries, 2), [], {
      ...log,
      role: 'Leader',
      commitIndex: 2,
      matchIndex: { s2: 2 },
    }),
  ]
  const { violations, unexplained } = await findingsIn(lines, { complete: ['steps', 'received'] })
  t.deepEqual(violations, [])
  t.is(unexplained[0], 'RequestVoteRequest.lastLogIndex-lower at 2')
})

test('an impossible value is a deviation with one file per server', async (t) => {
  const lines = [...ELECTED, send(append('s2', [-1, 0])), receive(append('s2', [-1, 0]))]
  const fileOf = (id: string): string =>
    [HEADER, ...lines.filter(({ server }) => server === id)]
      .map((it) => JSON.stringify(it))
      .join('\n')
  const files = Object.fromEntries(HEADER.servers.map((id) => [id, fileOf(id)]))
  t.regex(
    (await checkTrace(files)).explanation,
    /^s1:4: .*AppendEntriesRequest\.prevLogIndex-lower/,
  )
})

test('an impossible value in an initial state is bad input', async (t) => {
  const initial = { s1: { currentTerm: -1, role: 'Follower' } }
  const { verdict, explanation } = await checkTrace(JSON.stringify({ ...HEADER, initial }))
  t.is(verdict, 'unusable')
  t.regex(explanation, /has currentTerm -1, expected at least 0; correct it in the header/)
})

test('a tail that starts at a wrapped index is bad input', async (t) => {
  const line = leaderWith({ logTail: { from: 2 ** 32 - 1, entries: [] } })
  const { explanation } = await checkTrace(
    [HEADER, line].map((it) => JSON.stringify(it)).join('\n'),
  )
  t.regex(explanation, /from is 4294967295, expected an integer from 1/)
})

test('the search does not apply entries beyond the log one by one', async (t) => {
  const line = act('s1', 'ApplyEntry', { lastApplied: 1e9 })
  const { unexplained } = await findingsIn([...COMMITTED, line], { options: ['ClientSessions'] })
  t.regex(unexplained.at(-1) ?? '', new RegExp(` at ${COMMITTED.length + 2}$`))
})

const simulated = readFileSync('test/check/deviations/changes.ndjson', 'utf8').trimEnd().split('\n')

for (const field of ['currentTerm', 'commitIndex', 'lastApplied', 'logLength', 'lastLogTerm'])
  test(`an impossible ${field} is unknown to the monitor, not 0 or unchanged`, async (t) => {
    const pattern = new RegExp(
      `("state":\\{[^}]*"${field}":|"${field}":(?=\\d+,"(commit|lastLogT)))\\d+`,
    )
    const positions = [...simulated.keys()].filter((k) => pattern.test(simulated[k] ?? ''))
    t.not(positions.length, 0)
    for (const k of positions) {
      const lines = simulated.with(k, (simulated[k] ?? '').replace(pattern, '$1-1'))
      const { verdict, explanation } = await checkTrace(lines.join('\n'), { safetyOnly: true })
      t.is(verdict, 'passed', explanation)
      t.true(explanation.includes(`Ignored impossible values, starting at trace:${k + 1}.`))
    }
  })

test('the other variables of a line with an impossible value are unchanged', async (t) => {
  const lines = ['s1', 's2'].flatMap((server) => [
    { server, state: { currentTerm: 1, role: 'Candidate' } },
    { server, state: { role: 'Leader', commitIndex: -1 } },
  ])
  const header = { ...HEADER, complete: ['changes'] }
  const run = await checkedRunOf([header, ...lines], { safetyOnly: true })
  t.is(findingsOf(run).violations[0], 'ElectionSafety at 5')
})
