/** Fuzzes resynchronization: no well-formed trace line may crash the checker. */
import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { isDeviationName } from '../../../src/check/deviations/DeviationNames.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { newRng } from '../../../src/sim/Rng.ts'
import { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { isFullRun, sweepSize } from '../../Sweep.ts'
import { membershipRun } from '../PartialRuns.ts'
import { checkLines, corruptedTraces, deviationsOf } from '../TestTraces.ts'
import { corruptions } from '../corruptions.ts'

const RUNS = 40
const servers = ['s1', 's2', 's3']
const roles = ['Leader', 'Follower', 'Candidate']

type RandomInt = (of: number) => number

/** Returns a JSON value with some parts randomly changed or removed. */
const distorted = (value: unknown, randomInt: RandomInt): unknown => {
  const isLeftAlone = randomInt(7) > 0
  if (Array.isArray(value)) {
    const items = value.map((item) => distorted(item, randomInt))
    return isLeftAlone ? items : items.slice(0, -1)
  }
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, part]) =>
        randomInt(14) > 0 ? [[key, distorted(part, randomInt)]] : [],
      ),
    )
  if (isLeftAlone) return value
  if (typeof value === 'number') return [0, 1, value + 1, value + 7, 1_000_000][randomInt(5)]
  if (typeof value === 'boolean') return !value
  const names = [servers, roles].find((list) => list.includes(String(value)))
  return names === undefined ? value : names[randomInt(names.length)]
}

const specFor = createSpecCache(await raftSpecification())

test('corrupted traces are checked to the end, and `accept` takes every reported name', (t) => {
  const names = new Set<string>()
  for (const { header, lines, kind, seed } of corruptedTraces(
    sweepSize(3 * corruptions.length, 8),
  )) {
    const results = checkLines(createChecker(specFor(header), header), lines)
    t.is(results.at(-1)?.stop, undefined, `${kind}, seed ${seed}`)
    for (const name of results.flatMap(deviationsOf)) names.add(name)
  }
  t.deepEqual(
    [...names].filter((name) => !isDeviationName(name)),
    [],
  )
  if (isFullRun) t.true(names.size > 100, `only ${names.size} names`)
})

test('randomly distorted lines never crash the checker', (t) => {
  const randomInt = newRng(1).below
  let deviations = 0
  for (let run = 1; run <= sweepSize(RUNS, 2); run++) {
    const { header, steps } = membershipRun(run)
    const lines = steps.map(({ line }) => {
      const other = { ...(distorted(line, randomInt) as TraceLine), server: line.server }
      return randomInt(10) === 0 && TraceLine.is(other) ? other : line
    })
    const names = checkLines(createChecker(specFor(header), header), lines).flatMap(deviationsOf)
    t.deepEqual(
      names.filter((name) => !isDeviationName(name)),
      [],
      `run ${run}`,
    )
    deviations += names.length
  }
  if (isFullRun) t.true(deviations > RUNS)
})
