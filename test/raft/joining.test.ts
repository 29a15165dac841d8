/** Servers that join under an id that is not in `constants.servers`, and servers that rejoin. */
import { fc } from '@fast-check/ava'
import test from 'ava'
import { HandleInstallSnapshotResponse } from '../../src/raft/Compaction.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { BecomeLeader } from '../../src/raft/LeaderElection.ts'
import { HandleAppendEntriesResponse } from '../../src/raft/LogReplication.ts'
import { appendConfiguration } from '../../src/raft/Membership.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { AddServer } from '../../src/raft/SingleServerChanges.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  appendResponse,
  configurationEntry,
  entries,
  leaderRole,
  run,
  withLearners,
} from './fixtures.ts'
import { compactionSchedule, membershipSchedule, runSchedule } from './schedules.ts'

const initialVoters = ['s1', 's2']
const clusterWith = (...options: readonly string[]) =>
  constantsOf(initialVoters, { options: ['SingleServerChanges', ...options] })

/** A leader whose term starts at index 2, and that has committed its whole log. */
const leader = aLeader(
  { s2: 4 },
  { s2: 3 },
  { currentTerm: 2, log: entries(1, 2, 2), commitIndex: 3 },
)

for (const j of ['s3', 'constructor', '__proto__']) {
  test(`a leader starts to track a server that joins as ${j}`, (t) => {
    t.deepEqual(
      run(AddServer, leader, { j }, clusterWith())?.server.role,
      leaderRole({ nextIndex: { s2: 4, [j]: 2 }, matchIndex: { s2: 3, [j]: 0 } }),
    )
  })

  test(`a leader ignores responses from the unknown server ${j}`, (t) => {
    const ignored = { server: leader, effects: [] }
    const m = appendResponse({ source: j, term: 2, success: true, matchIndex: 3 })
    t.deepEqual(run(HandleAppendEntriesResponse, leader, { m }, clusterWith()), ignored)
    const installed = {
      ...({ type: 'InstallSnapshotResponse', source: j, dest: 's1', term: 2 } as const),
      ...{ lastIncludedIndex: 3, offset: 0, done: true },
    }
    t.deepEqual(
      run(HandleInstallSnapshotResponse, leader, { m: installed }, clusterWith()),
      ignored,
    )
  })
}

test('a server that rejoins keeps its progress, except with ProgressReset', (t) => {
  const role = leaderRole({
    nextIndex: { s2: 4, s3: 3 },
    matchIndex: { s2: 3, s3: 2 },
    snapshotOffset: { s2: 0, s3: 1 },
  })
  const roleAfter = (...options: readonly string[]) =>
    run(AddServer, { ...leader, role }, { j: 's3' }, clusterWith(...options))?.server.role
  t.deepEqual(roleAfter(), role)
  t.deepEqual(
    roleAfter('ProgressReset'),
    leaderRole({ nextIndex: { s2: 4, s3: 2 }, matchIndex: { s2: 3, s3: 0 } }),
  )
})

test('only a leader tracks the servers that join', (t) => {
  const follower = aFollower({ currentTerm: 1 })
  const configuration = stable(['s1', 's2', 's3'])
  const after = run(appendConfiguration, follower, configuration, clusterWith('ProgressReset'))
  t.deepEqual(after?.server, { ...follower, log: [configurationEntry(1, configuration)] })
})

test('with ConfigurationAppliedLate, a new leader tracks the members of both its applied and its latest configuration', (t) => {
  const log = [
    configurationEntry(1, stable(['s1', 's3'])),
    configurationEntry(1, withLearners(stable(['s1']), 's4')),
  ]
  const candidate = aCandidate(['s1', 's3'], {
    currentTerm: 2,
    log,
    commitIndex: 1,
    lastApplied: 1,
  })
  t.deepEqual(
    run(BecomeLeader, candidate, {}, clusterWith('ConfigurationAppliedLate'))?.server.role,
    leaderRole({ nextIndex: { s2: 3, s3: 3, s4: 3 }, matchIndex: { s2: 0, s3: 0, s4: 0 } }),
  )
})

for (const [schedule, ...options] of [
  [membershipSchedule, 'SingleServerChanges', 'LeaderNoOp', 'LeadershipTransfer', 'ReadIndex'],
  [membershipSchedule, 'JointConsensus', 'PreVote', 'CheckQuorum', 'ConfigurationAppliedLate'],
  [compactionSchedule, 'JointConsensus', 'Compaction', 'ConflictHint'],
] as const)
  test(`servers that know only the initial voters act like servers that know every id: ${options.join(', ')}`, (t) => {
    const constants = constantsOf([...initialVoters, 'constructor', 's4'], {
      initialVoters,
      options: [...options, 'ProgressReset'],
    })
    const leaders = new Set<string>()
    for (const moves of fc.sample(schedule, { seed: 1, numRuns: 20 })) {
      const [everyId, initialOnly] = [constants.servers, initialVoters].map((known) =>
        runSchedule(constants, moves, undefined, known).map(({ after, effects }) => {
          if (after.role._tag === 'Leader') leaders.add(after.id)
          return JSON.stringify([after.id, after.commitIndex, effects])
        }),
      )
      t.deepEqual(initialOnly, everyId)
    }
    t.true(leaders.has('constructor') || leaders.has('s4'), 'a server that joined became leader')
  })
