/** Tests the progress tracker on whole runs: saved traces, correct simulations and faulty ones. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { actions, type Rules } from '../../src/raft/Actions.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { defaultConfig } from '../../src/sim/Config.ts'
import { thin } from '../safety/adversary/thin.ts'
import { checkedRunOf } from '../check/TestTraces.ts'
import { sweepSize } from '../Sweep.ts'
import { firstWarningOf, progressOf, simulatedTrace, variedConfig } from './CorrectRuns.ts'

const progressIn = async (path: string) =>
  (await checkedRunOf(readFileSync(path, 'utf8'), { safetyOnly: true })).progress

const STUCK = { 'same-batch': ['s3 48'], 'no-snapshot': ['s3 18'], 'no-flush': ['s2 22', 's3 24'] }

for (const [name, expected] of Object.entries(STUCK))
  test(`${name} names the stuck followers, and its fixed twin has no stall`, async (t) => {
    const { warnings } = await progressIn(`traces/progress/${name}-stuck.ndjson`)
    t.deepEqual(
      warnings.map((w) => w.kind === 'follower-stuck' && `${w.follower} ${w.since.line}`),
      expected,
    )
    t.is((await progressIn(`traces/progress/${name}-fixed.ndjson`)).progress, 'no stall found')
  })

test('a stale response from before a server rejoined stalls replication, but is safe', async (t) => {
  for (const [twin, expected] of [
    ['stuck', ['follower-stuck']],
    ['fixed', []],
  ] as const) {
    const trace = readFileSync(`test/progress/rejoin-${twin}.ndjson`, 'utf8')
    const { safety, progress } = await checkedRunOf(trace, { safetyOnly: true })
    t.is(safety.safety, 'no violation found')
    t.deepEqual(
      progress.warnings.map(({ kind }) => kind),
      [...expected],
    )
  }
})

test('no saved trace of a library has a warning', async (t) => {
  for (const file of readdirSync('traces/libraries').filter((name) => name.endsWith('.ndjson')))
    t.deepEqual((await progressIn(`traces/libraries/${file}`)).warnings, [], file)
})

test('correct runs have no warning after any line, whether full or thinned', (t) => {
  for (let seed = 0; seed < sweepSize(8, 1); seed++) {
    const trace = simulatedTrace(variedConfig(seed, 800))
    t.is(firstWarningOf(trace), undefined, `seed ${seed}`)
    t.is(firstWarningOf(thin(trace, seed)), undefined, `seed ${seed}, thinned`)
  }
})

const calm = { ...defaultConfig, servers: 3, voters: 3, steps: 300, crash: 0 }

const stopsCommitting: Rules = {
  AdvanceCommitIndex: (constants, s, label) =>
    label.N > 2 ? none : actions.AdvanceCommitIndex.rule(constants, s, label),
}

test('a core whose candidates never win has failed elections', (t) => {
  const { warnings } = progressOf(
    simulatedTrace({ ...calm, steps: 600 }, { BecomeLeader: () => none }),
  )
  t.like(warnings, [{ kind: 'elections-fail' }])
})

for (const options of [[], ['JointConsensus'], ['AsynchronousStorage']] as const)
  test(`a core that stops committing has a stalled commit with the options [${options.join()}]`, (t) => {
    const config = { ...calm, options: optionsNamed(options) }
    const { warnings } = progressOf(simulatedTrace(config, stopsCommitting))
    t.like(warnings, [{ kind: 'commit-stalled', commitIndex: 2, committable: 3 }])
    t.is(warnings.length, 1)
    t.is(progressOf(simulatedTrace(config)).progress, 'no stall found')
  })
