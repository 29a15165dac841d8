/** Tests `fuzz` on a Raft that syncs a request in parts, and acknowledges it in the request's term afterward. */
import test from 'ava'
import { searchPlans } from '../../src/fuzz/search/Plans.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import { isFullRun, sweep } from '../Sweep.ts'
import { coreAdapter } from './coreAdapter.ts'
import { coreSubject, outcomesFor } from './gallery/coreSubject.ts'
import { runOn } from './Runs.ts'

test('a follower that acknowledges a write late, in its old term, passes the gallery tests for that', async (t) => {
  const subject = coreSubject({ releases: 'after the write' })
  t.deepEqual(
    await outcomesFor(subject, 'NewTermReleasesAcknowledgment', 'AcknowledgmentGetsNewTerm'),
    ['not affected', 'not affected'],
  )
})

test('the search finds no fault in late acknowledgments and partial syncs', async (t) => {
  const respond = coreAdapter({ grain: 'step', releases: 'after the write' })
  const space = { sizes: [3, 5], features: new Map(), required: ['AsynchronousStorage'] } as const
  const seen = new Set<string>()
  const plans = searchPlans(1, space, new Map())
  for (const plan of sweep(
    Array.from({ length: 12 }, () => plans.next().value),
    2,
  )) {
    const { failure, results } = await runOn(respond, plan)
    t.is(failure && failureName(failure), undefined)
    for (const { name } of results?.conformance?.deviations ?? []) seen.add(name)
  }
  if (isFullRun) t.true(seen.has('acknowledged-late') && seen.has('write-partly-completed'))
})
