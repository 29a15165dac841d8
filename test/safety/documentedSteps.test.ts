/** Steps that the documentation calls safe, each with a similar step that the monitor must still report. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { ObservedConfiguration } from '../../src/trace/Observed.ts'
import { FORMAT, type TraceHeader, type TraceLine, VERSION } from '../../src/trace/RaftTrace.ts'
import {
  accepted,
  act,
  append,
  COMMITTED,
  receive,
  send,
  TWO_ENTRIES,
} from '../check/principles/TraceLines.ts'
import { checkedRunOf, findingsOf } from '../check/TestTraces.ts'
import { candidate, follower, leader, monitorLines } from './ScriptedTraces.ts'

const rulesViolated = (lines: readonly TraceLine[], header: Partial<TraceHeader>) =>
  monitorLines(lines, { complete: ['steps'], ...header }).violations.map(({ rule }) => rule)

/** s1 is the only voter, appends a configuration, and then wins term 2 without a vote. */
const winsAlone = (configuration: ObservedConfiguration, commitIndex = 1): readonly TraceLine[] => {
  const log = [1, { term: 1, configuration }]
  return [
    leader('s1', 1, [1], { commitIndex: 1 }),
    leader('s1', 1, log, { commitIndex: 1, configuration }),
    follower('s2', 1, log, { votedFor: null }),
    leader('s1', 1, log, { commitIndex, configuration }),
    candidate('s1', 2, log, { configuration }),
    leader('s1', 2, log, { configuration }),
  ]
}

const ALONE = { initialVoters: ['s1'], membership: 'on-append' } as const

test('a sole voter may elect itself in the joint configuration that adds a second one, but not two more', (t) => {
  const adding = (...newVoters: string[]) =>
    rulesViolated(winsAlone({ voters: ['s1'], newVoters }), ALONE)
  t.deepEqual(adding('s1', 's2'), [])
  t.deepEqual(adding('s1', 's2', 's3'), ['ElectionQuorum'])
  t.deepEqual(adding('s2'), ['ElectionQuorum'])
})

test('a sole voter may elect itself until it has committed the addition of a second one', (t) => {
  const pair = { voters: ['s1', 's2'], newVoters: [] }
  t.deepEqual(rulesViolated(winsAlone(pair), ALONE), [])
  t.deepEqual(rulesViolated(winsAlone(pair, 2), ALONE), ['ElectionQuorum'])
})

const JOINT = { term: 1, configuration: { voters: ['s1'], newVoters: ['s1', 's2'] } }

test('the election of such a voter is an unexplained deviation', async (t) => {
  const { violations, unexplained } = findingsOf(
    await checkedRunOf([
      {
        format: FORMAT,
        version: VERSION,
        servers: ['s1', 's2'],
        ...ALONE,
        options: ['JointConsensus'],
        complete: ['steps', 'received'],
      },
      act('s1', 'Timeout', { role: 'Leader', currentTerm: 1, log: [] }),
      {
        ...act('s1', 'ChangeConfiguration', { role: 'Leader', currentTerm: 1, log: [JOINT] }),
        args: { newVoters: ['s1', 's2'] },
      },
      act('s1', 'Restart', { role: 'Follower', currentTerm: 1, log: [JOINT] }),
      act('s1', 'Timeout', { role: 'Candidate', currentTerm: 2, log: [JOINT] }),
      act('s1', 'BecomeLeader', { role: 'Leader', currentTerm: 2, log: [JOINT] }),
    ]),
  )
  t.deepEqual([violations, unexplained.length], [[], 1])
})

const RESUMED = readFileSync('test/safety/resumed-leader.ndjson', 'utf8').trim().split('\n')

test('a leader may resume after a crash that hid the commit of its joint configuration', async (t) => {
  const { violations, unexplained } = findingsOf(await checkedRunOf(RESUMED.join('\n')))
  t.deepEqual([violations, unexplained], [[], []])
})

test('a resumed leader must not have left a joint configuration that no follower has', async (t) => {
  const withoutReplica = RESUMED.filter((line) => !line.includes('"action":"HandleAppendEntries'))
  const { violations } = findingsOf(await checkedRunOf(withoutReplica.join('\n')))
  t.deepEqual(violations, ['OneChangeAtATime at 8'])
})

test('a follower may acknowledge entries that it is still writing only if they are committed', (t) => {
  const violationsWith = (leaderCommit: number) => {
    const request = append('s3', [0, 0], TWO_ENTRIES, leaderCommit)
    const state = { currentTerm: 1, log: TWO_ENTRIES, durableIndex: 0, commitIndex: leaderCommit }
    const lines = [
      ...COMMITTED,
      send(request),
      receive(request, [accepted(request, 2)], state),
      receive(accepted(request, 2), [], {
        role: 'Leader',
        currentTerm: 1,
        log: TWO_ENTRIES,
        matchIndex: { s3: 2 },
      }),
      act('s3', 'Restart', { currentTerm: 1, log: [], durableIndex: 0 }),
    ]
    return rulesViolated(lines, { options: ['AsynchronousStorage'] })
  }
  t.deepEqual(violationsWith(2), [])
  t.true(violationsWith(1).includes('AcknowledgedEntriesDurable'))
})
