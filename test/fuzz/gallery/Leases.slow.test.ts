/** Runs the tests of leases on Rafts with fixed options and ordered links, whose states hide the lease. */
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { createClient } from '../../../src/fuzz/Client.ts'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import type { GalleryBug } from '../../../src/fuzz/gallery/GalleryBug.ts'
import { monitorTest, runGallery } from '../../../src/fuzz/gallery/GalleryRun.ts'
import { leaseBugs } from '../../../src/fuzz/gallery/Leases.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { type AdapterEvent, coreAdapter, inMemoryAdapter } from '../coreAdapter.ts'
import {
  heartbeatLease,
  type LeaseFault,
  type LeaseOptions,
  type QuorumMistake,
  type RoundFault,
} from '../heartbeatLease.ts'

type Responder = (line: string) => string

/** The tests that need no membership changes. */
const FIXED_MEMBERSHIP = leaseBugs.filter(({ catalogNumber }) => catalogNumber === 44)

const named = (...names: string[]) => gallery.filter(({ name }) => names.includes(name))

const resultsOf = async (respond: Responder, tests: readonly GalleryBug[] = FIXED_MEMBERSHIP) => {
  const limits = { initTimeout: 600, responseTimeout: 600 }
  const client = createClient(() => inMemoryAdapter(respond), limits)
  const results = await runGallery(client, tests, false)
  if (E.isLeft(results)) throw new Error(results.left.message)
  return results.right
}

const outcomesOf = async (respond: Responder, tests?: readonly GalleryBug[]) =>
  (await resultsOf(respond, tests)).bugs.map((bug) => ('why' in bug ? bug.why : bug.verdict))

/** Returns the name of each failed test, followed by the rules that the safety monitor finds violated. */
const failuresOf = async (respond: Responder, tests?: readonly GalleryBug[]) =>
  (await resultsOf(respond, tests)).failed.flatMap(({ bug, run }) => {
    const { violations = [] } = monitorTest(run, bug, {}).results?.safety ?? {}
    return [bug.name, ...violations.map(({ rule }) => rule)]
  })

/** Returns an adapter that declines an action. */
const declining =
  (action: string, respond: Responder): Responder =>
  (line) =>
    line.includes(`"${action}"`) ? '{"refused":"not implemented"}' : respond(line)

const ALL_PASS = FIXED_MEMBERSHIP.map(() => 'not affected')

const options = ['CheckQuorum', 'LeadershipTransfer', 'ReadIndex', 'LeaseRead'] as const

const DESIGNS: Readonly<Record<string, LeaseOptions>> = {
  'two timers': { options },
  'one timer': { options: [...options, 'LeaderNoOp'], hasOneTimer: true },
  'one timer and PreVote': { options: [...options, 'LeaderNoOp', 'PreVote'], hasOneTimer: true },
  'a leader that steps down on a read': { options, stepsDownOnRead: true },
}

const LEADER_FAULTS: readonly (readonly [LeaseFault, string])[] = [
  ['ignores a transfer', 'LeaseNotEndedAtTransfer'],
  ['returns when a transfer is aborted', 'LeaseNotEndedAtTransfer'],
  ['returns some time after a transfer', 'LeaseNotEndedAtTransfer'],
  ['lasts twice as long', 'ReadServedAfterLeaseExpires'],
  ['starts when a response arrives', 'LateResponseRenewsLease'],
  ['starts at the latest heartbeat', 'LateResponseRenewsLease'],
  ['needs only one follower', 'LeaseWithoutQuorum'],
  ['counts a follower twice', 'LeaseWithoutQuorum'],
]

const FOLLOWER_FAULTS = faultyCores.filter(({ bug }) => bug.endsWith('ClearsLeaderContact'))

for (const [design, fields] of Object.entries(DESIGNS)) {
  const config = { ...fields, network: 'ordered' } as const

  test(`with ${design}, a correct lease passes every test`, async (t) => {
    t.deepEqual(await outcomesOf(heartbeatLease(config)), ALL_PASS)
  })

  test(`with ${design}, each fault of a leader causes a stale read in its own test`, async (t) => {
    for (const [fault, bug] of LEADER_FAULTS)
      t.deepEqual(await failuresOf(heartbeatLease(config, fault)), [bug, 'ReadFreshness'], fault)
  })

  test(`with ${design}, each fault of a follower causes a stale read in its own test`, async (t) => {
    for (const { name, bug, core } of FOLLOWER_FAULTS) {
      const failures = await failuresOf(heartbeatLease({ ...config, ...core }))
      t.deepEqual(failures, [bug, 'ReadFreshness'], name)
    }
  })
}

test('a test that sees no read served under a lease does not count as run', async (t) => {
  for (const outcome of await outcomesOf(heartbeatLease({ options }, 'is never used')))
    t.regex(outcome, /^the test needs a read that is served under a lease/)
})

test('a queued read without a readIndex is not taken for a served one', async (t) => {
  const queuing = heartbeatLease({ options }, 'is never used')
  const withoutReads: Responder = (line) =>
    queuing(line)
      .replace(/,"reads":\{.*?\}/, '')
      .replace('"role":"Leader"', '$&,"readIndex":0')
  for (const outcome of await outcomesOf(withoutReads))
    t.regex(outcome, /the adapter does not list the read in "reads"$/)
})

test('leaseWindow and readIndex can replace "reads"', async (t) => {
  t.deepEqual(await outcomesOf(coreAdapter({ grain: 'step', options })), ALL_PASS)
})

test('a lease that cannot be expired on request is not tested for its expiry', async (t) => {
  const respond = heartbeatLease({ options: [...options, 'PreVote'] })
  const automatic: Responder = (line) => respond(line).replace('"does":[', '$&"LeaseLapsed",')
  for (const adapter of [declining('LeaseLapsed', respond), automatic]) {
    const open = (await resultsOf(adapter)).bugs.filter(({ verdict }) => verdict !== 'not affected')
    t.deepEqual(
      open.map(({ name, verdict }) => [name, verdict]),
      [
        ['LeaseNotEndedAtTransfer', 'not tested'],
        ['ReadServedAfterLeaseExpires', 'not tested'],
        ['LateResponseRenewsLease', 'not tested'],
        ['LeaseWithoutQuorum', 'not tested'],
      ],
    )
  }
})

test('a transfer that cannot be aborted does not pass, but can still show a stale read', async (t) => {
  const outcomeOf = async (fault: LeaseFault) =>
    (await outcomesOf(declining('AbortTransfer', heartbeatLease({ options }, fault))))[0] ?? ''
  t.regex(await outcomeOf('returns when a transfer is aborted'), /needs to request AbortTransfer/)
  t.is(await outcomeOf('ignores a transfer'), 'affected')
  t.is(await outcomeOf('returns some time after a transfer'), 'affected')
})

test('each fault of a leader is found even if only ServeLeaseRead uses the lease', async (t) => {
  for (const [fault, bug] of LEADER_FAULTS) {
    const respond = declining('BeginReadRound', heartbeatLease({ options }, fault))
    t.deepEqual(await failuresOf(respond), [bug, 'ReadFreshness'], fault)
  }
})

test('each fault of a leader is found even if a pending read holds up later ones', async (t) => {
  const config = { options, servesInOrder: true }
  t.deepEqual(await outcomesOf(heartbeatLease(config)), ALL_PASS)
  for (const [fault, bug] of LEADER_FAULTS)
    t.deepEqual(await failuresOf(heartbeatLease(config, fault)), [bug, 'ReadFreshness'], fault)
})

test('a leader that declines heartbeats while idle is tested for renewal by a minority', async (t) => {
  const tests = named('LeaseWithoutQuorum')
  const respond = heartbeatLease({ options, servesInOrder: true }, 'needs only one follower')
  let isIdle = false
  const quiescing: Responder = (line) => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent }
    if (event === undefined)
      return respond(line).replace('"can":', '"mayDecline":["AppendEntries"],$&')
    if (event.server !== 's1') return respond(line)
    if (isIdle && event.action === 'AppendEntries') return '{"refused":"idle"}'
    isIdle = event.action === 'LeaseLapsed'
    return respond(line)
  }
  t.like((await resultsOf(quiescing, tests)).bugs, [{ verdict: 'affected' }])
})

test('a leader that steps down when its lease expires is not tested for renewal', async (t) => {
  const respond = heartbeatLease({ options })
  const outcomes = await outcomesOf((line) =>
    respond(line.replace('LeaseLapsed', 'QuorumContactLapsed')),
  )
  const [transfer = '', expiry, late = '', minority = ''] = outcomes
  t.is(expiry, 'not affected')
  for (const outcome of [transfer, late, minority]) t.regex(outcome, /but s1 stepped down$/)
})

test('a new leader must not use its lease before it commits in its term', async (t) => {
  const tests = named('ReadServedBeforeCommitInTerm')
  for (const [fault, verdict] of [
    [undefined, 'not affected'],
    ['needs no commit in the term', 'affected'],
  ] as const) {
    const queuing = heartbeatLease({ options }, fault)
    const inOrder = heartbeatLease({ options, servesInOrder: true }, fault)
    for (const respond of [queuing, inOrder, declining('BeginReadRound', queuing)])
      t.like((await resultsOf(respond, tests)).bugs, [{ verdict }])
  }
})

const QUORUM_MISTAKES: readonly (readonly [QuorumMistake, string])[] = [
  ['counts a learner', 'LearnerConfirmsRead'],
  ['counts a removed leader', 'NonVotingLeaderConfirmsRead'],
  ['keeps the size of its first quorum', 'ReadQuorumOfEarlierSize'],
  ['keeps its first voters', 'ReadQuorumOfEarlierSize'],
  ['needs only a majority of C-new', 'JointReadWithoutOldMajority'],
  ['needs only a majority of the union', 'JointReadWithoutOldMajority'],
]

const CHANGES: readonly (readonly OptionName[])[] = [
  ['SingleServerChanges'],
  ['JointConsensus', 'LeaderNoOp', 'PreVote'],
  ['SingleServerChanges', 'CatchUp', 'PreVote'],
  ['JointConsensus', 'CatchUp'],
  ['SingleServerChanges', 'ConfigurationAppliedLate', 'LeaderNoOp'],
  ['JointConsensus', 'ConfigurationAppliedLate', 'LeaderNoOp', 'PreVote'],
  ['JointConsensus', 'ConfigurationAppliedLate', 'CatchUp'],
]

for (const more of CHANGES) {
  const config: LeaseOptions = {
    options: [...options, ...more],
    network: 'ordered',
    hasOneTimer: true,
    // Such a leader counts itself wrongly only if it stays in office after it has applied its removal.
    waitsFor: more.includes('ConfigurationAppliedLate') ? ['StepDown'] : [],
  }
  const mistakes = QUORUM_MISTAKES.filter(
    ([, bug]) => more.includes('JointConsensus') || !bug.startsWith('Joint'),
  )
  const tests = named(...mistakes.map(([, bug]) => bug))
  const leaders = [config, { ...config, servesInOrder: true }, { ...config, stepsDownOnRead: true }]

  test(`with ${more.join(', ')}, a correct quorum for reads passes`, async (t) => {
    for (const leader of leaders)
      t.deepEqual(
        await outcomesOf(heartbeatLease(leader), tests),
        tests.map(() => 'not affected'),
      )
  })

  test(`with ${more.join(', ')}, a wrong quorum for a lease or its fallback causes a stale read`, async (t) => {
    for (const [mistake, bug] of mistakes)
      for (const respond of [
        ...leaders.map((leader) => heartbeatLease(leader, mistake)),
        heartbeatLease({ ...config, roundFault: mistake }),
      ])
        t.deepEqual(await failuresOf(respond, named(bug)), [bug, 'ReadFreshness'], mistake)
  })
}

const ROUND_FAULTS: readonly (readonly [RoundFault, string])[] = [
  ['needs only one follower', 'LeaseWithoutQuorum'],
  ['counts any response', 'LateResponseRenewsLease'],
  ['counts a response from a later term', 'ReadServedAfterLeaseExpires'],
  ['admits later reads', 'ReadJoinsRoundInProgress'],
]

test('a faulty fallback causes a stale read, even in a leader that never uses its lease', async (t) => {
  for (const [roundFault, bug] of ROUND_FAULTS)
    for (const fault of [undefined, 'is never used'] as const) {
      const respond = heartbeatLease({ options, network: 'ordered', roundFault }, fault)
      t.deepEqual(await failuresOf(respond, named(bug)), [bug, 'ReadFreshness'], roundFault)
    }
})

test('the tests of read rounds run on a fallback that only "reads" shows', async (t) => {
  const tests = gallery.filter(
    ({ catalogNumber, optionSets = [] }) =>
      [43, 62].includes(catalogNumber) && !optionSets.flat().includes('LeaderNoOp'),
  )
  t.deepEqual(
    await outcomesOf(heartbeatLease({ options }), tests),
    tests.map(() => 'not affected'),
  )
  const roundFault = 'counts a response from an earlier term'
  t.deepEqual(await failuresOf(heartbeatLease({ options, roundFault }), tests), [
    'StaleTermResponseConfirmsRead',
  ])
})

/** Returns an adapter that responds to `action` with `instead` in its first cluster only. */
const inFirstRun = (action: string, instead: () => string, respond: Responder): Responder => {
  let clusters = 0
  return (line) => {
    if (!line.includes('"event"')) clusters++
    return clusters === 1 && line.includes(`"${action}"`) ? instead() : respond(line)
  }
}

test('after a first run that does not finish, the second can find a bug but not rule it out', async (t) => {
  const outcomeOf = async (fault?: LeaseFault) => {
    const refuse = () => '{"refused":"not now"}'
    const respond = inFirstRun('LeaseLapsed', refuse, heartbeatLease({ options }, fault))
    return String(await outcomesOf(respond, named('LeaseWithoutQuorum')))
  }
  t.is(await outcomeOf('needs only one follower'), 'affected')
  t.regex(await outcomeOf(), /^the test needs to request LeaseLapsed/)
})

test('a second run does not hide a crash in the first', async (t) => {
  const panic = (): never => {
    throw new Error('panic')
  }
  const respond = inFirstRun('BeginReadRound', panic, heartbeatLease({ options }))
  const { failed } = await resultsOf(respond, named('LeaseWithoutQuorum'))
  t.like(failed, [{ run: { failure: { kind: 'crash', during: 'BeginReadRound' } } }])
  t.is(failed[0]?.run.lines.at(-1)?.action, 'BeginReadRound')
})

test('a leader that declines a read while another is pending is not tested for overlapping reads', async (t) => {
  const respond = heartbeatLease({ options })
  let reads = 0
  const limiting: Responder = (line) =>
    line.includes('"BeginReadRound"') && reads++ > 1 ? '{"refused":"busy"}' : respond(line)
  t.regex(String(await outcomesOf(limiting, named('OverlappingReadNeverServed'))), /busy$/)
})

test('a ServeLeaseRead that the leader queues is not reported as the stale read', async (t) => {
  const respond = heartbeatLease({ options, roundFault: 'counts a response from a later term' })
  const { failed } = await resultsOf(respond, named('ReadServedAfterLeaseExpires'))
  const queued = failed.flatMap(({ run }) =>
    run.lines.filter(({ reads }) => reads?.begun && !reads.served),
  )
  t.deepEqual(
    queued.map(({ action }) => action),
    ['BeginReadRound', 'BeginReadRound'],
  )
})

test('a leader that loses a read from before its first commit is affected', async (t) => {
  const respond = heartbeatLease({ options })
  const losing: Responder = (line) => respond(line).replace('"served":["r1"]', '"served":[]')
  const { bugs, failed } = await resultsOf(losing, named('OverlappingReadNeverServed'))
  t.like(bugs, [{ verdict: 'affected' }])
  t.is(failed[0]?.run.lines.find(({ reads }) => reads?.begun)?.state?.commitIndex, 0)
})

test("a new leader may hold its reads until its predecessor's lease has expired", async (t) => {
  const respond = heartbeatLease({ options })
  const held: string[] = []
  let hasWaited = false
  const waiting: Responder = (line) => {
    hasWaited ||= line.includes('LeaseLapsed')
    const response = JSON.parse(respond(line)) as { reads?: { served?: string[] } }
    held.push(...(response.reads?.served ?? []))
    const served = hasWaited && line.includes('"server":"s1"') ? held.splice(0) : []
    return JSON.stringify(
      'state' in response ? { ...response, reads: { ...response.reads, served } } : response,
    )
  }
  t.deepEqual(await outcomesOf(waiting, named('OverlappingReadNeverServed')), ['not affected'])
})

test('a leader that drops its waiting reads when its lease serves a later one is affected', async (t) => {
  const respond = heartbeatLease({ options })
  const pending = new Set<string>()
  const dropped = new Set<string>()
  const overtaking: Responder = (line) => {
    const response = JSON.parse(respond(line)) as {
      reads?: { begun?: string[]; served?: string[] }
    }
    const { begun = [], served = [] } = response.reads ?? {}
    if (begun.some((id) => served.includes(id))) for (const id of pending) dropped.add(id)
    for (const id of begun) pending.add(id)
    for (const id of served) pending.delete(id)
    const reads = { begun, served: served.filter((id) => !dropped.has(id)) }
    return JSON.stringify('reads' in response ? { ...response, reads } : response)
  }
  t.deepEqual(await outcomesOf(overtaking, named('OverlappingReadNeverServed')), ['affected'])
})

test('a lease that C-new alone renews is found even if the next leader commits one entry at a time', async (t) => {
  const config: LeaseOptions = {
    options: [...options, 'JointConsensus', 'ConfigurationAppliedLate', 'LeaderNoOp'],
    policy: { maxEntries: 1, maxChunks: 1 },
  }
  const bug = 'JointReadWithoutOldMajority'
  t.deepEqual(await outcomesOf(heartbeatLease(config), named(bug)), ['not affected'])
  const faulty = heartbeatLease(config, 'needs only a majority of C-new')
  t.deepEqual(await failuresOf(faulty, named(bug)), [bug, 'ReadFreshness'])
})
