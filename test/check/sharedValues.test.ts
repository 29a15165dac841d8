/** Checkers of one cluster share their values, and none may free those of another that is only waiting. */
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { createChecker } from '../../src/check/Checker.ts'
import { createVocabulary } from '../../src/check/observed/Vocabulary.ts'
import { checkRuns } from '../../src/check/runs/checkRuns.ts'
import { textSource } from '../../src/check/runs/TraceSources.ts'
import { defaultLimits } from '../../src/check/state/CheckerState.ts'
import { searchPlans } from '../../src/fuzz/search/Plans.ts'
import { headerOf as headerOfCluster } from '../../src/fuzz/Transcript.ts'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { defaultConfig } from '../../src/sim/Config.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import type { TraceHeader } from '../../src/trace/RaftTrace.ts'
import { coreAdapter } from '../fuzz/coreAdapter.ts'
import { runOn, specFor } from '../fuzz/Runs.ts'
import { slowTest } from '../Sweep.ts'
import { checkedRunOf, validTrace } from './TestTraces.ts'

/** Runs another checker of the same cluster, with enough garbage that it collects. */
const collectElsewhere = (header: TraceHeader): undefined => {
  const spec = specFor(header)
  const size = 2 * spec.interner.size()
  for (let k = 0; spec.interner.size() < size; k++) spec.interner.set([-1, k])
  const line = { server: header.servers[0] ?? '', action: 'Restart' } as const
  createChecker(spec, header, { ...defaultLimits, values: 1 }).advance({ line, number: 2 })
  if (spec.interner.size() >= size) throw new Error('the other checker did not collect')
}

const textOf = (lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('')

const simulated = (seed: number, steps: number) => {
  const config = { ...defaultConfig, seed, steps }
  return {
    header: headerOf(config, { name: 'simulator' }),
    lines: Array.from(simulate(config), ({ line }) => line),
  }
}

test.serial('a run keeps its result if another checker collects between its lines', async (t) => {
  for (const seed of [0, 1, 2, 3]) {
    const { header, lines } = validTrace(seed)
    // A merge of lines without messages looks ahead and backtracks.
    const perServer = header.servers.map((id) => {
      const own = lines.filter(({ server }) => server === id)
      return textSource(id, textOf([header, ...own.map(({ message: _, ...line }) => line)]))
    })
    for (const sources of [[textSource('all', textOf([header, ...lines]))], perServer]) {
      const conformanceWith = async (pause: () => undefined) => {
        const runs = await checkRuns(sources, { pause })
        const checked = E.isRight(runs) ? await runs.right[0]?.check() : undefined
        return checked && E.isRight(checked) ? checked.right.conformance : undefined
      }
      const alone = await conformanceWith(() => undefined)
      t.is(alone?.conformance, 'conforms', `seed ${seed}`)
      t.deepEqual(await conformanceWith(() => collectElsewhere(header)), alone, `seed ${seed}`)
    }
  }
})

test.serial('a run of fuzz passes if another job collects between its steps', async (t) => {
  const { value: plan } = searchPlans(
    1,
    { sizes: [3], features: new Map(), required: [] },
    new Map(),
  ).next()
  const core = coreAdapter({ grain: 'step' })
  const run = await runOn((request) => {
    collectElsewhere(headerOfCluster(plan.cluster))
    return core(request)
  }, plan)
  t.like(run, { failure: undefined, results: { conformance: { conformance: 'conforms' } } })
})

test.serial('the values of a finished run are freed', async (t) => {
  const { header, lines } = simulated(1, 300)
  const { interner } = specFor(header)
  const logged = lines.flatMap(({ state }) => state?.logTail?.entries ?? [])
  const entryInLog = () => createVocabulary(interner, header.servers).observedEntry(logged[0] ?? {})
  await checkedRunOf([header, ...lines])
  const entry = entryInLog()
  collectElsewhere(header)
  t.true(logged.length > 0)
  t.false(entryInLog() === entry)
})

slowTest('concurrent calls of checkTrace pass correct traces', async (t) => {
  const traces = [1, 2, 3].map((seed) => simulated(seed, 4000))
  const results = await Promise.all(
    traces.map(({ header, lines }) => checkTrace(textOf([header, ...lines]))),
  )
  t.deepEqual(
    results.map(({ verdict }) => verdict),
    ['passed', 'passed', 'passed'],
  )
})
