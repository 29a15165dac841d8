import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkedRunToJson } from '../../../src/report/Check.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { showAcceptForAll } from '../../../src/report/Deviations.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkedRun } from '../../report/checkedRun.ts'
import {
  act,
  campaign,
  COMMITTED,
  COMPACTED,
  receive,
  sendSnapshot,
  snapshot,
  vote,
  voteRequest,
} from '../principles/TraceLines.ts'

const read = (name: string, file = 'run'): string =>
  readFileSync(`test/check/cases/${name}/${file}.ndjson`, 'utf8')

const followedBy = (trace: string, ...lines: readonly TraceLine[]): string =>
  trace + lines.map((line) => `${JSON.stringify(line)}\n`).join('')

const AS_FOLLOWER = read('pre-vote-as-follower')
const OVERWRITES = read('pre-vote-overwrites-vote')
const ALONE = read('self-bootstrap')
const BEFORE_S2_STARTS = ALONE.replace(/.*"server":"s2".*\n/, '')

const ROLE_HINT = /logging mistake: s1 starts a pre-vote.*\n.*Log "role":"PreCandidate"/
const VOTE_HINT = /logging mistake: s\d names itself in votedFor.*\n.*keep logging the real vote/
const ALONE_HINT = /logging mistake: s2 is not a voter.*\n.*when it joins.*"initial"/
const RESTART_HINT = /s2 logs them in another order.*\n.*raise the logged value/

const MISTAKES = {
  'a pre-vote as a follower': [AS_FOLLOWER, ROLE_HINT],
  'a pre-vote as a candidate': [AS_FOLLOWER.replace('"Follower"', '"Candidate"'), ROLE_HINT],
  'a pre-vote that overwrites a vote': [OVERWRITES, VOTE_HINT],
  'a pre-vote that overwrites null': [
    AS_FOLLOWER.replace('null,"role":"Follower"', '"s1","role":"PreCandidate"'),
    VOTE_HINT,
  ],
  'a server that starts alone': [ALONE, ALONE_HINT],
  'a server that starts alone and wins on a later line': [
    followedBy(
      BEFORE_S2_STARTS,
      act('s2', 'Timeout', { currentTerm: 1, role: 'Candidate' }),
      act('s2', 'BecomeLeader', { currentTerm: 1, role: 'Leader' }),
    ),
    ALONE_HINT,
  ],
  'a first entry on the line that wins the election': [
    read('own-entry-starts-term'),
    /logging mistake: s1 appends a command.*\n.*as a ClientRequest/,
  ],
  'a restart below the snapshot': [read('restart-below-snapshot'), RESTART_HINT],
  'a restart below lastApplied': [
    read('restart-below-snapshot', 'persistent-machine'),
    RESTART_HINT,
  ],
  'an offset in bytes': [
    followedBy(
      '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}\n',
      ...COMPACTED,
      sendSnapshot({ ...snapshot('s3', 2), offset: 4096, done: false }),
    ),
    /logging mistake: "offset".*\n.*Omit "offset" and "data"/,
  ],
} as const

for (const [mistake, [trace, hint]] of Object.entries(MISTAKES))
  test(`${mistake} fails with a hint, and with no offer to tolerate it`, async (t) => {
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'failed')
    t.regex(explanation, hint)
    t.notRegex(explanation, /--accept|--waive|damage has been done|pairs/)
    t.notRegex(explanation, /it suggests.*logging mistake/s)
  })

test('a logging mistake is not offered for --waive with --safety-only', async (t) => {
  const { explanation } = await checkTrace(OVERWRITES, { safetyOnly: true })
  t.regex(explanation, VOTE_HINT)
  t.notRegex(explanation, /--waive/)
})

test('a logging mistake is not offered for --accept after several runs', async (t) => {
  const checked = await checkedRun(AS_FOLLOWER)
  t.deepEqual(showAcceptForAll([checked, checked]), [])
})

test('the JSON has the logging mistake', async (t) => {
  const { loggingMistake } = checkedRunToJson(await checkedRun(AS_FOLLOWER))
  t.like(loggingMistake, { kind: 'pre-vote-role', server: 's1' })
  t.regex(loggingMistake?.advice ?? '', /Log "role":"PreCandidate"/)
})

const FROM_S2 = voteRequest('s2', 's3', 1)
const FROM_S3 = voteRequest('s3', 's2', 1)

const BUGS = {
  'a snapshot of entries that are not applied': followedBy(
    '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}\n',
    ...COMMITTED,
    act('s1', 'TakeSnapshot', { snapshot: { lastIncludedIndex: 2 }, lastApplied: 1 }),
  ),
  'a pre-vote that raises the term': AS_FOLLOWER.replace('"currentTerm":0', '"currentTerm":1'),
  'a wrong role on a server that has the PreCandidate role': followedBy(
    AS_FOLLOWER,
    act('s1', 'BecomePreCandidate', { role: 'PreCandidate' }),
  ),
  'a pre-vote that clears the vote': OVERWRITES.replace('"votedFor":"s2"', '"votedFor":null'),
  'a campaign with the overwritten vote': followedBy(
    OVERWRITES,
    act('s2', 'RequestVote', {}, [FROM_S2]),
  ),
  'a second real vote after the overwritten one': followedBy(
    OVERWRITES,
    campaign(FROM_S3),
    receive(FROM_S3, [vote(FROM_S3, true)]),
  ),
  'a second vote that shows only in a response without dest': followedBy(
    OVERWRITES,
    campaign(FROM_S3),
    {
      ...receive(FROM_S3),
      sent: [{ type: 'RequestVoteResponse', voteGranted: true }],
    },
  ),
  'a second vote after the one in the header': followedBy(
    OVERWRITES.replace(
      /\}\n.*/s,
      ',"initial":{"s2":{"currentTerm":1,"votedFor":"s1","role":"Follower","log":[]}}}\n',
    ),
    act('s2', 'BecomePreCandidate', { currentTerm: 1, votedFor: 's2' }),
    campaign(FROM_S3),
    receive(FROM_S3, [vote(FROM_S3, true)]),
  ),
  'a voter that elects itself alone': ALONE.replace('"initialVoters":["s1"],', ''),
  'a non-voter that asks for votes': followedBy(
    BEFORE_S2_STARTS,
    campaign(FROM_S2),
    act('s2', 'BecomeLeader', { currentTerm: 1, role: 'Leader' }),
  ),
}

for (const [bug, trace] of Object.entries(BUGS))
  test(`${bug} is not called a logging mistake`, async (t) => {
    t.like(await checkedRun(trace), { verdict: 'failed', loggingMistake: undefined })
  })
