/** Tests that the trace viewer's panel shows the action and the conditions that matter. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { openedAction } from '../../../docs/site/dropATrace/StepCaption.ts'
import { decidingConditions } from '../../../docs/site/playground/Decision.ts'
import { explainAction } from '../../../docs/site/worker/ActionExplanation.ts'
import { drawnRunOf } from './checkOnSite.ts'

/** The leader commits in the line that receives a response, without naming AdvanceCommitIndex. */
const TRACE = readFileSync('traces/examples/old-term-committed.ndjson', 'utf8').replace(
  /0\}\}\n.*"AdvanceCommitIndex".*/,
  '1}}',
)

/** Returns the action that opens at the failing step, and a function that explains an action there. */
const failingStepOf = async (trace: string) => {
  const { recent, marks, failing = -1, conditions } = await drawnRunOf(trace)
  const step = recent.steps[failing]
  if (step === undefined) throw new Error('expected a failing step')
  const explain = (name: string) =>
    explainAction(
      recent.attempt(
        failing,
        step.tried.findIndex(({ action }) => action === name),
      ),
    )
  return { opened: openedAction(step, marks[failing] ?? []), explain, conditions }
}

test('the panel opens the action with the false condition of the verdict', async (t) => {
  const { opened, explain, conditions } = await failingStepOf(TRACE)
  t.is(opened, 'AdvanceCommitIndex')
  const stated = [{ text: 'TermAt(i, N) = currentTerm[i]' }]
  t.like(conditions, stated)
  t.like(decidingConditions(explain('AdvanceCommitIndex')), stated)
})

test('the panel has the condition on read rounds only if the run has reads', async (t) => {
  const branchesWith = async (options: readonly string[]) => {
    const [header = '', ...lines] = TRACE.split('\n')
    const declared = JSON.stringify({ ...(JSON.parse(header) as object), options })
    const { explain } = await failingStepOf([declared, ...lines].join('\n'))
    return explain('HandleAppendEntriesResponse').branches.map(({ text }) => text)
  }
  t.deepEqual(await branchesWith([]), ['success'])
  t.deepEqual(await branchesWith(['ReadIndex']), ['success', 'counts /\\ Confirms(m, i)'])
})
