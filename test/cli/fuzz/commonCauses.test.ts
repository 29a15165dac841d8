/** Tests the advice for the designs with which a first adapter often fails. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { mutants } from '../../../scripts/mutants/mutants.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { AdvanceCommitIndex } from '../../../src/raft/Commitment.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { BecomeLeader } from '../../../src/raft/LeaderElection.ts'
import type { Rule } from '../../../src/raft/Rule.ts'
import { configurationUpTo } from '../../../src/raft/ServerConfiguration.ts'
import { slowTest } from '../../Sweep.ts'
import { basic, firstIn, fuzzOn, type Responder, searchOnly, traceOf } from './fuzzOn.ts'

/** The advice with which a summary names each common cause of a failed first run. */
const COMMON_CAUSES = {
  PreVote: /add PreVote to the adapter's options/,
  ConfigurationAppliedLate: /add ConfigurationAppliedLate to the adapter's options/,
  negative: /reported -1 for an empty log/,
  alone: /A cluster of one made no progress/,
  shortened: /a request that fuzz had shortened/,
}

const summaryOf = (report: string): string => /^.*: \d+ findings?\b[^]*/m.exec(report)?.[0] ?? ''

const causesIn = (report: string): readonly string[] =>
  Object.entries(COMMON_CAUSES).flatMap(([name, advice]) => (advice.test(report) ? name : []))

const replay = (respond: Responder, name: string) =>
  fuzzOn(respond, ['run.ndjson'], {
    'run.ndjson': readFileSync(`traces/golden/${name}.ndjson`, 'utf8'),
  })

/** Returns an adapter that reports the configuration which its server has applied. */
const applying = (options: readonly OptionName[]): Responder =>
  basic({
    options,
    hasOneTimer: true,
    show: (state, s) => ({ ...state, configuration: configurationUpTo(s, s.lastApplied) }),
  })

/** Returns an adapter whose Raft has all of the options, but that does not list the first. */
const omitting = (...options: readonly OptionName[]): Responder => {
  const core = applying(options)
  const listed = `"options":${JSON.stringify(options.slice(1))}`
  return (line) => core(line).replace(/"options":\[.*?]/, listed)
}

/** Returns an adapter that reports -1 instead of 0 in one field. */
const negative = (field: string): Responder => {
  const core = basic()
  return (line) => core(line.replaceAll(':-1', ':0')).replaceAll(`"${field}":0`, `"${field}":-1`)
}

const exceptAlone =
  <A>(rule: Rule<A>): Rule<A> =>
  (constants, s, args) =>
    constants.servers.length === 1 ? none : rule(constants, s, args)

const alone = (respond: Responder) =>
  fuzzOn(
    respond,
    ['run.ndjson'],
    traceOf(
      { servers: ['s1'] },
      { server: 's1', action: 'Timeout' },
      { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
    ),
  )

const mutant = (name: string): Rules => mutants.find((it) => it.name === name)?.replaces ?? {}

const CASES: readonly (readonly [
  name: string,
  cause: keyof typeof COMMON_CAUSES,
  run: () => ReturnType<typeof fuzzOn>,
])[] = [
  ['an unlisted PreVote', 'PreVote', () => fuzzOn(omitting('PreVote'), searchOnly(1))],
  [
    'an unlisted ConfigurationAppliedLate',
    'ConfigurationAppliedLate',
    () => replay(omitting('ConfigurationAppliedLate', 'SingleServerChanges'), 'membership/learner'),
  ],
  ...['lastLogIndex', 'lastLogTerm', 'prevLogTerm', 'commitIndex'].map(
    (field) => [`-1 as ${field}`, 'negative', () => fuzzOn(negative(field), firstIn(1))] as const,
  ),
  [
    'a cluster of one that waits for votes',
    'alone',
    () => alone(basic({ rules: { BecomeLeader: exceptAlone(BecomeLeader) } })),
  ],
  [
    'a cluster of one that waits for acknowledgments',
    'alone',
    () => alone(basic({ rules: { AdvanceCommitIndex: exceptAlone(AdvanceCommitIndex) } })),
  ],
  [
    'a follower that relies on whole requests',
    'shortened',
    () =>
      replay(
        basic({ rules: mutant('FollowerCommitsPastLastNewEntry') }),
        'replication/commit-beyond-request',
      ),
  ],
]

for (const [name, cause, run] of CASES)
  test(`the summary names ${name}, and does not offer --accept`, async (t) => {
    const { code, stdout, stderr } = await run()
    t.is(code, 1, stderr)
    t.deepEqual(causesIn(summaryOf(stdout)), [cause], stdout)
    t.notRegex(summaryOf(stdout), /--accept/)
  })

slowTest('a bug in every cluster is not blamed on the size that it shrinks to', async (t) => {
  const { stdout } = await fuzzOn(basic({ rules: { AdvanceCommitIndex: () => none } }), firstIn(1))
  t.regex(stdout, /The cluster has 1 server/)
  t.deepEqual(causesIn(stdout), [])
})

slowTest('a cluster of one is also named if the Raft has membership changes', async (t) => {
  const waits: Rules = {
    AdvanceCommitIndex: (constants, s, args) =>
      configurationUpTo(s, s.log.length).voters.length === 1
        ? none
        : AdvanceCommitIndex(constants, s, args),
  }
  const options = ['SingleServerChanges'] as const
  const { stdout } = await fuzzOn(basic({ options, rules: waits }), [
    ...firstIn(100),
    '--seed',
    '2',
  ])
  t.deepEqual(causesIn(summaryOf(stdout)), ['alone'], stdout)
})

test('a sole voter that has added another voter is not called a cluster of one', async (t) => {
  const options = ['JointConsensus'] as const
  const core = basic({ options })
  const { stdout } = await fuzzOn(
    (line) => (line.includes('HandleAppendEntriesRequest') ? '{"lost":"dropped"}' : core(line)),
    ['run.ndjson'],
    traceOf(
      { servers: ['s1', 's2'], initialVoters: ['s1'], options },
      { server: 's1', action: 'Timeout' },
      { server: 's1', action: 'ChangeConfiguration', args: { newVoters: ['s1', 's2'] } },
    ),
  )
  t.regex(stdout, /the cluster is stuck: leader s1 does not commit/)
  t.deepEqual(causesIn(stdout), [])
})

test('an option that the adapter lists is not suggested', async (t) => {
  const options = ['SingleServerChanges', 'ConfigurationAppliedLate'] as const
  const core = applying(options)
  const crashing: Responder = (line) => {
    if (line.includes('"configuration"')) throw new Error('cannot decode the entry')
    return core(line)
  }
  const { code, stdout } = await fuzzOn(crashing, ['--only', 'gallery', '--fail-fast'])
  t.is(code, 1)
  t.deepEqual(causesIn(stdout), [])
})

test('a refused command gets a next step, even from a sole voter', async (t) => {
  const core = basic()
  const { stdout } = await alone((line) =>
    line.includes('ClientRequest') ? '{"refused":"busy"}' : core(line),
  )
  t.regex(stdout, /add ClientRequest to "mayDecline"/)
})

const FIRST_TIMERS: Readonly<Record<string, readonly OptionName[]>> = {
  BecomePreCandidate: ['PreVote'],
  LeaderContactLapsed: ['CheckQuorum', 'ReadIndex', 'LeaseRead'],
}

for (const [action, options] of Object.entries(FIRST_TIMERS))
  test(`a sole voter that refuses ${action} is told to report its state`, async (t) => {
    const core = basic({ options })
    const { stdout } = await fuzzOn(
      (line) => (line.includes(`"action":"${action}"`) ? '{"refused":"leader"}' : core(line)),
      ['run.ndjson', '--fail-fast'],
      traceOf({ servers: ['s1'], options }, { server: 's1', action }),
    )
    t.regex(stdout, /report its state instead of refusing a timer/)
    t.notRegex(stdout, /mayDecline/)
  })

test('different digests get no advice on threads, which an adapter does not have', async (t) => {
  const core = basic()
  let steps = 0
  const { stdout } = await alone((line) =>
    core(line).replace(
      /"lastApplied":\d+(.*)"sent":/,
      `"lastApplied":0$1"digest":"${steps++}","sent":`,
    ),
  )
  t.regex(stdout, /violates StateMachineDigest/)
  t.notRegex(stdout, /thread/)
})
