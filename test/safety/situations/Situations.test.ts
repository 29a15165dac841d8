import { readFileSync } from 'node:fs'
import test from 'ava'
import { SITUATIONS, sumSituations } from '../../../src/safety/situations/Situations.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  acknowledge,
  candidate,
  follower,
  grantVote,
  leader,
  monitorLines,
} from '../ScriptedTraces.ts'

const reachedBy = (...lines: readonly TraceLine[]): readonly string[] => {
  const { situations } = monitorLines(lines)
  return SITUATIONS.filter((name) => situations[name].steps > 0)
}

/** Returns a line, and a step in which its server receives a message and does not change. */
const receiving = (line: TraceLine, message: ObservedMessage) => [
  line,
  { ...line, message, sent: [] },
]

const outdated = {
  type: 'RequestVoteRequest',
  source: 's1',
  term: 3,
  lastLogIndex: 2,
  lastLogTerm: 1,
} as const

test('a vote request counts only if a single check denies it', (t) => {
  const voter = (votedFor: string | null) => follower('s2', 3, [2], { votedFor })
  t.deepEqual(reachedBy(...receiving(voter(null), outdated)), ['longer-older-log'])
  t.deepEqual(reachedBy(...receiving(voter(null), { ...outdated, term: 2 })), [])
  t.deepEqual(reachedBy(...receiving(voter(null), { ...outdated, lastLogIndex: 1 })), [])
  t.deepEqual(reachedBy(...receiving(voter('s3'), outdated)), [])
  t.deepEqual(reachedBy(...receiving(voter('s3'), { ...outdated, lastLogTerm: 2 })), [
    'second-candidate',
  ])
})

test('a step that may be in a situation names the field that would show it', (t) => {
  const voter = { server: 's2', state: { currentTerm: 3, votedFor: null, lastLogIndex: 1 } }
  const { situations } = monitorLines(receiving(voter, outdated))
  t.deepEqual(situations['longer-older-log'], { steps: 0, missing: 'state.lastLogTerm' })
  t.deepEqual(situations['shorter-log'], { steps: 0 })
  t.is(monitorLines([voter]).situations['shorter-log'].missing, 'message')
  t.deepEqual(
    sumSituations([situations, { 'longer-older-log': { steps: 2 } }])['longer-older-log'],
    { steps: 2 },
  )
})

test('a restart tests only the last change before it', (t) => {
  const voter = (log: readonly number[]) => follower('s2', 1, log, { votedFor: 's1' })
  const vote = grantVote(voter([]), 's1')
  const restart = (log: readonly number[]): TraceLine => ({ ...voter(log), action: 'Restart' })
  const adopt = follower('s2', 1, [], { votedFor: null })
  t.deepEqual(reachedBy(adopt, vote, restart([])), ['restart-after-vote'])
  t.deepEqual(reachedBy(vote, restart([])), [])
  t.deepEqual(reachedBy({ ...adopt, action: 'UpdateTerm' }, vote, restart([])), [])
  t.deepEqual(
    reachedBy(vote, { ...voter([1]), action: 'HandleInstallSnapshotRequest' }, restart([1])),
    [],
  )
  t.false(
    reachedBy(candidate('s2', 1, []), acknowledge(voter([1]), [1]), restart([1])).includes(
      'restart-after-append',
    ),
  )
  t.deepEqual(reachedBy(adopt, vote, acknowledge(voter([]), []), restart([])), [])
  t.deepEqual(reachedBy(vote, acknowledge(voter([1]), [1]), restart([1])), ['restart-after-append'])
  t.deepEqual(reachedBy(adopt, vote, { ...restart([]), diskLost: true }), [])
  t.deepEqual(reachedBy({ ...vote, interrupted: true }, restart([])), ['crash-during-step'])
  t.is(
    monitorLines([adopt, vote, restart([])], { mayLoseLines: true }).situations[
      'restart-after-vote'
    ].steps,
    0,
  )
})

test('a stale vote counts only if it would complete a quorum', (t) => {
  const lines = receiving(candidate('s1', 2, []), {
    type: 'RequestVoteResponse',
    source: 's2',
    term: 1,
    voteGranted: true,
  })
  t.deepEqual(reachedBy(...lines), ['stale-vote'])
  t.is(monitorLines(lines, { servers: ['s1', 's2', 's3', 's4'] }).situations['stale-vote'].steps, 0)
})

test('an ignored vote from a later term is not stale', (t) => {
  const vote = { type: 'RequestVoteResponse', source: 's2', term: 3, voteGranted: true } as const
  t.deepEqual(reachedBy(...receiving(candidate('s1', 2, []), vote)), [])
})

test('a stale acknowledgment that could commit nothing needs matchIndex', (t) => {
  const response = {
    type: 'AppendEntriesResponse',
    source: 's2',
    term: 1,
    success: true,
    matchIndex: 1,
  } as const
  const countWith = (state: object) =>
    monitorLines([candidate('s1', 2, [1]), ...receiving(leader('s1', 2, [1], state), response)])
      .situations['stale-acknowledgment']
  t.deepEqual(countWith({}), { steps: 0, missing: 'state.matchIndex' })
  t.deepEqual(countWith({ matchIndex: { s2: 0 } }), { steps: 1 })
})

test('a heartbeat response that acknowledges nothing new is not a partial acknowledgment', (t) => {
  const response = { type: 'AppendEntriesResponse', source: 's2', term: 1, success: true } as const
  const countWith = (...indexes: readonly number[]) =>
    monitorLines([
      candidate('s1', 1, []),
      ...indexes.flatMap((matchIndex) =>
        receiving(leader('s1', 1, [1, 1]), { ...response, matchIndex }),
      ),
    ]).situations['partial-acknowledgment']
  t.deepEqual(countWith(0), { steps: 0 })
  t.deepEqual(countWith(1), { steps: 1 })
  t.deepEqual(countWith(1, 1), { steps: 1 })
})

test("a snapshot's situation depends on where it ends in the follower's log", (t) => {
  const reachedAt = (lastIncludedIndex: number, lastIncludedTerm: number) =>
    reachedBy(
      ...receiving(follower('s2', 2, [1, 1, 1, 1], { commitIndex: 2, lastLogIndex: 4 }), {
        type: 'InstallSnapshotRequest',
        term: 2,
        lastIncludedIndex,
        lastIncludedTerm,
      }),
    )
  t.deepEqual(reachedAt(1, 1), ['stale-snapshot'])
  t.deepEqual(reachedAt(2, 1), [])
  t.deepEqual(reachedAt(3, 1), ['matching-snapshot'])
  t.deepEqual(reachedAt(3, 2), ['conflicting-snapshot'])
  t.deepEqual(reachedAt(5, 2), [])
})

const reading = (line: TraceLine): TraceLine => ({ ...line, reads: { begun: ['r'] } })

test('a read on a new leader counts only if it is confirmed before the first commit', (t) => {
  const idle = { ...leader('s1', 2, [1, 2]), sent: [] }
  const request: TraceLine = {
    ...idle,
    sent: [{ type: 'AppendEntriesRequest', dest: 's2', term: 2 }],
  }
  const response: TraceLine = {
    ...idle,
    message: { type: 'AppendEntriesResponse', source: 's2', term: 2, success: true },
  }
  const commit = { ...response, ...leader('s1', 2, [1, 2], { commitIndex: 2 }) }
  const read = reading(request)
  t.deepEqual(reachedBy(read, response), ['read-on-new-leader'])
  t.deepEqual(reachedBy(read, commit), [])
  t.deepEqual(reachedBy(request, read, response), [])
  t.deepEqual(reachedBy(request, read, response, response), ['read-on-new-leader'])
})

test('a read on a deposed leader counts only if serving it would be a violation', (t) => {
  const deposed = leader('s1', 1, [1], { commitIndex: 1 })
  const elected = leader('s2', 2, [1, 2], { commitIndex: 1 })
  const commit = leader('s2', 2, [1, 2], { commitIndex: 2 })
  const read = reading(deposed)
  const response: TraceLine = {
    ...deposed,
    message: { type: 'AppendEntriesResponse', source: 's3', term: 1, success: true },
  }
  const stepsIn = (...lines: readonly TraceLine[]) => {
    const { situations } = monitorLines([deposed, elected, ...lines], { order: 'real-time' })
    return situations['stale-confirmation'].steps
  }
  t.is(stepsIn(commit, read, response), 1)
  t.is(stepsIn(commit, response, read), 0)
  t.is(stepsIn(read, commit, response), 0)
  const { situations } = monitorLines([deposed, commit, read, response])
  t.is(situations['stale-confirmation'].missing, 'order')
})

test('a truncated change counts only if the line shows a return to the earlier voters', (t) => {
  const change = (term: number, ...voters: string[]) => ({ term, configuration: { voters } })
  const pending = [1, 1, change(1, 's1', 's2')]
  const countIn = (before: typeof pending, after: typeof pending, voters?: readonly string[]) => {
    const line = follower('s2', 2, after, voters && { configuration: { voters } })
    const { situations } = monitorLines([follower('s2', 1, before), acknowledge(line, after)], {
      options: ['SingleServerChanges'],
    })
    return situations['change-truncated']
  }
  t.deepEqual(countIn(pending, [1, 2], ['s1', 's2', 's3']), { steps: 1 })
  t.is(countIn(pending, [1, 2]).missing, 'state.configuration')
  t.deepEqual(countIn(pending, [1, change(2, 's2', 's3')], ['s2', 's3']), { steps: 0 })
  t.deepEqual(countIn([1], [...pending, 2], ['s1', 's2']), { steps: 0 })
})

test('a request for a change counts only if a single rule forbids it', (t) => {
  const stepsIn = (line: TraceLine, j: string) => {
    const { situations } = monitorLines([line, { ...line, action: 'RemoveServer', args: { j } }], {
      servers: ['s1', 's2', 's3', 's4'],
      options: ['SingleServerChanges'],
    })
    return [situations['change-during-change'].steps, situations['change-on-new-leader'].steps]
  }
  const log = [1, { term: 1, configuration: { voters: ['s1', 's2', 's3'] } }]
  t.deepEqual(stepsIn(leader('s1', 1, log, { commitIndex: 1 }), 's3'), [1, 0])
  t.deepEqual(stepsIn(leader('s1', 1, log, { commitIndex: 1 }), 's4'), [0, 0])
  t.deepEqual(stepsIn(leader('s4', 1, log, { commitIndex: 1 }), 's3'), [0, 0])
  t.deepEqual(stepsIn(leader('s1', 2, log, { commitIndex: 1 }), 's3'), [0, 0])
  t.deepEqual(stepsIn(leader('s1', 2, log, { commitIndex: 2 }), 's3'), [0, 0])
  t.deepEqual(stepsIn(leader('s1', 2, [1], { commitIndex: 1 }), 's3'), [0, 1])
})

test('a pre-vote request counts only if its log alone denies it', (t) => {
  const request = { ...outdated, type: 'PreVoteRequest' } as const
  t.deepEqual(reachedBy(...receiving(candidate('s2', 2, [2]), request)), ['outdated-pre-vote'])
  t.deepEqual(reachedBy(...receiving(candidate('s2', 2, [1]), request)), [])
  t.deepEqual(reachedBy(...receiving(candidate('s2', 3, [2]), request)), [])
  t.deepEqual(reachedBy(...receiving(follower('s2', 2, [2]), request)), [])
})

test('the reference defines every situation', (t) => {
  const page = readFileSync('docs/reference/situations.md', 'utf8')
  t.deepEqual(
    Array.from(page.matchAll(/^\| `([a-z-]+)` \|/gm), ([, name]) => name),
    [...SITUATIONS],
  )
})
