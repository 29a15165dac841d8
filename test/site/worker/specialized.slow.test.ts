/** Compares the rule panel's specialized versions of Raft with the full sources. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { attemptIn } from '../../../docs/site/playground/AttemptedAction.ts'
import { counterpartOf } from '../../../docs/site/playground/CoreSource.ts'
import { mainActionOf, stepActions } from '../../../docs/site/playground/StepActions.ts'
import { createExplainer } from '../../../docs/site/worker/Explainer.ts'
import {
  specializedFileOf,
  type SpecializedRaft,
} from '../../../docs/site/worker/SpecializedRaft.ts'
import { lessonRuns, writeSpecializedRaft } from '../../../scripts/site/Specialize.ts'
import { hasRule } from '../../../src/mapping/Correspondence.ts'

test.before(writeSpecializedRaft)

const explain = createExplainer((options) => {
  const text = readFileSync(`build/specialized/${specializedFileOf(options)}`, 'utf8')
  return Promise.resolve(JSON.parse(text) as SpecializedRaft)
})
const explainInFull = createExplainer(() => Promise.resolve(undefined))

/** The full specification is slow, so it confirms each outcome once per set of options. */
const compared = new Set<string>()

for (const [name, run] of lessonRuns())
  test.serial(`Raft with the options of ${name} explains each of its steps`, async (t) => {
    const steps = run.slice(1).map((after, k) => stepActions(run[k] ?? after, after))
    // Explain the main action of every step, and one instance of each other action.
    const onePerAction = new Map(steps.flat().map((tried) => [tried.action.action, tried])).values()
    const attempts = new Set([
      ...steps.flatMap((step) => mainActionOf(step) ?? []),
      ...onePerAction,
    ])
    // An exercise may start without any steps, but its cluster can always restart a server.
    const [{ cluster }] = run
    const restart = attemptIn(cluster, { action: 'Restart', i: cluster.constants.servers[0] ?? '' })
    for (const tried of [restart, ...attempts]) {
      const { action } = tried.action
      const { isEnabled, sources, specialized } = await explain(tried)
      t.truthy(specialized, action)
      t.is(sources[0]?.name, action)
      const key = JSON.stringify([specialized?.options, action, isEnabled])
      if (!compared.has(key)) t.is(isEnabled, (await explainInFull(tried)).isEnabled, action)
      compared.add(key)
      const code = sources.map((source) => counterpartOf(specialized?.core ?? '', source.name))
      t.is(code[0] !== undefined, hasRule(tried.action), action)
      const shown = [...code, ...sources.flatMap(({ lines }) => lines)].join('\n')
      t.notRegex(shown, /\boptions\.|\bOptions\b/)
    }
  })
