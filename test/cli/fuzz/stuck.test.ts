import { readFileSync } from 'node:fs'
import test from 'ava'
import { headerOf } from '../../../src/fuzz/Transcript.ts'
import { serverIds } from '../../../src/sim/Config.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { coreAdapter, type CoreAdapterOptions } from '../../fuzz/coreAdapter.ts'
import { basic, fuzzOn, type Responder, savedRun, traceOf } from './fuzzOn.ts'

test('the report of a stuck cluster says which servers were down and which links were cut', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  const neverStepsDown = (line: string): string =>
    line.includes('"QuorumContactLapsed"')
      ? '{"refused":"not implemented"}'
      : core(line).replace('"ready":true', '$&,"mayDecline":["QuorumContactLapsed"]')
  const header = headerOf({ servers: serverIds(3), options: ['PreVote', 'CheckQuorum'] })
  const run = [header, { server: 's1', action: 'Restart' }].map((it) => `${JSON.stringify(it)}\n`)
  const { code, stdout } = await fuzzOn(neverStepsDown, ['run.ndjson', '--verbose'], {
    'run.ndjson': run.join(''),
  })
  t.is(code, 1)
  t.regex(stdout, /: the cluster is stuck: leader s2 hears from no quorum, but is not replaced\n/)
  t.regex(stdout, /From line 3, only s1 is down and no link is cut\.\n/)
  const [, line = ''] =
    /From line (\d+), every server is up and the links s2->s1, s1->s2, and s3->s2 are cut\./.exec(
      stdout,
    ) ?? []
  // Each phase with a leader begins with a command.
  t.regex(stdout, new RegExp(`\\n +${line} .* ClientRequest final-1-2`))
})

const electionIn = (size: number) =>
  traceOf({ servers: serverIds(size) }, { server: 's1', action: 'Timeout' })

test('the report of a stuck cluster names the messages that the adapter dropped', async (t) => {
  const core = basic()
  const dropping: Responder = (line) =>
    line.includes('HandleAppendEntriesRequest') ? '{"lost":"dropped"}' : core(line)
  const { stdout } = await fuzzOn(dropping, ['run.ndjson'], electionIn(2))
  t.regex(stdout, /stuck[^]*\d+ messages as "lost" during the recovery \(AppendEntriesRequest\)/)
})

/** Returns an adapter for one server, which commits only when its heartbeat timer fires. */
const committingLate = (mayDecline: readonly string[]): Responder => {
  const does = ['UpdateTerm', 'BecomeLeader', 'AdvanceCommitIndex', 'ApplyEntry', 'AppendEntries']
  let log: object[] = []
  let commitIndex = 0
  return (line) => {
    const { event } = JSON.parse(line) as { event?: { action: string; args: { v: string } } }
    if (event === undefined) {
      log = []
      commitIndex = 0
      return JSON.stringify({ ready: true, does, mayDecline })
    }
    if (event.action === 'ClientRequest') log.push({ term: 1, value: event.args.v })
    if (event.action === 'AppendEntries') commitIndex = log.length
    const state = { role: 'Leader', currentTerm: 1, log, commitIndex, lastApplied: commitIndex }
    return JSON.stringify({ state, sent: [], timers: ['heartbeat'] })
  }
}

test('a lone leader that commits on its heartbeat passes once it follows the advice', async (t) => {
  const first = await fuzzOn(committingLate([]), ['run.ndjson'], electionIn(1))
  t.regex(first.stdout, /AdvanceCommitIndex only later by design, add the action to "mayDecline"/)
  const { code, stdout } = await fuzzOn(
    committingLate(['AdvanceCommitIndex']),
    ['run.ndjson'],
    electionIn(1),
  )
  t.is(code, 0, stdout)
  t.regex(stdout, /1 of 1 run ended with a commit/)
})

/** Drops every message, and reports the state that `show` returns. */
const deaf = (show: NonNullable<CoreAdapterOptions['show']>): Responder => {
  const core = basic({ show })
  return (line) => (line.includes('"message"') ? '{"lost":"deaf"}' : core(line))
}

const withoutRole = ({ role: _role, ...state }: ObservedState): ObservedState => state
const UNSEEN = /inconclusive: .*do not show that the cluster recovers.* role, commitIndex/

test('a golden replay is inconclusive if the responses can hide a stuck cluster', async (t) => {
  const paths = ['single-server', 'split-vote', 'first-leader'].map(
    (name) => `traces/golden/elections/${name}.ndjson`,
  )
  const files = Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'utf8')]))
  // An encoder that omits zeros shows only the recovery of the single server.
  const withoutZero = ({ commitIndex, ...state }: ObservedState): ObservedState =>
    commitIndex ? { ...state, commitIndex } : state
  for (const show of [withoutRole, withoutZero]) {
    const { code, stdout } = await fuzzOn(deaf(show), paths, files)
    t.is(code, 3)
    t.regex(stdout, UNSEEN)
  }
  t.like(await fuzzOn(basic(), paths, files), { code: 0 })
})

test('a saved run of a stuck cluster passes only once the responses show a recovery', async (t) => {
  const first = await fuzzOn(
    deaf((state) => state),
    ['run.ndjson'],
    electionIn(3),
  )
  t.regex(first.stdout, /the cluster is stuck/)
  const replay = (adapter: Responder) => fuzzOn(adapter, ['run.ndjson'], savedRun(first.files))
  t.regex((await replay(deaf(withoutRole))).stdout, UNSEEN)
  t.like(await replay(basic()), { code: 0 })
})

test('a report with several findings has one replay command, and calls none of them accepted', async (t) => {
  const late = committingLate([])
  const faulty: Responder = (line) => late(line).replace('"role"', '"votedFor":null,$&')
  const { stdout } = await fuzzOn(faulty, ['run.ndjson', '--verbose'], electionIn(1))
  t.regex(stdout, /: \d+ findings/)
  t.is(stdout.match(/Replay it/g)?.length, 1)
  t.notRegex(stdout, /^ +(accepted|waived)/im)
})
