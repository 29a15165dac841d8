/** Follows the advice of the quick start, and the mapping table in docs/check/instrument.md. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { createChecker } from '../../src/check/Checker.ts'
import { createSpecCache } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { TraceHeader } from '../../src/trace/RaftTrace.ts'
import { checkTrace } from '../../src/report/checkTrace.ts'
import {
  accepted,
  act,
  append,
  campaign,
  COMPACTED,
  elect,
  ELECTED,
  heartbeat,
  entry,
  installed,
  propose,
  PROPOSED,
  replicate,
  TWO_ENTRIES,
  send,
  sendSnapshot,
  snapshot,
  preCampaign,
  preVote,
  preVoteRequest,
  receive,
  type TraceLines,
  vote,
  voteRequest,
} from '../check/principles/TraceLines.ts'
import { checkedRunOf, checkLines, findingsOf } from '../check/TestTraces.ts'

const QUICK_START = readFileSync('docs/check/quick-start.md', 'utf8')
const GUIDE = readFileSync('docs/check/instrument.md', 'utf8')
const [HEADER = ''] = /^\{"format".*/m.exec(QUICK_START) ?? []

/** Reads a trace, and gives it the declarations that the quick start recommends. */
const read = (name: string): string =>
  readFileSync(`test/check/cases/${name}.ndjson`, 'utf8').replace(
    /"complete":\[.*?\]/,
    /"complete":\[.*?\]/.exec(HEADER)?.[0] ?? '',
  )

const traceOf = (lines: TraceLines, header: object = {}): string =>
  [{ ...(JSON.parse(HEADER) as object), ...header }, ...lines]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('')

test("logTail with the quick start's header reveals a conflicting entry that was kept", async (t) => {
  t.regex((await checkTrace(read('conflict-kept/log-tail'))).explanation, /violates LogMatching/)
})

test('an empty sent closes the gap that a missing sent leaves', async (t) => {
  const trace = read('empty-sent/run')
  const gap = /Sent messages/
  t.regex((await checkTrace(trace)).explanation, gap)
  const { verdict, explanation } = await checkTrace(trace.replaceAll('}}\n', '},"sent":[]}\n'))
  t.is(verdict, 'passed')
  t.notRegex(explanation, gap)
})

test('a report names durableIndex, which reveals an acknowledgment before the write', async (t) => {
  const trace = read('missing-field-not-named/run')
  t.regex((await checkTrace(trace)).explanation, /To check more, log state\.durableIndex/)
  const { explanation } = await checkTrace(trace, { verbose: true })
  t.regex(explanation, /state\.durableIndex is not logged, so acknowledgments before fsync/)
  const logged = trace.replaceAll('"lastApplied":0', '$&,"durableIndex":0')
  t.regex((await checkTrace(logged)).explanation, /violates AcknowledgedEntriesDurable/)
})

test('with AsynchronousStorage, durableIndex spares the search a growing list of pending writes', async (t) => {
  const header: TraceHeader = {
    ...(JSON.parse(HEADER) as TraceHeader),
    options: ['AsynchronousStorage'],
  }
  const spec = createSpecCache(await raftSpecification())(header)
  const pendingWrites = (stateAt: (index: number) => object) => {
    const writes = Array.from({ length: 12 }, (_, k) => {
      const request = append('s2', [k, Math.min(k, 1)], [entry(1)])
      const { matchIndex: _matchIndex, ...response } = accepted(request, k + 1)
      return [propose('s1'), send(request), receive(request, [response], stateAt(k + 1))]
    })
    const checked = checkLines(createChecker(spec, header), [...ELECTED, ...writes.flat()])
    const nodes = checked.at(-1)?.nodes ?? []
    return Math.max(...nodes.map(({ view }) => view.stored.length - 1))
  }
  t.is(
    pendingWrites((durableIndex) => ({ durableIndex })),
    0,
  )
  t.is(
    pendingWrites(() => ({})),
    12,
  )
})

test('a forged message or an edited state fails a run', async (t) => {
  for (const line of [
    receive(append('s2', [0, 0], [entry(1)])),
    act('s1', 'AppendEntries', { commitIndex: 1 }),
  ])
    t.is((await checkTrace(traceOf([...ELECTED, line], { complete: ['steps'] }))).verdict, 'failed')
})

test('a command that changes after a batch is reported on its own line', async (t) => {
  const run = await checkedRunOf(
    readFileSync('test/check/cases/batch-without-args/changed-command.ndjson', 'utf8'),
  )
  t.like(findingsOf(run), {
    violations: ['LogMatching at 7'],
    unexplained: ['AppendEntriesRequest.entries-different at 7'],
  })
})

test('a learner that is added early needs the options to tell whether that is a bug', async (t) => {
  const trace = read('options-not-declared/run')
  const { verdict, explanation } = await checkTrace(trace)
  t.is(verdict, 'inconclusive')
  t.regex(explanation, /the "options" in the header/)
  const declaring = (option: string) => checkTrace(trace.replace('{', `{"options":["${option}"],`))
  t.is((await declaring('JointConsensus')).verdict, 'passed')
  t.is((await declaring('SingleServerChanges')).verdict, 'failed')
})

for (const name of ['early-change-cascade', 'omitted-new-voters'])
  test(`a configuration that lists no newVoters has one finding in ${name}`, async (t) => {
    const trace = readFileSync(`test/check/cases/${name}/run.ndjson`, 'utf8')
    const accept = ['membership-changed-early']
    t.is((await checkTrace(trace)).verdict, 'failed')
    t.is((await checkTrace(trace, { accept })).verdict, 'passed')
  })

test('a vote that is denied just after a restart points to leases', async (t) => {
  const request = voteRequest('s1', 's2', 1)
  const denial = receive(request, [vote(request, false, 0)], { currentTerm: 0 })
  const lines = [act('s2', 'Restart', { currentTerm: 0 }), campaign(request), denial]
  const { explanation } = await checkTrace(
    traceOf(lines, { options: ['CheckQuorum'], complete: [] }),
  )
  t.regex(explanation, /matches with the option LeaseRead/)
})

const electionAfterPreVote = (): string => {
  const poll = preVoteRequest('s1', 's2', 1)
  const grant = preVote(poll, true)
  const lines = [
    preCampaign(poll),
    receive(poll, [grant]),
    receive(grant, [], { currentTerm: 0, role: 'PreCandidate' }),
    act('s1', 'BecomeCandidate', { currentTerm: 1, role: 'Candidate' }),
  ]
  return traceOf(lines, { complete: [] })
}

const silentRejections = (): string => {
  const request = voteRequest('s3', 's2', 1)
  return traceOf([...ELECTED, campaign(request), receive(request, [], { currentTerm: 1 })], {
    complete: ['steps', 'received'],
  })
}

/** s2 has elected itself in term 1 of its own cluster, and keeps that term and vote when it joins. */
const joinsLater = (): string => {
  const entries = [
    { term: 1, value: 'x' },
    { term: 1, configuration: { voters: ['s1', 's2'] } },
  ]
  const request = append('s2', [0, 0], entries, 1)
  const logTail = { from: 1, entries }
  return traceOf(
    [
      act('s1', 'Timeout', { currentTerm: 1, votedFor: 's1', role: 'Leader' }),
      act('s1', 'ClientRequest', {
        logTail: { from: 1, entries: entries.slice(0, 1) },
        commitIndex: 1,
      }),
      { ...act('s1', 'AddServer', { logTail }, [request]), args: { j: 's2' } },
      receive(request, [accepted(request, 2)], { logTail, commitIndex: 1 }),
      receive(accepted(request, 2), [], { commitIndex: 2 }),
    ],
    {
      initialVoters: ['s1'],
      initial: { s2: { currentTerm: 1, votedFor: 's2', role: 'Follower', log: [] } },
    },
  )
}

/** s2 has the committed entry, and s3 does not. Each heartbeat commits only what its recipient has. */
const separateHeartbeats = (): string => {
  const exchange = (dest: string, leaderCommit: number): TraceLines => {
    const request = heartbeat(dest, leaderCommit)
    const response = accepted(request, 0)
    return [
      act('s1', 'AppendEntries', {}, [request]),
      receive(request, [response], { currentTerm: 1, commitIndex: leaderCommit }),
      receive(response, [], { matchIndex: { s2: 1, s3: 0 } }),
    ]
  }
  const lines = [...exchange('s2', 1), ...exchange('s3', 0)]
  return (
    read('omitted-field-fails/without') + lines.map((line) => `${JSON.stringify(line)}\n`).join('')
  )
}

/** Raises the commitIndex of the last line, a restart, to that of its snapshot or its lastApplied. */
const raisedCommitIndex = (name: string): string =>
  read(`restart-below-snapshot/${name}`).replace(/"commitIndex":0(.*\n)$/, '"commitIndex":1$1')

test('a persistent state machine passes with a commitIndex that is raised to lastApplied', async (t) => {
  t.is((await checkTrace(raisedCommitIndex('persistent-machine'))).verdict, 'passed')
})

const transferTo = (j: string) => ({
  ...act('s1', 'TransferLeadership', { currentTerm: 1, role: 'Leader', transferTarget: j }),
  args: { j },
})

/** s3 learns the leader's term from a snapshot, and takes the steps `meanwhile` while it installs it. */
const backgroundInstallation = (meanwhile: TraceLines, ends = true): string => {
  const { offset: _offset, ...request } = snapshot('s3', 2)
  const begin = { ...act('s3', 'UpdateTerm', { currentTerm: 1 }), message: request }
  const state = { snapshot: { lastIncludedIndex: 2 }, commitIndex: 2 }
  const end = receive(request, [installed(snapshot('s3', 2))], state)
  return traceOf(
    [...COMPACTED, sendSnapshot(request), begin, ...meanwhile, ...(ends ? [end] : [])],
    {
      options: ['Compaction'],
      complete: ['steps', 'received'],
    },
  )
}

test('a server may time out during a background installation, whose end is then a deviation', async (t) => {
  const timeout = [act('s3', 'Timeout', { currentTerm: 2 })]
  t.regex(
    (await checkTrace(backgroundInstallation(timeout, false))).explanation,
    /conformance: conforms/,
  )
  t.is((await checkTrace(backgroundInstallation(timeout))).verdict, 'failed')
})

test('a background installation fails on a network that is declared as ordered', async (t) => {
  const trace = backgroundInstallation([]).replace('{', '{"network":"ordered",')
  t.regex((await checkTrace(trace)).explanation, /out-of-order/)
})

const READS = { options: ['ReadIndex'], complete: ['steps', 'received'], order: 'real-time' }

type Request = Parameters<typeof replicate>[0]

const beginRound = (request: Request, readIndex: number, ...begun: readonly string[]) => ({
  ...act('s1', 'BeginReadRound', { currentTerm: request.term, role: 'Leader', readIndex }, [
    request,
  ]),
  reads: { begun },
})

/** Returns the state of a leader that has committed its whole log. */
const committedThrough = (index: number, term: number) =>
  ({
    currentTerm: term,
    role: 'Leader',
    commitIndex: index,
    lastLogIndex: index,
    lastLogTerm: term,
  }) as const

const FIRST_COMMIT = replicate(append('s2', [0, 0], TWO_ENTRIES), committedThrough(2, 1))

/** Has the follower acknowledge a heartbeat, after which the leader serves one read. */
const confirm = (request: Request, id: string, readIndex = 0): TraceLines => {
  const response = accepted(request, request.prevLogIndex)
  return [
    receive(request, [response]),
    {
      ...receive(response, [], { readIndex, lastApplied: request.prevLogIndex }),
      reads: { served: [id] },
    },
  ]
}

const FIRST_ROUND = append('s2', [2, 1], [], 2)

/** A leader keeps its read counter when it is reelected. */
const ownReadCounter = (): string => {
  const second = { ...append('s2', [3, 2], [], 3), term: 2 }
  const lines = [
    ...PROPOSED,
    ...FIRST_COMMIT,
    { ...beginRound(FIRST_ROUND, 2, 'a'), note: { counter: 1 } },
    ...confirm(FIRST_ROUND, 'a'),
    act('s1', 'Restart'),
    ...elect(voteRequest('s1', 's2', 2, [2, 1])),
    propose('s1'),
    ...replicate({ ...append('s2', [2, 1], [entry(2)]), term: 2 }, committedThrough(3, 2)),
    { ...beginRound(second, 3, 'b'), note: { counter: 2 } },
    ...confirm(second, 'b'),
  ]
  return traceOf(lines, READS)
}

/** A leader commits an entry between two reads, and logs `readIndex` while both are pending. */
const twoPendingReads = (readIndex: number): string => {
  const [third, second] = [append('s2', [2, 1], [entry(1)], 2), append('s2', [3, 1], [], 3)]
  const lines = [
    ...PROPOSED,
    ...FIRST_COMMIT,
    propose('s1'),
    send(third),
    receive(third, [accepted(third, 3)]),
    beginRound(FIRST_ROUND, 2, 'a'),
    receive(accepted(third, 3), [], committedThrough(3, 1)),
    beginRound(second, readIndex, 'b'),
    ...confirm(FIRST_ROUND, 'a', 3),
    ...confirm(second, 'b'),
  ]
  return traceOf(lines, READS)
}

const queuedRead = (arrival: object = {}): string =>
  traceOf(
    [
      ...PROPOSED,
      { server: 's1', sent: [], reads: { begun: ['a'] }, ...arrival },
      ...FIRST_COMMIT,
      beginRound(FIRST_ROUND, 2),
      ...confirm(FIRST_ROUND, 'a'),
    ],
    READS,
  )

test('logging the oldest read index, or a round for a read that is only queued, fails', async (t) => {
  for (const trace of [twoPendingReads(2), queuedRead({ action: 'BeginReadRound' })])
    t.is((await checkTrace(trace)).verdict, 'failed')
})

/** The start of each row of the mapping table, with a trace that follows the row. */
const ROWS = {
  'Has no role for a pre-vote': read('pre-vote-as-follower/run').replace(
    '"Follower"',
    '"PreCandidate"',
  ),
  'Names itself in `votedFor`': read('pre-vote-overwrites-vote/run').replace(
    '"votedFor":"s2"',
    '"votedFor":"s1"',
  ),
  'Starts each server as a cluster of one': joinsLater(),
  'Changes the target of a leadership transfer': traceOf(
    [
      ...ELECTED,
      transferTo('s2'),
      act('s1', 'AbortTransfer', { transferTarget: null }),
      transferTo('s3'),
    ],
    { complete: [] },
  ),
  'Starts an election with PreVote': electionAfterPreVote(),
  'Appends a batch of commands': read('batch-without-args/batch'),
  'Begins each term with a no-op entry': read('late-no-op/run'),
  'Installs a snapshot in the background': backgroundInstallation([]),
  'Begins each term with other entries of its own': read('own-entry-starts-term/control'),
  'Restores a snapshot before it raises': raisedCommitIndex('run'),
  'Rejects a request by not responding': silentRejections(),
  'Has separate heartbeat messages': separateHeartbeats(),
  'Uses (number, server) pairs as terms': read('pair-terms/run'),
  'Tags the heartbeats of a read': ownReadCounter(),
  'Has several reads pending': twoPendingReads(3),
  'Queues a read': queuedRead(),
}

for (const [row, trace] of Object.entries(ROWS))
  test(`following the row "${row}" gives a pass`, async (t) => {
    t.true(GUIDE.includes(`\n| ${row}`))
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'passed', explanation)
  })

test('with terms that are pairs, a pre-vote for the logged term + 1 passes', async (t) => {
  const poll = preVoteRequest('s2', 's1', 1)
  const lines = [
    preCampaign(poll),
    receive(poll, [preVote(poll, true)]),
    receive(preVote(poll, true), [voteRequest('s2', 's1', 4)], {
      currentTerm: 4,
      role: 'Candidate',
    }),
  ]
  const { verdict, explanation } = await checkTrace(traceOf(lines, { complete: ['steps'] }))
  t.is(verdict, 'passed', explanation)
})
