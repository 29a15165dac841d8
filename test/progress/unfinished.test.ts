/** Tests membership changes and leadership transfers that never end, and healthy ones that do. */
import test from 'ava'
import { showProgressResult } from '../../src/report/Progress.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { LEADING, type LeaderLines, receive, resultOf, send, times } from './LeaderLines.ts'

const PASSED = { progress: 'no stall found' }
const PAIR = { configuration: { voters: ['s1', 's2'], learners: [] } }
const TRIO = { configuration: { voters: ['s1', 's2', 's3'], learners: [] } }
const JOINT = { configuration: { voters: ['s1', 's2', 's3'], newVoters: ['s1', 's2'] } }

const at = (index: number) => ({ lastLogIndex: index, commitIndex: index })

const step = (details: Omit<TraceLine, 'server'>, state?: ObservedState): TraceLine => ({
  server: 's1',
  ...details,
  state: { ...LEADING, ...state },
})

/** Returns a heartbeat, and the response of a server that has the leader's whole log. */
const exchange = (id: string, state: ObservedState = {}): LeaderLines => {
  const matchIndex = state.lastLogIndex ?? LEADING.lastLogIndex
  return [
    send({ type: 'AppendEntriesRequest', dest: id, prevLogIndex: matchIndex, entries: [] }, state),
    receive({ type: 'AppendEntriesResponse', source: id, success: true, matchIndex }, state),
  ]
}

const rounds = (n: number, state?: ObservedState, ids = ['s2']): LeaderLines =>
  times(n, () => ids.flatMap((id) => exchange(id, state)))

/** Returns the result of lines that follow the commit of an entry of the leader's term. */
const resultAfter = (lines: LeaderLines, header?: Partial<TraceHeader>) =>
  resultOf([step({}, at(49)), ...exchange('s2'), ...lines], {
    options: ['SingleServerChanges', 'LeadershipTransfer'],
    initialVoters: ['s1', 's2'],
    ...header,
  })

const inconclusive = (gap: string) => ({ progress: 'inconclusive', gaps: [gap] })

const addS3 = (state?: ObservedState) => step({ action: 'AddServer', args: { j: 's3' } }, state)
const toTrio = (state?: ObservedState) =>
  step({ action: 'ChangeConfiguration', args: { newVoters: ['s1', 's2', 's3'] } }, state)

test('a committed joint configuration is inconclusive after 16 exchanges, until the leader leaves it', (t) => {
  const both = ['s2', 's3']
  t.like(resultAfter(rounds(15, JOINT, both)), PASSED)
  t.like(resultAfter(rounds(16, JOINT, both)), inconclusive('joint'))
  t.like(resultAfter([...rounds(20, JOINT, both), ...rounds(1, { ...PAIR, ...at(51) })]), PASSED)
})

test('a cluster that stays joint is noticed under load', (t) => {
  const lines = times(20, (k) =>
    rounds(1, { ...JOINT, lastLogIndex: 51 + k, commitIndex: 50 + k }, ['s2', 's3']),
  )
  t.like(resultAfter(lines), inconclusive('joint'))
})

test('a new leader inherits a joint configuration that only its earlier lines show', (t) => {
  const follower: TraceLine = { server: 's1', state: { currentTerm: 1, ...JOINT } }
  const lines = [follower, ...rounds(20, {}, ['s2', 's3'])]
  t.like(resultOf(lines, { complete: ['changes'] }), inconclusive('joint'))
})

test('without logged configurations, a joint change lasts until the log grows', (t) => {
  const lines = [toTrio(at(51)), ...rounds(20, at(51), ['s2', 's3'])]
  t.like(resultAfter(lines), { ...inconclusive('joint'), missingFields: ['state.configuration'] })
  t.like(resultAfter([...lines, ...rounds(1, at(52), ['s2', 's3'])]), PASSED)
})

test('a leader that does not add a server that has caught up is stuck', (t) => {
  for (const request of [addS3(PAIR), toTrio(PAIR)])
    for (const ids of [['s2'], ['s2', 's3']]) {
      const lines = [request, ...exchange('s3', PAIR), ...rounds(16, PAIR, ids)]
      const result = resultAfter(lines)
      t.like(result.warnings, [{ kind: 'change-stalled', joining: ['s3'], exchanges: 16 }])
      t.regex(
        showProgressResult('run', result).join(),
        /s1 in term 2 does not add s3 to the voters/,
      )
      t.like(resultAfter([...lines, ...rounds(1, { ...TRIO, ...at(51) }, ['s2', 's3'])]), PASSED)
    }
})

test('a waiting change is only inconclusive if the leader may have a reason', (t) => {
  const learner = { configuration: { voters: ['s1', 's2'], learners: ['s3'] } }
  const both = ['s2', 's3']
  for (const [reason, lines] of Object.entries({
    'rejected it': [addS3(PAIR), ...rounds(20, PAIR)],
    'rejected a promotion': [addS3(learner), ...rounds(20, learner, both)],
    'aborted a slow catch-up': [addS3(PAIR), ...rounds(8, PAIR), ...rounds(20, PAIR, both)],
    'is transferring': [addS3(PAIR), ...rounds(20, { ...PAIR, transferTarget: 's2' }, both)],
    'hides its configuration': [addS3(), ...rounds(20, {}, both)],
  })) {
    const { progress, gaps } = resultAfter(lines)
    t.is(progress, 'inconclusive', reason)
    t.true(gaps.includes('change'), reason)
  }
})

test('every kind of change can go unanswered, even if the client repeats its request', (t) => {
  const learner = { configuration: { voters: ['s1', 's2'], learners: ['s3'] } }
  for (const [action, j, state, ids] of [
    ['AddServer', 's3', PAIR, ['s2']],
    ['AddLearner', 's3', PAIR, ['s2']],
    ['RemoveServer', 's3', TRIO, ['s2', 's3']],
    ['RemoveLearner', 's3', learner, ['s2', 's3']],
  ] as const) {
    const lines = times(20, () => [
      step({ action, args: { j } }, state),
      ...rounds(1, state, [...ids]),
    ])
    t.like(resultAfter(lines), inconclusive('change'), action)
  }
})

test('a change ends with its entry or a contrary request, however little the trace shows', (t) => {
  const after = rounds(20, at(51), ['s2', 's3'])
  t.like(resultAfter([addS3(at(51)), ...after]), PASSED)
  t.like(resultAfter([addS3(), ...exchange('s3'), ...after]), PASSED)
  t.like(resultAfter([{ server: 's1', action: 'AddServer', args: { j: 's3' } }, ...after]), PASSED)
  t.like(resultAfter([addS3({ ...PAIR, ...at(51) }), ...after], { membership: 'on-apply' }), PASSED)
  const removal = step({ action: 'RemoveServer', args: { j: 's3' } }, PAIR)
  t.like(resultAfter([addS3(PAIR), removal, ...rounds(20, PAIR)]), PASSED)
})

test('a sole voter that keeps committing without contacting the new server is inconclusive', (t) => {
  const alone = { configuration: { voters: ['s1'], learners: [] } }
  const writes = times(20, (k) => [step({ action: 'ClientRequest' }, { ...alone, ...at(51 + k) })])
  t.like(resultOf([step({}, alone), addS3(alone), ...writes]), inconclusive('change'))
})

test('a server that catches up without a logged request is inconclusive, unless it was a member', (t) => {
  const lines = rounds(20, PAIR, ['s2', 's3'])
  t.like(resultAfter(lines), inconclusive('nonMember'))
  t.like(resultAfter([...rounds(1, TRIO), ...lines]), PASSED)
})

test('a new server is stuck even if the leader logs only its requests to members', (t) => {
  const state = { ...PAIR, nextIndex: { s2: 51, s3: 51 } }
  const rejection = receive({ type: 'AppendEntriesResponse', source: 's3', success: false }, state)
  const lines = times(20, () => [...exchange('s2', state), rejection])
  t.like(resultAfter(lines).warnings, [{ kind: 'follower-stuck', follower: 's3' }])
  // The same lines are the late responses of a removed server.
  t.deepEqual(resultAfter([...rounds(1, TRIO), ...lines]).warnings, [])
})

test('a transfer is inconclusive after 16 exchanges, however the trace shows it', (t) => {
  const gap = inconclusive('leadershipTransfer')
  t.like(resultAfter(rounds(15, { transferTarget: 's2' })), PASSED)
  t.like(resultAfter(rounds(16, { transferTarget: 's2' })), { ...gap, missingFields: [] })
  for (const start of [
    step({ action: 'TransferLeadership', args: { j: 's2' } }),
    send({ type: 'TimeoutNowRequest' }),
  ]) {
    const lines = [start, ...rounds(20)]
    t.like(resultAfter(lines), { ...gap, missingFields: ['state.transferTarget'] })
    for (const end of [
      step({ action: 'AbortTransfer' }),
      step({}, { transferTarget: null }),
      step({ action: 'ClientRequest' }, at(51)),
    ])
      t.like(resultAfter([...lines, end]), PASSED)
  }
})

test('the report names the servers and the first line of unfinished work', (t) => {
  const reportOf = (lines: LeaderLines) => showProgressResult('run', resultAfter(lines)).join()
  t.regex(
    reportOf(rounds(20, JOINT, ['s2', 's3'])),
    /new voters s1, s2 has been committed since run:5/,
  )
  t.regex(reportOf([addS3(PAIR), ...rounds(20, PAIR)]), /requested for s3 at run:5/)
  t.regex(reportOf(rounds(20, PAIR, ['s2', 's3'])), /s3 caught up at run:8/)
  t.regex(reportOf(rounds(20, { transferTarget: 's2' })), /transfer that began at run:5/)
})

const ARGS = 'the args of each membership change'

test('a request without args is inconclusive while the members stay the same', (t) => {
  for (const action of [
    'AddServer',
    'RemoveServer',
    'AddLearner',
    'ChangeConfiguration',
  ] as const) {
    const result = resultAfter([...rounds(1, PAIR), step({ action }, PAIR), ...rounds(20, PAIR)])
    t.like(result, { ...inconclusive('change'), missingFields: [ARGS] }, action)
    t.regex(showProgressResult('run', result).join(), /was requested at run:7/)
  }
  t.like(resultAfter([step({ action: 'AddServer' }), ...rounds(20)]), {
    missingFields: [ARGS, 'state.configuration'],
  })
})

test('a request without args ends when the members change, or may have changed', (t) => {
  const request = (state?: ObservedState) => step({ action: 'AddServer' }, state)
  const added = { ...TRIO, ...at(51) }
  const learner = { configuration: { voters: ['s1', 's2'], learners: ['s3'] }, ...at(51) }
  const after = (state: ObservedState) => rounds(20, state, ['s2', 's3'])
  for (const [name, lines] of Object.entries({
    'at once': [...rounds(1, PAIR), request(added), ...after(added)],
    'with the first configuration': [request(added), ...after(added)],
    'after a wait': [request(PAIR), ...rounds(20, PAIR), ...after(added)],
    'after a retry': [request(PAIR), request(PAIR), request(added), ...after(added)],
    'without configurations': [request(), ...exchange('s3'), ...after(at(51))],
    'for a learner': [step({ action: 'AddLearner' }, PAIR), ...after(learner)],
  }))
    t.like(resultAfter(lines), PASSED, name)
})

test('a joint change without args or configurations lasts until the log grows', (t) => {
  const lines = [step({ action: 'ChangeConfiguration' }, at(51)), ...rounds(20, at(51))]
  t.like(resultAfter(lines), inconclusive('joint'))
  t.like(resultAfter([...lines, ...rounds(1, at(52))]), PASSED)
})

test('the report on unfinished work gives a next step', (t) => {
  for (const lines of [
    rounds(20, JOINT, ['s2', 's3']),
    [addS3(PAIR), ...rounds(20, PAIR)],
    rounds(20, PAIR, ['s2', 's3']),
    rounds(20, { transferTarget: 's2' }),
  ])
    t.regex(showProgressResult('run', resultAfter(lines)).join(), /record a (longer )?run/i)
})
