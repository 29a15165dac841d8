/** Checks that a server with a common bug has failed by the first step that reaches its situation. */
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import {
  type Situation,
  SITUATION_FEATURES,
  SITUATIONS,
} from '../../../src/safety/situations/Situations.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { traceOf } from '../../cli/check/RunCheck.ts'
import { monitorLines } from '../ScriptedTraces.ts'
import { plantedRun } from './PlantedBugs.ts'

const RUNS_PER_BUG = 2

const headerFor = (bug?: Situation) =>
  ({
    servers: ['s1', 's2', 's3', ...(bug === 'duplicate-vote' ? ['s4', 's5'] : [])],
    complete: ['steps', 'received'],
  }) as const

const verdictOn = async (lines: readonly TraceLine[], bug?: Situation) =>
  (
    await checkTrace(
      traceOf(
        lines.map((line) => ({ ...line })),
        headerFor(bug),
      ),
    )
  ).verdict

/** Returns the shortest prefix of a run that reaches the situation, if there is one. */
const prefixReaching = (lines: readonly TraceLine[], name: Situation) => {
  const reaches = (length: number): boolean =>
    monitorLines(lines.slice(0, length), headerFor(name)).situations[name].steps > 0
  let [low, high] = [0, lines.length]
  if (!reaches(high)) return undefined
  while (high - low > 1) {
    const middle = (low + high) >> 1
    if (reaches(middle)) high = middle
    else low = middle
  }
  return lines.slice(0, high)
}

test('the server passes without a planted bug', async (t) => {
  for (const seed of [1, 2, 3])
    t.is(await verdictOn(plantedRun(headerFor().servers, seed)), 'passed')
})

// The server has no options, and its steps are atomic. The quick tests cover those situations.
for (const bug of SITUATIONS.filter(
  (name) => !/snapshot|crash/.test(name) && !(name in SITUATION_FEATURES),
))
  test(`a run that reaches ${bug} exposes its bug`, async (t) => {
    let runs = 0
    for (let seed = 1; runs < RUNS_PER_BUG && seed < 500; seed++) {
      const prefix = prefixReaching(plantedRun(headerFor(bug).servers, seed, bug), bug)
      if (prefix === undefined) continue
      runs++
      t.is(await verdictOn(prefix, bug), 'failed', `seed ${seed}`)
    }
    t.is(runs, RUNS_PER_BUG)
  })
