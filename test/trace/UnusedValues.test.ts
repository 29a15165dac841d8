/** Tests that `check` ignores the values that Raft never reads, and only those. */
import test from 'ava'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { withoutUnusedValues } from '../../src/trace/UnusedValues.ts'
import { checkText, traceOf } from '../cli/check/RunCheck.ts'

const votes = { votesGranted: ['s1', 's2'] }
const progress = { nextIndex: { s2: 3 }, matchIndex: { s2: 2 } }

const USED = {
  Follower: {},
  PreCandidate: votes,
  Candidate: votes,
  Leader: progress,
} as const

for (const role of ['Follower', 'PreCandidate', 'Candidate', 'Leader'] as const)
  test(`a ${role} keeps only the variables that it uses`, (t) => {
    const state = { role, currentTerm: 1 }
    const kept = withoutUnusedValues('s1', { ...state, ...votes, ...progress })
    t.deepEqual(kept, { ...state, ...USED[role] })
  })

test("without a role, only the server's own entries are removed", (t) => {
  const state = { ...votes, nextIndex: { s1: 0, s2: 3 }, matchIndex: { s1: 9, s2: 2 } }
  t.deepEqual(withoutUnusedValues('s1', state), { ...votes, ...progress })
})

const grant = { type: 'RequestVoteResponse', source: 's2', term: 1, voteGranted: true }

const election = (winner: ObservedState) => {
  const candidate = { currentTerm: 1, role: 'Candidate', nextIndex: { s2: 0 } }
  return [
    { server: 's1', action: 'Timeout', state: candidate },
    {
      server: 's2',
      message: { type: 'RequestVoteRequest', source: 's1', term: 1 },
      state: { currentTerm: 1 },
    },
    { server: 's1', message: grant, state: { currentTerm: 1, ...winner } },
  ]
}

for (const complete of [[], ['changes']])
  test(`a leader may keep its votes, with "complete":${JSON.stringify(complete)}`, async (t) => {
    const lines = election({ role: 'Leader', ...votes })
    const { code, stdout } = await checkText(traceOf(lines, { complete }), '--strict')
    t.is(code, 0, stdout)
  })

test('a new leader must reset the progress that it has kept', async (t) => {
  const { code, stdout } = await checkText(traceOf(election({ role: 'Leader', ...progress })))
  t.is(code, 1)
  t.regex(stdout, /matchIndex-higher/)
})

test('the same values are ignored in an initial state', async (t) => {
  const common = { currentTerm: 1, votedFor: 's1', ...votes }
  const nextIndex = { s1: 1, s2: 1, s3: 1 }
  const zeros = { s1: 0, s2: 0, s3: 0 }
  const initial = {
    s1: { ...common, role: 'Leader', nextIndex, matchIndex: zeros },
    s2: { ...common, role: 'Follower', nextIndex: zeros, matchIndex: nextIndex },
  }
  const lines = [
    { server: 's1', action: 'AppendEntries', state: initial.s1 },
    { server: 's2', message: { type: 'AppendEntriesRequest', term: 1 }, state: initial.s2 },
  ]
  const { code, stdout, stderr } = await checkText(traceOf(lines, { initial }), '--strict')
  t.is(code, 0, stdout + stderr)
})
