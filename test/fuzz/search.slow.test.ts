/** Tests that the search finds bugs that need a particular kind of input or fault. */
import test from 'ava'
import type { RunResult } from '../../src/fuzz/AdapterRun.ts'
import type { RunPolicy } from '../../src/fuzz/CheckedSteps.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import { searchPlans } from '../../src/fuzz/search/Plans.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { InstallSnapshot } from '../../src/raft/Compaction.ts'
import { HandleRequestVoteRequest, upToDate } from '../../src/raft/LeaderElection.ts'
import { appendConfiguration, mayChange } from '../../src/raft/Membership.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { AddServer } from '../../src/raft/SingleServerChanges.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { withAlteredState } from '../../scripts/mutants/Patch.ts'
import { type AdapterEvent, coreAdapter } from './coreAdapter.ts'
import { replayOf, runOn } from './Runs.ts'

const MAX_RUNS = 300

/** Returns the first run that fails. */
const search = async (
  respond: (line: string) => string,
  required: readonly OptionName[],
  size: number,
  policy: RunPolicy = {},
): Promise<RunResult> => {
  const plans = searchPlans(1, { sizes: [size], features: new Map(), required }, new Map())
  for (let k = 0; k < MAX_RUNS; k++) {
    const run = await runOn(respond, { ...plans.next().value, mode: 'schedule' }, policy)
    if (run.failure !== undefined) return run
  }
  throw new Error(`${MAX_RUNS} runs passed`)
}

for (const [name, options, size] of [
  ['ServerRemovedDuringAChange', ['SingleServerChanges'], 3],
  ['ReadServedBeforeCommitInTerm', ['ReadIndex'], 3],
  ['CommandsDuringATransfer', ['LeadershipTransfer'], 3],
  ['FollowerCommitsPastEndOfLog', [], 3],
  ['CandidateIgnoresTheLeader', [], 5],
  ['SuccessCoversEntriesInFlight', ['ConflictHint', 'Pipelining'], 3],
] as const)
  test(`the search finds the mutant ${name}, and a replay repeats the run`, async (t) => {
    const rules = mutants.find((mutant) => mutant.name === name)?.replaces ?? {}
    const respond = coreAdapter({ grain: 'step', rules })
    const run = await search(respond, options, size)
    const { servers, initialVoters = servers } = run.header
    const cluster = { servers, initialVoters, options }
    const replay = await runOn(respond, { ...replayOf(options, run.lines), cluster })
    t.deepEqual(replay.lines, run.lines)
    t.deepEqual(replay.failure, run.failure)
  })

const failureFoundIn = async (
  respond: (line: string) => string,
  ...options: readonly OptionName[]
) => {
  const { failure } = await search(respond, options, 3)
  return failure && failureName(failure)
}

test('the search asks a leader to add a voter again', async (t) => {
  const rules: Rules = {
    AddServer: (constants, s, { j }) => {
      const configuration = configurationOf(constants, s)
      return configuration.voters.includes(j) && mayChange(constants, s) !== null
        ? appendConfiguration(constants, s, {
            ...configuration,
            voters: [...configuration.voters, j],
          })
        : AddServer(constants, s, { j })
    },
  }
  const respond = coreAdapter({ grain: 'step', rules })
  t.is(
    await failureFoundIn(respond, 'LeaderNoOp', 'SingleServerChanges'),
    'AddServer.log-different',
  )
})

test('the search delays TimeoutNow until a rival has votes', async (t) => {
  const rules: Rules = {
    HandleRequestVoteRequest: (constants, s, { m }) => {
      const overridesVote =
        m.type === 'RequestVoteRequest' &&
        m.leadershipTransfer &&
        m.term === s.currentTerm &&
        upToDate(m, s.log)
      return HandleRequestVoteRequest(constants, overridesVote ? { ...s, votedFor: null } : s, {
        m,
      })
    },
  }
  t.is(
    await failureFoundIn(coreAdapter({ grain: 'step', rules }), 'PreVote', 'LeadershipTransfer'),
    'SingleVote',
  )
})

test('the search changes the sessions between taking a snapshot and sending it', async (t) => {
  const rules: Rules = {
    InstallSnapshot: withAlteredState(
      InstallSnapshot,
      (s) => ({
        ...s,
        snapshot: {
          ...s.snapshot,
          machine: { ...s.snapshot.machine, sessions: s.machine.sessions },
        },
      }),
      ({ snapshot }) => ({ snapshot }),
    ),
  }
  const core = coreAdapter({ grain: 'step', rules })
  const { failure, lines } = await search(core, ['Compaction', 'ClientSessions'], 3)
  t.is(failure?.kind, 'checked')
  t.true(lines.at(-1)?.sent?.some(({ type }) => type === 'InstallSnapshotRequest'))
})

test('the search reelects a leader whose membership change was overwritten', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  /** The index of each server's last change, until it applies a change at that index or restarts. */
  const pending = new Map<string, number>()
  const waitsForever = (line: string): string => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent }
    if (event === undefined) pending.clear()
    const { server = '', action = '', crash } = event ?? {}
    const isChange = /^(Add|Remove|Change)/.test(action)
    if (isChange && pending.has(server)) return '{"refused":"a change is pending"}'
    const response = core(line)
    const { log = [], lastApplied = 0 } =
      (JSON.parse(response) as { state?: ObservedState }).state ?? {}
    if (isChange && log.length > 0) pending.set(server, log.length)
    const isApplied = log
      .slice((pending.get(server) ?? 1) - 1, lastApplied)
      .some((it) => it.configuration)
    if (isApplied || action === 'Restart' || crash !== undefined) pending.delete(server)
    return response
  }
  t.regex((await failureFoundIn(waitsForever, 'JointConsensus')) ?? '', /^rejected-/)
})

type Numbered = ObservedMessage & { readonly note?: number }

/**
 * Returns an adapter that numbers its requests. A leader serves a read once a follower has
 * echoed a number from after the read began. The bug is that a restart resets the numbers, and that the
 * rejection of a request from an earlier term echoes its number too.
 */
const reusesRequestNumbers = () => {
  const core = coreAdapter({ grain: 'step' })
  const counters = new Map<string, { sent: number; echoed: number }>()
  let reads = 0
  return (line: string): string => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent & { message?: Numbered } }
    const response = JSON.parse(core(line)) as { state?: ObservedState; sent?: Numbered[] }
    if (event === undefined) counters.clear()
    if (event === undefined || response.state === undefined) return JSON.stringify(response)
    const { server, action, message, crash } = event
    const own = counters.get(server) ?? { sent: 0, echoed: 0 }
    counters.set(server, own)
    if (action === 'HandleAppendEntriesResponse' && message?.term === response.state.currentTerm)
      own.echoed = Math.max(own.echoed, message?.note ?? 0)
    if (response.state.role !== 'Leader') own.echoed = 0
    const begun = action === 'BeginReadRound' ? [String(++reads)] : []
    const served = own.echoed > own.sent ? begun : []
    const number = action === 'HandleAppendEntriesRequest' ? message?.note : ++own.sent
    if (action === 'Restart' || crash !== undefined) counters.delete(server)
    const sent = response.sent?.map((each) => ({ ...each, note: number }))
    return JSON.stringify({ ...response, sent, reads: { begun, served } })
  }
}

test("the search holds a request across its sender's restart and reelection, and then reads at the deposed leader", async (t) => {
  // The bug also shows in reads that are not stale yet, which need no deposed leader.
  const policy = { accept: ['ServeRead.unconfirmed'] }
  const run = await search(reusesRequestNumbers(), ['LeaderNoOp', 'ReadIndex'], 3, policy)
  t.is(run.failure && failureName(run.failure), 'ReadFreshness')
})
