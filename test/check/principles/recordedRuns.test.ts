/** Whole runs, including two in which a step that resembles a benign deviation leads to a safety violation. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { checkedRunOf, findingsOf } from '../TestTraces.ts'

const traceOf = (name: string): string =>
  readFileSync(`test/check/principles/${name}.ndjson`, 'utf8')

/** Returns a trace without the given keys, at any depth of its lines. */
const without = (trace: string, keys: readonly string[]): readonly object[] =>
  trace
    .trimEnd()
    .split('\n')
    .map(
      (line) =>
        JSON.parse(line, (key, value: unknown) =>
          keys.includes(key) ? undefined : value,
        ) as object,
    )

// On line 10, s1 sends its second membership change with a leaderCommit below the first one. s2
// receives it on line 11, and later campaigns with the original voters.
const understated = traceOf('understated-commit')

for (const [omitted, cause] of [
  [[], 'AppendEntriesRequest.leaderCommit-lower at 10'],
  [['value', 'configuration'], 'AppendEntriesRequest.leaderCommit-lower at 10'],
  [['leaderCommit'], 'HandleAppendEntriesRequest.commitIndex-lower at 11'],
  [['sent'], 'AppendEntriesRequest.leaderCommit-lower at 11'],
  [['sent', 'message'], 'HandleAppendEntriesRequest.commitIndex-lower at 11'],
  [['sent', 'commitIndex', 'lastApplied'], 'AppendEntriesRequest.leaderCommit-lower at 11'],
] as const)
  test(`a change that does not commit the previous one is unexplained (omitted: ${omitted.join(', ') || 'nothing'})`, async (t) => {
    const { unexplained } = findingsOf(await checkedRunOf(without(understated, omitted)))
    t.is(unexplained[0], cause)
    const correct = understated.replaceAll(
      '["s1"],"newVoters":[],"learners":[]}}],"leaderCommit":1',
      '["s1"],"newVoters":[],"learners":[]}}],"leaderCommit":2',
    )
    const lines = correct.replace(
      '"lastLogIndex":3,"lastLogTerm":1,"commitIndex":1',
      '"commitIndex":2',
    )
    t.like(await checkedRunOf(without(lines, omitted).slice(0, 13)), { verdict: 'passed' })
  })

test('a heartbeat may understate leaderCommit after two membership changes', async (t) => {
  const heartbeat = { type: 'AppendEntriesRequest', dest: 's2', prevLogIndex: 2, leaderCommit: 0 }
  const run = await checkedRunOf([
    ...without(understated, []).slice(0, 9),
    {
      server: 's1',
      action: 'RemoveServer',
      args: { j: 's2' },
      sent: [{ ...heartbeat, entries: [] }],
    },
  ])
  t.like(findingsOf(run), { unexplained: [], benign: ['entries-sent-freely at 10'] })
})

test('a candidate must step down for a snapshot whose membership changes cancel out', async (t) => {
  const trace = traceOf('candidate-keeps-role')
  t.deepEqual(findingsOf(await checkedRunOf(trace)), {
    violations: ['ElectionSafety at 50'],
    unexplained: ['HandleInstallSnapshotRequest.role-Candidate at 46'],
    benign: [],
  })
})

for (const [trace, expected] of Object.entries({
  'stale-timeout-now': ['suspicious campaigned-without-cause'],
  'busy-follower': ['benign request-rejected'],
  'silent-denial': ['benign request-rejected'],
  'truncation-synced-first': ['benign write-partly-completed'],
  'crash-after-truncation': ['benign response-omitted', 'benign log-repaired'],
}))
  test(`${trace} has only the deviations ${expected.join(' and ')}`, async (t) => {
    const { conformance } = await checkedRunOf(traceOf(trace))
    t.deepEqual(
      conformance?.deviations.map(({ kind, name }) => `${kind} ${name}`),
      expected,
    )
  })

test('accepting a suspicious name does not admit the same step if it is unsafe', async (t) => {
  const [header, ...lines] = without(
    readFileSync('traces/deviations/ack-beyond-request.ndjson', 'utf8'),
    [],
  )
  const accepting = { ...header, accept: ['acknowledged-beyond-request'] }
  const failures = async (last: object) => {
    const { conformance } = await checkedRunOf([accepting, ...lines.slice(0, -1), last])
    return conformance?.deviations.filter(({ accepted }) => !accepted).map(({ name }) => name)
  }
  const last = JSON.stringify(lines.at(-1))
  t.deepEqual(await failures(JSON.parse(last) as object), [])
  t.deepEqual(
    await failures(JSON.parse(last.replace('"matchIndex":2', '"matchIndex":3')) as object),
    ['AppendEntriesResponse.matchIndex-higher'],
  )
})

for (const [trace, title] of Object.entries({
  'unknown-entries-sent': 'sending entries that were compacted before the trace began',
  'commit-of-discarded-state': 'recovering a commitIndex that only a discarded possible state had',
  'read-round-from-the-future':
    'confirming a read round that began after the follower left the term',
}))
  test(`history does not justify ${title}`, async (t) => {
    const { conformance } = await checkedRunOf(traceOf(trace))
    t.true(conformance?.deviations.some(({ kind }) => kind === 'unexplained'))
  })

test('a server must apply a committed membership change before it campaigns', async (t) => {
  const { verdict, explanation } = await checkTrace(traceOf('campaign-before-apply'))
  t.is(verdict, 'failed')
  t.regex(explanation, /suspicious: campaigned-without-cause/)
})

test('an acknowledgment beyond a snapshot is reported with both indexes', async (t) => {
  const { explanation } = await checkTrace(traceOf('snapshot-overacknowledged'))
  t.regex(explanation, /suspicious: acknowledged-beyond-request/)
  t.regex(explanation, /s3 acknowledged index 4 in response to a snapshot that ends at index 3\./)
  t.notRegex(explanation, /did not send/)
})

test('logTail may include an entry that the snapshot covers, unless that entry has changed', async (t) => {
  t.like(await checkTrace(traceOf('trailing-entry'), { strict: true }), { verdict: 'passed' })
  t.regex((await checkTrace(traceOf('trailing-entry-changed'))).explanation, /violates LogMatching/)
})

// On the last line, one acknowledgment catches up the target of a transfer and commits C-old,new.
const transferAndChange = traceOf('timeout-now-then-append')
const delivery = { server: 's2', message: { type: 'TimeoutNowRequest', source: 's3', term: 1 } }

test('with leases, a leader may send TimeoutNow and then append C-new in one step', async (t) => {
  const sendsLater = transferAndChange.replace(
    /("TimeoutNowRequest".*?\}),.*"leaderCommit":2\}/,
    '$1',
  )
  t.not(sendsLater, transferAndChange)
  for (const lines of [
    without(transferAndChange, []),
    without(transferAndChange, ['action', 'args']),
    without(sendsLater, []),
    without(transferAndChange.replace(/\{"type":"TimeoutNowRequest".*?\},/, '$&$&'), []),
  ])
    t.like(await checkedRunOf([...lines, delivery]), { verdict: 'passed' })
})

test('a leader that appends C-new after TimeoutNow has still given up its lease', async (t) => {
  const verdictWith = async (leaseWindow: string) => {
    const read = { server: 's3', action: 'BeginReadRound', state: { leaseWindow }, sent: [] }
    return (await checkedRunOf([...without(transferAndChange, []), read])).verdict
  }
  t.is(await verdictWith('GivenUp'), 'passed')
  t.is(await verdictWith('Open'), 'failed')
})

test('an unlogged TimeoutNow before C-new passes only if the line gives up the lease', async (t) => {
  const verdictOf = async (trace: string, ...rest: readonly object[]) =>
    (await checkedRunOf([...without(trace, ['sent']), ...rest])).verdict
  const givesUp = transferAndChange.replace('"commitIndex":2', '$&,"leaseWindow":"GivenUp"')
  const reopens = { server: 's3', action: 'BeginReadRound', state: { leaseWindow: 'Open' } }
  t.is(await verdictOf(givesUp, delivery), 'passed')
  t.is(await verdictOf(givesUp, reopens, delivery), 'failed')
  t.is(await verdictOf(transferAndChange, delivery), 'inconclusive')
  t.is(await verdictOf(transferAndChange, reopens, delivery), 'inconclusive')
})

test('an unexplained TimeoutNow fails unless its sender omits sends and a transfer began', async (t) => {
  const verdictOf = async (lines: readonly object[]) =>
    (await checkedRunOf([...lines, delivery])).verdict
  const earlier = without(transferAndChange, []).slice(0, -1)
  const sparse = without(transferAndChange, ['sent'])
  t.is(await verdictOf([...earlier, ...sparse.slice(-1)]), 'inconclusive')
  t.is(await verdictOf(earlier), 'failed')
  const beforeTransfer = sparse.slice(0, -3)
  t.is(await verdictOf(beforeTransfer), 'failed')
})

for (const name of ['deposed-leader-waits', 'transfer-back', 'transfer-lost'])
  test(`a server that steps down and reports leader contact passes in ${name}`, async (t) => {
    t.like(await checkTrace(traceOf(name)), { verdict: 'passed' })
  })
