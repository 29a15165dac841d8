/** Traces of harmless deviations that occur in real Raft implementations. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'

const kinds: Readonly<Record<string, readonly string[]>> = {
  'answers-what-is-committed': ['AppendEntriesResponse.matchIndex'],
  'begins-to-lead-with-two-entries': ['BecomeLeader.lastLogIndex'],
  'commit-index-kept-over-a-restart': ['Restart.commitIndex'],
  'commits-by-an-answer-to-a-vote': ['HandlePreVoteResponse.commitIndex'],
  'commits-what-was-acknowledged-before': ['AppendEntriesRequest.prevLogIndex'],
  'drops-its-own-entries-and-votes': ['HandleRequestVoteRequest.votedFor'],
  'heartbeat-of-zeros': ['AppendEntriesRequest.prevLogIndex'],
  'joins-without-a-configuration': ['Server.configuration'],
  'keeps-its-term-when-refused': ['HandlePreVoteResponse.currentTerm'],
  'leads-alone-in-one-line': ['Timeout.lastLogIndex'],
  'led-before-the-trace': ['AppendEntries.role'],
  'lower-leader-commit': ['AppendEntriesRequest.leaderCommit'],
  'pre-vote-despite-a-leader': ['PreVoteResponse.voteGranted'],
  'refuses-a-free-vote': ['RequestVoteResponse.voteGranted'],
  'repeats-its-vote': ['RequestVoteResponse.voteGranted'],
  'sends-after-stepping-down': ['AppendEntries.role'],
  'sends-entries-behind-its-snapshot': ['AppendEntries.prevLogIndex'],
  'sends-to-a-server-that-joins-later': ['AppendEntriesRequest.sent', 'AppendEntriesResponse.sent'],
  'snapshot-in-the-background': ['TakeSnapshot.snapshot'],
  'snapshot-of-a-leader-known-in-part': ['TakeSnapshot.snapshot'],
  'snapshot-of-what-is-known-in-part': ['TakeSnapshot.snapshot'],
  'steps-down-into-the-next-term': ['Server.currentTerm'],
  'takes-a-later-entry-for-committed': ['ApplyEntry.commitIndex'],
  'timeout-now-goes-out-early': ['TimeoutNow.matchIndex'],
  'truncates-when-it-refuses': ['HandleAppendEntriesRequest.lastLogIndex'],
  'two-learners-in-one-entry': ['AddLearner.Members'],
  'voter-becomes-learner': ['RemoveServer.configuration'],
}

const directory = 'traces/deviations'

test('every trace in the deviations directory has its expected deviations listed', (t) => {
  t.deepEqual(
    readdirSync(directory),
    Object.keys(kinds).map((name) => `${name}.ndjson`),
  )
})

for (const [name, found] of Object.entries(kinds))
  test(`${name} deviates in ${found.join(', ')} and conforms once that is accepted`, async (t) => {
    const trace = readFileSync(`${directory}/${name}.ndjson`, 'utf8')
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'diverges')
    const accept = `"accept":${JSON.stringify(found)}`
    t.true(explanation.includes(`add to the header: ${accept}\n`))
    t.regex(explanation, /^.*: differs /)
    const accepting = trace.includes('"accept":[')
      ? trace.replace('"accept":[', `"accept":[${JSON.stringify(found).slice(1, -1)},`)
      : trace.replace('{', `{${accept},`)
    t.is((await checkTrace(accepting)).verdict, 'conforms')
  })

test('after a deviation, a leader may still commit and change its configuration in one line', async (t) => {
  const lines = [
    {
      format: 'raft-trace',
      version: 1,
      servers: ['s1', 's2'],
      initialVoters: ['s1'],
      options: ['JointConsensus'],
      accept: ['Restart.currentTerm'],
    },
    { server: 's2', action: 'Restart', state: { currentTerm: 1 } },
    { server: 's1', actions: ['Timeout', 'BecomeLeader'] },
    { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
    {
      server: 's1',
      action: 'ChangeConfiguration',
      args: { newVoters: ['s1', 's2'] },
      state: { commitIndex: 1 },
    },
  ]
  t.like(await checkTrace(lines.map((line) => JSON.stringify(line)).join('\n')), {
    verdict: 'conforms',
  })
})
