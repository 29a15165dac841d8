/** Tests that a report points to the order of writes only if the failure needs a crash within a step. */
import test from 'ava'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { shrinkRun } from '../../src/fuzz/Shrink.ts'
import { showFinding } from '../../src/report/FuzzFinding.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { coreAdapter } from './coreAdapter.ts'
import { harnessFor, replayOf, runOn } from './Runs.ts'

const timeout: TraceLine = { server: 's1', action: 'Timeout' }
const request: TraceLine = { server: 's2', message: { type: 'RequestVoteRequest', source: 's1' } }
const crashing = (line: TraceLine, crash: number): TraceLine => ({ ...line, note: { crash } })

/** Shrinks a mutant's run. Returns the report's hint, and whether each remaining line is interrupted. */
const shrink = async (name: string, lines: readonly TraceLine[], isOutOfTime = () => false) => {
  const rules = mutants.find((mutant) => mutant.name === name)?.replaces ?? {}
  const respond = coreAdapter({ grain: 'step', rules })
  const run = await runOn(respond, replayOf([], lines))
  const shrunk = await shrinkRun(harnessFor(respond), run, isOutOfTime)
  const report = showFinding(
    { source: '', run, ...shrunk, shrunkFrom: lines.length, foundAfterMs: 0, replayCommand: '' },
    { strict: false, verbose: false },
    { hasChart: false, hasOptionsHint: false, hasReplayCommand: false },
  )
  return {
    hint: /s\d crashed within the step on line \d+/.exec(report.join('\n'))?.[0],
    interrupted: shrunk?.run.lines.map(({ interrupted = false }) => interrupted),
  }
}

test('shrinking removes an unneeded crash, so that the hint names the needed one', async (t) => {
  const lines = [crashing(timeout, 2), crashing(request, 2)]
  t.deepEqual(await shrink('VoteGrantedBeforeOnDisk', lines), {
    hint: 's2 crashed within the step on line 3',
    interrupted: [false, true, true],
  })
})

test('shrinking replaces a crash past the end of a step with a restart', async (t) => {
  t.deepEqual(await shrink('VoteNotOnDisk', [timeout, crashing(request, 9)]), {
    hint: undefined,
    interrupted: [false, false, false],
  })
})

test('a report does not blame a crash that shrinking had no time to try', async (t) => {
  t.deepEqual(await shrink('VoteNotOnDisk', [timeout, crashing(request, 9)], () => true), {
    hint: undefined,
    interrupted: [false, true, true],
  })
})

test('a needed crash keeps its hint if time runs out after the first attempts', async (t) => {
  let checks = 0
  const lines = [timeout, crashing(request, 2)]
  const { hint } = await shrink('VoteGrantedBeforeOnDisk', lines, () => ++checks > 1)
  t.is(hint, 's2 crashed within the step on line 3')
})
