import { existsSync } from 'node:fs'
import test from 'ava'
import { SCENARIO_MENU } from '../../../docs/site/playground/ScenarioMenu.ts'

const fileOf = (name: string): string =>
  name.startsWith('break/')
    ? `docs/site/counterexamples/${name.replace('break/', '')}.ndjson`
    : `traces/scenarios/${name}.scenario`

test('every entry of the scenario menu exists', (t) => {
  for (const name of Object.values(SCENARIO_MENU).flatMap((titles) => Object.keys(titles)))
    t.true(existsSync(fileOf(name)), name)
})
