/** Runs `check` in a process with a small heap, on a run with many elections. */
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const SERVERS = ['a', 'b', 'c']

const election = (term: number): readonly object[] => {
  const [candidate = '', ...voters] = [0, 1, 2].map((k) => SERVERS[(term + k) % 3])
  const log = { lastLogIndex: 0, lastLogTerm: 0 }
  const state = (role: string) => ({ role, currentTerm: term, votedFor: candidate, ...log })
  const ask = (dest?: string) => ({
    type: 'RequestVoteRequest',
    source: candidate,
    dest,
    term,
    ...log,
  })
  const vote = (source?: string) => ({
    type: 'RequestVoteResponse',
    source,
    dest: candidate,
    term,
    voteGranted: true,
  })
  return [
    { server: candidate, action: 'Timeout', sent: voters.map(ask), state: state('Candidate') },
    ...voters.map((server) => ({
      server,
      message: ask(server),
      sent: [vote(server)],
      state: state('Follower'),
    })),
    { server: candidate, message: vote(voters[0]), sent: [], state: state('Leader') },
  ]
}

test('8,000 terms fit in a heap of 72 MB, and the first term is still remembered', (t) => {
  const secondVote = {
    type: 'RequestVoteResponse',
    source: 'c',
    dest: 'a',
    term: 1,
    voteGranted: true,
  }
  const lines = [
    { format: 'raft-trace', version: 1, servers: SERVERS },
    ...Array.from({ length: 8000 }, (_, k) => election(k + 1)).flat(),
    { server: 'c', sent: [secondVote] },
  ]
  const program = fileURLToPath(runnableUrl('src/cli/bin.ts'))
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--max-old-space-size=72', program, 'check', '-'],
    { input: lines.map((line) => JSON.stringify(line)).join('\n'), encoding: 'utf8' },
  )
  t.is(status, 1, stderr)
  t.regex(stdout, /:32002: safety: violates SingleVote/)
})
