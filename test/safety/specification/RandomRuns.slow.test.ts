/** The safety monitor finds no violation in a run that follows every rule of the specification. */
import test from 'ava'
import deepEqual from 'deep-eql'
import { thin } from '../adversary/thin.ts'
import { monitorLines } from '../ScriptedTraces.ts'
import { nightlyOr } from '../../Sweep.ts'
import { loadRandomRunModel, randomRuleRun } from './RandomRuns.ts'
import type { RuleRun } from './RuleState.ts'
import { reportedRules, toTrace } from './toTrace.ts'

const SEEDS = Array.from({ length: nightlyOr(40, 16) }, (_, seed) => seed)
const THINNED_COPIES = 4

const THREE = 'Server = {"s1", "s2", "s3"}'
const FOUR = 'Server = {"s1", "s2", "s3", "s4"}'
const ON_APPEND = 'ConfigurationAppliedLate = FALSE'
const CHANGES = 'Configurations <- SimpleOrJoint'

const MODELS = {
  'three fixed voters': `${THREE} ${ON_APPEND}`,
  'four fixed voters, two of which can commit': `${FOUR} ${ON_APPEND} MembershipIsFixed = TRUE`,
  'changes that take effect when appended': `${FOUR} ${CHANGES} ${ON_APPEND}`,
  'changes that take effect when committed': `${FOUR} ${CHANGES} ConfigurationAppliedLate = TRUE`,
}

const commitsInSeveralTerms = ({ states }: RuleRun): boolean =>
  states.some(({ leaderCommit }) => leaderCommit.filter((index) => index > 0).length > 1)

const replacesAnEntry = ({ states }: RuleRun): boolean =>
  states.some(({ log }, k) =>
    Object.entries(states[k - 1]?.log ?? {}).some(([server, before]) =>
      log[server]?.some((entry, n) => n < before.length && !deepEqual(entry, before[n])),
    ),
  )

const commitsTwoChanges = ({ states }: RuleRun): boolean =>
  states.some(({ leaderLog, leaderCommit }) =>
    leaderLog.some(
      (log, k) => log.slice(0, leaderCommit[k]).filter((entry) => entry.configuration).length > 1,
    ),
  )

const servesARead = (run: RuleRun): boolean =>
  toTrace(run).lines.some(({ action }) => action === 'ServeLeaseRead')

/** Returns the goals that fewer than a quarter of the runs reach. */
const rareGoals = (runs: readonly RuleRun[], constants: string): readonly string[] =>
  [commitsInSeveralTerms, replacesAnEntry, servesARead]
    .concat(constants.includes(CHANGES) ? [commitsTwoChanges] : [])
    .filter((goal) => runs.filter(goal).length < runs.length / 4)
    .map(({ name }) => name)

for (const [name, constants] of Object.entries(MODELS)) {
  test(`fully logged runs with ${name} have no violation`, async (t) => {
    const model = await loadRandomRunModel(`${constants} OnlyUsualSteps = FALSE`)
    const runs = SEEDS.map((seed) => randomRuleRun(model, seed))
    t.deepEqual(rareGoals(runs, constants), [])
    for (const [seed, run] of runs.entries()) {
      const { header, lines } = toTrace(run)
      const { violations, safety } = monitorLines(lines, header)
      t.deepEqual(violations, [], `seed ${seed}`)
      if (commitsInSeveralTerms(run)) t.is(safety, 'no violation found', `seed ${seed}`)
    }
  })

  test(`partly logged runs with ${name} have no violation`, async (t) => {
    const model = await loadRandomRunModel(`${constants} OnlyUsualSteps = TRUE`)
    const runs = SEEDS.map((seed) => randomRuleRun(model, seed))
    t.deepEqual(rareGoals(runs, constants), [])
    for (const [seed, trace] of runs.map(toTrace).entries())
      for (let copy = 0; copy < THINNED_COPIES; copy++) {
        const thinned = thin(trace, seed * THINNED_COPIES + copy)
        t.deepEqual(reportedRules(thinned), [], `seed ${seed}, copy ${copy}`)
      }
  })
}
