/** Servers that join under an id that is not in `constants.servers`, and servers that rejoin. */
import test from 'ava'
import { HandleInstallSnapshotResponse } from '../../src/raft/Compaction.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { BecomeLeader } from '../../src/raft/LeaderElection.ts'
import { HandleAppendEntriesResponse } from '../../src/raft/LogReplication.ts'
import { appendConfiguration } from '../../src/raft/Membership.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { AddServer } from '../../src/raft/SingleServerChanges.ts'
import { step } from '../../src/raft/step.ts'
import { randomRun } from '../check/randomRun.ts'
import { isFullRun, sweepSize } from '../Sweep.ts'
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
} from './Fixtures.ts'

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
      type: 'InstallSnapshotResponse',
      source: j,
      dest: 's1',
      term: 2,
      lastIncludedIndex: 3,
      offset: 0,
      done: true,
    } as const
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

for (const options of [
  ['SingleServerChanges', 'LeaderNoOp', 'LeadershipTransfer', 'ReadIndex'],
  ['JointConsensus', 'PreVote', 'CheckQuorum', 'ConfigurationAppliedLate'],
  ['JointConsensus', 'Compaction', 'ConflictHint'],
] as const)
  test(`servers that know only the initial voters act like servers that know every id: ${options.join(', ')}`, (t) => {
    const servers = [...initialVoters, 'constructor', 's4']
    const cluster = { servers, initialVoters, options: [...options, 'ProgressReset'] } as const
    const leaders = new Set<string>()
    for (let seed = 1; seed <= sweepSize(20, 2); seed++) {
      const { constants, coreSteps } = randomRun({ ...cluster, steps: 300, seed })
      const initialOnly = { ...constants, servers: initialVoters }
      /** Maps each state to its twin. A server that has just started is its own twin. */
      const twins = new Map<Server, Server>()
      for (const { before, event, after, effects } of coreSteps) {
        const twin = step(initialOnly, twins.get(before) ?? before, event)
        twins.set(after, twin.server)
        t.is(
          JSON.stringify([twin.server.commitIndex, twin.effects]),
          JSON.stringify([after.commitIndex, effects]),
        )
        if (after.role._tag === 'Leader') leaders.add(after.id)
      }
    }
    if (isFullRun)
      t.true(leaders.has('constructor') || leaders.has('s4'), 'a server that joined became leader')
  })
