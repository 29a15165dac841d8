/** Whatever lines say, the check goes on behind them, or says what they break. */
import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { goingOn } from '../../../src/check/differences/GoingOn.ts'
import { promiseNames } from '../../../src/check/differences/Promises.ts'
import { propertyNames } from '../../../src/check/known/Properties.ts'
import { raftMachines } from '../../../src/check/RaftMachine.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { draw, seeded } from '../../../src/sim/Random.ts'
import { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { changingRun } from '../partsOfRuns.ts'

const RUNS = 40
const servers = ['s1', 's2', 's3']
const roles = ['Leader', 'Follower', 'Candidate']

type Chance = (of: number) => number

/** The value with another one in some places, and without some of its parts. */
const distorted = (value: unknown, chance: Chance): unknown => {
  const isLeftAlone = chance(7) > 0
  if (Array.isArray(value)) {
    const items = value.map((item) => distorted(item, chance))
    return isLeftAlone ? items : items.slice(0, -1)
  }
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, part]) =>
        chance(14) > 0 ? [[key, distorted(part, chance)]] : [],
      ),
    )
  if (isLeftAlone) return value
  if (typeof value === 'number') return [0, 1, value + 1, value + 7, 1_000_000][chance(5)]
  if (typeof value === 'boolean') return !value
  const names = [servers, roles].find((list) => list.includes(String(value)))
  return names === undefined ? value : names[chance(names.length)]
}

test('distorted lines end no check', async (t) => {
  const machines = raftMachines(await raftSpecification())
  let state = seeded(1)
  const chance: Chance = (of) => {
    const [drawn, next] = draw(state, of)
    state = next
    return drawn
  }
  let distortions = 0
  for (let run = 1; run <= RUNS; run++) {
    const { header, steps } = changingRun(run)
    const checker = goingOn(createChecker(machines(header), header), [
      ...propertyNames,
      ...promiseNames,
    ])
    steps.forEach(({ line }, k) => {
      const other = { ...(distorted(line, chance) as TraceLine), server: line.server }
      const isOther = chance(10) === 0 && TraceLine.is(other)
      if (isOther) distortions++
      checker.line(isOther ? other : line, k + 2)
    })
  }
  t.true(distortions > RUNS)
})
