/** Tests a Raft whose sole voter elects itself as it starts. */
import test from 'ava'
import type { RunPlan } from '../../../src/fuzz/AdapterRun.ts'
import { recordedSchedule } from '../../../src/fuzz/RecordedSchedule.ts'
import { electionAction, type ScheduleView } from '../../../src/fuzz/Schedule.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import type { AdapterInput } from '../../../src/trace/Adapter.ts'
import { checkedRunOf, failuresOf } from '../../check/TestTraces.ts'
import { electingAtStart } from '../../fuzz/electingAtStart.ts'
import { runOn } from '../../fuzz/Runs.ts'
import { nightlyOr, slowTest } from '../../Sweep.ts'
import { basic, fuzzOn, type Responder, savedRun, searchOnly, traceOf } from './fuzzOn.ts'

type Step = Omit<AdapterInput, 'server'>

const MEMBERSHIP = ['LeaderNoOp', 'SingleServerChanges'] as const
const LEASES = ['CheckQuorum', 'ReadIndex', 'LeaseRead'] as const
const OPTION_SETS: readonly (readonly OptionName[])[] = [
  MEMBERSHIP,
  [...MEMBERSHIP, 'PreVote'],
  [...MEMBERSHIP, ...LEASES],
  [...MEMBERSHIP, 'PreVote', ...LEASES],
]

const RESTART: Step = { action: 'Restart' }
const COMMAND: Step = { action: 'ClientRequest', args: { v: 'x' } }

/** Returns the first timer that fires on a new follower. */
const firstTimer = (view: ScheduleView): Step => ({
  action: view.options.LeaseRead ? 'LeaderContactLapsed' : electionAction(view),
})

const SCRIPTS: Readonly<Record<string, (timer: Step) => readonly Step[]>> = {
  'a timer': (timer) => [timer, COMMAND],
  'a restart': () => [RESTART, COMMAND],
  'a crash in its first step': (timer) => [{ ...timer, crash: 1 }, COMMAND],
  'crashes while it has a learner': (timer) => [
    timer,
    { action: 'AddLearner', args: { j: 's2' } },
    RESTART,
    { ...COMMAND, crash: 0 },
    { ...COMMAND, crash: 9 },
  ],
}

const planOf = (
  options: readonly OptionName[],
  script: (timer: Step) => readonly Step[],
): RunPlan => ({
  cluster: { servers: ['s1', 's2'], initialVoters: ['s1'], options },
  mode: 'recovery',
  *schedule(view) {
    for (const step of script(firstTimer(view))) yield { server: 's1', ...step }
    return 0
  },
})

for (const options of OPTION_SETS) {
  for (const [name, script] of Object.entries(SCRIPTS))
    test(`an election during init passes and replays after ${name}, with ${options.join(', ')}`, async (t) => {
      const plan = planOf(options, script)
      const run = await runOn(electingAtStart({}), plan)
      t.like(run, { failure: undefined, hasRecovered: true })
      t.deepEqual(failuresOf(await checkedRunOf([run.header, ...run.lines])), [])
      const schedule = recordedSchedule(run.lines.slice(0, run.scheduled))
      const replay = await runOn(electingAtStart({}), { ...plan, schedule })
      t.deepEqual([replay.skipped, replay.lines], [0, run.lines])
    })

  slowTest(`the search passes such a sole voter with ${options.join(', ')}`, async (t) => {
    const { code, stdout } = await fuzzOn(
      electingAtStart({ options }),
      searchOnly(nightlyOr(30, 6)),
    )
    t.is(code, 0, stdout)
  })
}

const headlineOf = (report: string) => /:\d+: .*/.exec(report)?.[0] ?? report

const ALONE = { servers: ['s1'], complete: ['steps', 'received'] }

test('a finding after an election during init replays, and passes once it is fixed', async (t) => {
  const options = ['LeaderNoOp', ...LEASES] as const
  const losingEntries = (): Responder => {
    const respond = electingAtStart({ options })
    return (line) =>
      line.includes('"Restart"')
        ? respond(line).replace(
            '"log":[{"term":1,"value":null},',
            '"log":[{"term":2,"value":null},',
          )
        : respond(line)
  }
  const flags = ['run.ndjson', '--fail-fast']
  const given = traceOf({ ...ALONE, options }, { server: 's1', ...RESTART })
  const found = await fuzzOn(losingEntries(), flags, given)
  const saved = savedRun(found.files)
  t.is(found.code, 1)
  t.regex(saved['run.ndjson'], /"duringInit":true/)
  const again = await fuzzOn(losingEntries(), flags, saved)
  t.is(again.code, 1)
  t.is(headlineOf(again.stdout), headlineOf(found.stdout))
  const fixed = await fuzzOn(electingAtStart({ options }), flags, saved)
  t.is(fixed.code, 0, fixed.stdout)
})

test('a first restart that only raises the term is not taken for an election', async (t) => {
  const core = basic()
  const raisesTerm: Responder = (line) => core(line).replace('"currentTerm":0', '"currentTerm":1')
  const plan = { ...planOf([], () => [RESTART]), cluster: { servers: ['s1'], options: [] } }
  const { failure, lines } = await runOn(raisesTerm, plan)
  t.deepEqual(failure, { kind: 'checked', names: ['stepped-down-without-cause'] })
  t.is(lines.length, 1)
})

test('a sole voter that refuses its first timer is told to report its state', async (t) => {
  const reportOn = async (servers: readonly string[]) => {
    const core = basic()
    const refuses: Responder = (line) =>
      line.includes('"Timeout"') ? '{"refused":"already the leader"}' : core(line)
    const given = traceOf({ servers }, { server: 's1', action: 'Timeout' })
    return (await fuzzOn(refuses, ['run.ndjson', '--fail-fast'], given)).stdout
  }
  t.regex(await reportOn(['s1']), /s1 rejected Timeout.*report its state/s)
  t.notRegex(await reportOn(['s1', 's2']), /report its state/)
})
