/** Tests designs of production Rafts that the paper does not describe, and the bugs that resemble them. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { checkText, traceOf } from '../cli/check/RunCheck.ts'
import {
  accepted,
  act,
  append,
  ELECTED,
  entry,
  receive,
  type TraceLines,
} from './principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from './TestTraces.ts'

const read = (name: string): string =>
  readFileSync(`test/check/cases/production-designs/${name}.ndjson`, 'utf8')

/** Returns a case with its lines changed. The header is kept. */
const edited = (name: string, edit: (lines: TraceLines) => readonly object[]): string => {
  const [header, ...lines] = read(name).trimEnd().split('\n')
  const changed = edit(lines.map((line) => JSON.parse(line) as TraceLine))
  return [header, ...changed.map((line) => JSON.stringify(line)), ''].join('\n')
}

/** Each correct run, and the benign deviation that its design causes. */
const CORRECT = {
  'snapshots/ok-with-digest': 'snapshot-sent-freely',
  'snapshots/ok-without-sent': 'snapshot-sent-freely',
  'snapshots/ok-stored-in-step': 'snapshot-sent-freely',
  'sole-voter/ok-learner': 'snapshot-taken-freely',
  'sole-voter/ok-grows-later': 'snapshot-taken-freely',
  'catch-up/ok-joint': 'change-postponed',
  'catch-up/ok-single-server-by-snapshot': 'change-postponed',
}

for (const [name, deviation] of Object.entries(CORRECT))
  test(`${name} passes with ${deviation}`, async (t) => {
    const { code, stdout } = await checkText(read(name))
    t.is(code, 0, stdout)
    t.regex(stdout, new RegExp(`Benign: .*${deviation}`))
  })

/** Each run that must fail, and its deviation. */
const FAILING = {
  'snapshots/beyond-applied': 'snapshot-unverified at 7',
  'snapshots/bug-hidden-commit-label': 'snapshot-unverified at 3',
  'snapshots/bug-uncommitted': 'InstallSnapshotRequest.lastIncludedIndex-higher at 10',
  'sole-voter/bug-learner': 'AppendEntriesRequest.entries-different at 6',
  'catch-up/bug-skips-joint': 'HandleAppendEntriesResponse.log-longer at 5',
  'catch-up/bug-drops-old-voters': 'HandleAppendEntriesResponse.log-longer at 5',
  'catch-up/bug-during-another-change': 'HandleAppendEntriesResponse.log-longer at 5',
}

for (const [name, deviation] of Object.entries(FAILING))
  test(`${name} fails with ${deviation}`, async (t) => {
    const run = await checkedRunOf(read(name))
    t.deepEqual([run.verdict, failuresOf(run)[0]], ['failed', deviation])
  })

test('the digests that the report asks for let a snapshot made on demand pass', async (t) => {
  const { code, stdout } = await checkText(read('snapshots/no-digests'))
  t.is(code, 3)
  t.regex(stdout, /log "lastApplied" and "digest"/)
  const trace = edited('snapshots/no-digests', (lines) =>
    lines.map((line) => ({ ...line, digest: `after ${line.state?.lastApplied}` })),
  )
  t.like(await checkTrace(trace), { verdict: 'passed' })
})

test('a snapshot beyond lastApplied also fails if the leader does not log its sends', async (t) => {
  const trace = edited('snapshots/ok-without-sent', (lines) =>
    lines.map((line) =>
      line.server === 's1' && line.state?.lastApplied === 3
        ? { ...line, state: { ...line.state, lastApplied: 2 }, digest: 'd1' }
        : line,
    ),
  )
  t.deepEqual(failuresOf(await checkedRunOf(trace)), ['snapshot-unverified at 8'])
})

test('a snapshot beyond lastApplied also fails if the line that sends it omits lastApplied', async (t) => {
  const trace = edited('snapshots/beyond-applied', (lines) =>
    lines.map((line) =>
      line.action === 'InstallSnapshot' ? { ...line, state: {}, digest: undefined } : line,
    ),
  )
  t.deepEqual(failuresOf(await checkedRunOf(trace)), ['snapshot-unverified at 7'])
})

test('a snapshot that is made on demand has the sessions of its entries', async (t) => {
  const state = { currentTerm: 1, role: 'Leader' } as const
  const request = { type: 'InstallSnapshotRequest', source: 's1', dest: 's2', term: 1 } as const
  const sessions = [{ clientId: 1, sequenceNum: 0, response: null }]
  const verdictWith = async (logged: typeof sessions) => {
    const snapshot = {
      ...request,
      lastIncludedIndex: 1,
      offset: 0,
      data: [{ sessions: logged }],
      done: false,
    }
    const lines = [
      act('s1', 'Timeout', state),
      { ...act('s1', 'RegisterClient', { ...state, lastApplied: 1 }), digest: 'd' },
      act('s1', 'InstallSnapshot', state, [snapshot]),
    ]
    const header = { initialVoters: ['s1'], options: ['Compaction', 'ClientSessions'] }
    return (await checkTrace(traceOf(lines, header))).verdict
  }
  t.deepEqual([await verdictWith(sessions), await verdictWith([])], ['passed', 'failed'])
})

test('a postponed joint change may add only servers that have caught up', async (t) => {
  const failuresIf = async (newVoters: readonly string[], caughtUp: readonly string[]) => {
    const noOp = { term: 1, value: null }
    const joint = { term: 1, configuration: { voters: ['s1'], newVoters } }
    const requests = caughtUp.map((id) => append(id, [0, 0], [noOp], 1))
    const lines = [
      act('s1', 'Timeout', { role: 'Leader', log: [noOp], commitIndex: 1 }),
      {
        ...act('s1', 'ChangeConfiguration', { log: [noOp] }, requests),
        args: { newVoters: ['s1', ...caughtUp] },
      },
      ...requests.flatMap((request) => [
        receive(request, [accepted(request, 1)]),
        receive(accepted(request, 1), [], {
          log: request === requests.at(-1) ? [noOp, joint] : [noOp],
        }),
      ]),
    ]
    const header = { initialVoters: ['s1'], options: ['LeaderNoOp', 'JointConsensus'] }
    return failuresOf(await checkedRunOf(traceOf(lines, header)))
  }
  t.deepEqual(await failuresIf(['s1', 's2', 's3'], ['s2', 's3']), [])
  for (const other of ['s3', 'unknown'])
    t.deepEqual(await failuresIf(['s1', 's2', other], ['s2']), [
      'entry-appended-without-cause at 5',
    ])
})

test('a leader may append a postponed change in a later step with the same action', async (t) => {
  const trace = edited('catch-up/ok-joint', (lines) => {
    const [request, response] = [lines[1], lines[3]] as [TraceLine, TraceLine]
    const appends = { ...request, sent: [], state: response.state }
    return [...lines.slice(0, 3), { ...response, state: request.state }, appends]
  })
  t.like(await checkTrace(trace), { verdict: 'passed' })
})

test('a leader may not postpone a joint change that adds no voter', async (t) => {
  const state = { currentTerm: 1, role: 'Leader', lastLogIndex: 1 } as const
  const lines = [
    ...ELECTED,
    act('s1', 'AppendEntries', {}, [append('s2', [0, 0], [{ term: 1, value: null }])]),
    receive(append('s2', [0, 0], [{ term: 1, value: null }]), [accepted(append('s2', [0, 0]), 1)]),
    receive(accepted(append('s2', [0, 0]), 1), [], { commitIndex: 1 }),
    { ...act('s1', 'ChangeConfiguration', state), args: { newVoters: ['s1', 's3'] } },
  ]
  const run = await checkedRunOf(traceOf(lines, { options: ['LeaderNoOp', 'JointConsensus'] }))
  t.deepEqual(failuresOf(run), ['ChangeConfiguration.log-shorter at 8'])
})

/** Returns a run in which s2 acknowledges some of a batch, before one sync of the leader commits all of it. */
const groupCommit = (
  size: number,
  acknowledged: number,
  options: readonly string[] = [],
): string => {
  const entries = Array.from({ length: size }, () => entry(1))
  const request = append('s2', [0, 0], entries.slice(0, acknowledged))
  const response = accepted(request, acknowledged)
  const leader = { currentTerm: 1, lastLogIndex: size, lastLogTerm: 1 }
  const committed = { ...leader, durableIndex: size, commitIndex: size, lastApplied: size }
  const lines = [
    ...ELECTED,
    act('s1', 'ClientRequest', { log: entries, durableIndex: 0 }, [request]),
    receive(request, [], { durableIndex: 0 }),
    act('s2', 'CompleteWrite', { durableIndex: acknowledged }, [response]),
    receive(response, [], { ...leader, durableIndex: 0, commitIndex: 0 }),
    act('s1', 'CompleteWrite', committed, [append('s2', [size, 1], [], size)]),
  ]
  return traceOf(lines, { options: ['AsynchronousStorage', ...options] })
}

test('one completed write of a leader may commit 32 entries', async (t) => {
  // Each of these options adds to the actions that the search tries after every write.
  for (const options of [[], ['JointConsensus', 'ReadIndex', 'ClientSessions']]) {
    const { verdict, explanation } = await checkTrace(groupCommit(32, 32, options))
    t.is(verdict, 'passed', explanation)
  }
})

test('that write may not commit an entry that only the leader has', async (t) => {
  const run = await checkedRunOf(groupCommit(4, 3))
  t.true(failuresOf(run).includes('CompleteWrite.commitIndex-higher at 9'))
})

const ACCEPTABLE = {
  'limits/handover-with-leases': 'TimeoutNowRequest.sent-unexpectedly',
}

for (const [name, deviation] of Object.entries(ACCEPTABLE))
  test(`${name} is outside the proof, and passes only if ${deviation} is accepted`, async (t) => {
    t.like(await checkText(read(name)), { code: 1 })
    t.like(await checkText(read(name), '--accept', deviation), { code: 0 })
  })

test('a sync of a part of a request passes', async (t) => {
  t.like(await checkText(read('limits/partial-sync')), { code: 0 })
})

test('an acknowledgment in an old term passes, and so does the commit that counts it', async (t) => {
  const trace = edited('limits/late-ack', (lines) => {
    const message = lines.at(-1)?.sent?.[0]
    const state = {
      currentTerm: 1,
      role: 'Leader',
      commitIndex: 1,
      matchIndex: { s2: 1, s3: 0 },
    } as const
    return [...lines, { server: 's1', message, sent: [], state }]
  })
  t.like(await checkTrace(trace), { verdict: 'passed' })
})

test('that run also passes if the write completes before the term changes', async (t) => {
  const trace = edited('limits/late-ack', (lines) => {
    const [election, write] = lines.slice(-2) as [TraceLine, TraceLine]
    return [
      ...lines.slice(0, -2),
      { ...write, state: { currentTerm: 1, durableIndex: 1 } },
      { ...election, state: { ...election.state, durableIndex: 1 } },
    ]
  })
  t.like(await checkTrace(trace), { verdict: 'passed' })
})

test('a snapshot that may exceed lastApplied is inconclusive if no line shows it', async (t) => {
  const { code, stdout } = await checkText(
    edited('snapshots/bug-hidden-commit-label', (lines) =>
      lines.map((line) => ({ ...line, sent: undefined })),
    ),
  )
  t.is(code, 3, stdout)
  t.regex(stdout, /Next: log "sent"/)
})
