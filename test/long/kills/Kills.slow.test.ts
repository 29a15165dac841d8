import test from 'ava'
import { planRound, runKills } from './Kills.ts'

test('a kill in each phase of a snapshot loses no write, and the traces conform', async (t) => {
  await t.notThrowsAsync(runKills(planRound(0)))
})
