/** Checks that each golden trace shows what its name says. The checks read its lines, not its goal. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import deepEqual from 'deep-eql'
import { EXAMPLE_TRACES, GOLDEN_TRACES } from '../../../scripts/generate/GoldenTraces.ts'
import { digestOf } from '../../../src/trace/Digest.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { ACTIONS, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import { assertFlawless } from '../../generate/assertFlawless.ts'
import { sweep } from '../../Sweep.ts'

const DIRECTORY = 'traces/golden'
const SERVERS = ['s1', 's2', 's3']
const MAX_STEPS = 50

type Lines = readonly TraceLine[]
type Entries = NonNullable<ObservedState['logTail']>['entries']

const read = (name: string): string => readFileSync(`${DIRECTORY}/${name}.ndjson`, 'utf8')

const linesOf = (name: string): Lines =>
  read(name)
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => JSON.parse(line) as TraceLine)

const statesOf = (lines: Lines, server: string): readonly ObservedState[] =>
  lines.flatMap((line) => (line.server === server ? (line.state ?? []) : []))

/** Returns the last logged value of each of a server's variables. */
const stateOf = (lines: Lines, server: string): ObservedState =>
  statesOf(lines, server).reduce((state, changes) => ({ ...state, ...changes }), {})

/** Returns the log of a server that has no snapshot. */
const logOf = (lines: Lines, server: string): Entries =>
  statesOf(lines, server).reduce<Entries>(
    (log, { logTail }) => (logTail ? [...log.slice(0, logTail.from - 1), ...logTail.entries] : log),
    [],
  )

const withRole = (lines: Lines, role: string): readonly string[] =>
  SERVERS.filter((server) => stateOf(lines, server).role === role)

/** Returns the configuration in a server's last committed entry, if that entry has one. */
const committedConfiguration = (lines: Lines, server: string) => {
  const committed = logOf(lines, server).slice(0, stateOf(lines, server).commitIndex)
  return committed.findLast((entry) => entry.configuration !== undefined)?.configuration
}

const installsSnapshot = ({ action, state }: TraceLine): boolean =>
  action === 'HandleInstallSnapshotRequest' && (state?.snapshot?.lastIncludedIndex ?? 0) > 0

/** Figure 8(c): a leader's uncommitted entry is on a majority, and another log has a later one there. */
const isFigure8 = (lines: Lines, leader: string): boolean => {
  const { currentTerm = 0, commitIndex = 0 } = stateOf(lines, leader)
  return logOf(lines, leader).some(({ term = 0 }, k) => {
    const terms = SERVERS.map((server) => logOf(lines, server)[k]?.term ?? 0)
    const isOnMajority = terms.filter((other) => other === term).length > SERVERS.length / 2
    return (
      k >= commitIndex && isOnMajority && terms.some((other) => term < other && other < currentTerm)
    )
  })
}

const termsOf = (lines: Lines): string =>
  SERVERS.map((server) =>
    logOf(lines, server)
      .map(({ term }) => term)
      .join(''),
  ).join('|')

/** Returns true if s1 led `term` while the logs had the given terms, such as `11|1|` for two, one and no entries. */
const ledWithLogs = (lines: Lines, term: number, logs: string): boolean =>
  lines.some((_, k) => {
    const earlier = lines.slice(0, k)
    const { role, currentTerm } = stateOf(earlier, 's1')
    return role === 'Leader' && currentTerm === term && termsOf(earlier) === logs
  })

/** Executing the request a second time would change the session's response from null to the command. */
const isDeduplicated = (lines: Lines, { server, digest }: TraceLine): boolean => {
  const [, request, retry] = logOf(lines, server)
  const executedOnce = (lastIndex: number): string =>
    digestOf({ state: 'x', sessions: [{ clientId: 1, sequenceNum: 1, response: null, lastIndex }] })
  const beforeFailover = lines.slice(
    0,
    lines.findLastIndex(({ action }) => action === 'BecomeLeader'),
  )
  return (
    beforeFailover.some((line) => line.server !== server && line.digest === executedOnce(2)) &&
    request?.term === 1 &&
    deepEqual(retry, { ...request, term: 2 }) &&
    digest === executedOnce(3)
  )
}

/** For each trace, a test of all of its lines and of its last line. */
const SHOWS: Readonly<Record<string, (lines: Lines, last: TraceLine) => boolean>> = {
  'elections/first-leader': (_, { state }) => state?.role === 'Leader',
  'elections/split-vote': (lines) =>
    SERVERS.every((server) => {
      const { votedFor, currentTerm } = stateOf(lines, server)
      return votedFor === server && currentTerm === 1
    }),
  'elections/two-leaders': (lines) =>
    new Set(withRole(lines, 'Leader').map((id) => stateOf(lines, id).currentTerm)).size === 2,
  'elections/pre-vote': (lines, { server, state }) =>
    state?.role === 'Leader' && statesOf(lines, server).some(({ role }) => role === 'PreCandidate'),
  'replication/commit': (_, { state }) => state?.commitIndex === 1,
  'replication/applied-everywhere': (lines) =>
    SERVERS.every((server) => stateOf(lines, server).lastApplied === 1),
  'replication/truncation': (lines, { server, action, state }) =>
    action === 'HandleAppendEntriesRequest' &&
    (state?.logTail?.from ?? Infinity) <= logOf(lines.slice(0, -1), server).length,
  'replication/figure-7': (lines) =>
    ledWithLogs(lines, 2, '12|111|') && termsOf(lines) === '12|12|12',
  'safety/election-restriction': (lines, { server, message, sent }) =>
    message?.type === 'RequestVoteRequest' &&
    message.term === stateOf(lines, server).currentTerm &&
    (message.lastLogIndex ?? Infinity) < logOf(lines, server).length &&
    stateOf(lines, server).votedFor === null &&
    sent?.[0]?.type === 'RequestVoteResponse' &&
    sent[0].voteGranted === false,
  'safety/figure-8': (lines) => withRole(lines, 'Leader').some((id) => isFigure8(lines, id)),
  'safety/figure-8d': (lines) =>
    ledWithLogs(lines, 3, '1|1|2') &&
    termsOf(lines) === '1|2|2' &&
    lines.every(({ state }) => (state?.commitIndex ?? 0) === 0),
  'safety/figure-8e': (lines, { server, sent }) =>
    ledWithLogs(lines, 3, '1|1|2') &&
    termsOf(lines) === '13|13|2' &&
    stateOf(lines, 's1').commitIndex === 2 &&
    stateOf(lines, server).votedFor === null &&
    sent?.[0]?.type === 'RequestVoteResponse' &&
    sent[0].dest === 's3' &&
    sent[0].term === stateOf(lines, 's3').currentTerm &&
    sent[0].voteGranted === false,
  'sessions/retry-deduplicated': isDeduplicated,
  'membership/server-replaced': (lines) => {
    const joint = logOf(lines, 's4')[0]?.configuration
    const voters = ['s1', 's2', 's4']
    return deepEqual(
      [joint?.voters, joint?.newVoters, committedConfiguration(lines, 's4')?.voters],
      [SERVERS, voters, voters],
    )
  },
  'membership/joint-consensus': (lines, { server }) =>
    (committedConfiguration(lines, server)?.newVoters?.length ?? 0) > 0,
  'membership/leader-removed': (lines, { server, state }) =>
    stateOf(lines.slice(0, -1), server).role === 'Leader' &&
    state?.role === 'Follower' &&
    committedConfiguration(lines, server)?.voters?.includes(server) === false,
  'membership/single-server-removed': (lines, { server }) =>
    committedConfiguration(lines, server)?.voters?.length === SERVERS.length - 1,
  'compaction/snapshot-installed': (_, last) => installsSnapshot(last),
  'compaction/snapshot-over-conflict': (lines, last) => {
    const { lastIncludedIndex = 0, lastIncludedTerm } = last.state?.snapshot ?? {}
    const replaced = logOf(lines.slice(0, -1), last.server)[lastIncludedIndex - 1]
    return installsSnapshot(last) && replaced !== undefined && replaced.term !== lastIncludedTerm
  },
}

test('every golden trace is short', (t) => {
  const names = readdirSync(DIRECTORY, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ndjson'))
    .map((path) => path.replaceAll('\\', '/').replace(/\.ndjson$/, ''))
  t.deepEqual(names.sort(), Object.keys(GOLDEN_TRACES).sort())
  for (const name of names) t.true(linesOf(name).length <= MAX_STEPS, name)
})

test('the traces take every action, except those that the guide says they leave out', (t) => {
  const lines = Object.keys(GOLDEN_TRACES).flatMap(linesOf)
  t.deepEqual(ACTIONS.filter((name) => lines.every(({ action }) => action !== name)).toSorted(), [
    'CompleteWrite',
    'LeaseLapsed',
    'QuorumContactLapsed',
    'ServeLeaseRead',
    'StartRound',
  ])
})

// test/fuzz/GoldenReplay.slow.test.ts checks the other traces by the situations that they reach.
test('every example of a goal shows what its name says', (t) => {
  t.deepEqual(Object.keys(SHOWS).sort(), Object.keys(EXAMPLE_TRACES).sort())
  for (const [name, shows] of Object.entries(SHOWS)) {
    const lines = linesOf(name)
    const last = lines.at(-1)
    t.true(last !== undefined && shows(lines, last), name)
  }
})

test('every golden trace passes a strict check without logging gaps', async (t) => {
  for (const name of sweep(Object.keys(GOLDEN_TRACES), 2)) await assertFlawless(t, read(name))
})
