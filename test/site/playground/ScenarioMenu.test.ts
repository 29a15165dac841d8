import { existsSync } from 'node:fs'
import test from 'ava'
import { serverMenuItems } from '../../../docs/site/playground/MenuItem.ts'
import { EXTENDED_CLUSTER, SCENARIO_MENU } from '../../../docs/site/playground/ScenarioMenu.ts'
import { open } from './playerFor.ts'

const fileOf = (name: string): string =>
  name.startsWith('break/')
    ? `docs/site/counterexamples/${name.replace('break/', '')}.ndjson`
    : `traces/scenarios/${name}.scenario`

test('every entry of the scenario menu exists', (t) => {
  for (const name of Object.values(SCENARIO_MENU).flatMap((titles) => Object.keys(titles)))
    t.true(existsSync(fileOf(name)), name)
})

test('the extended cluster can change its membership and take a snapshot at once', async (t) => {
  const { run } = (await open(EXTENDED_CLUSTER)).player
  const enabled = ['s2', 's4']
    .flatMap((id) => serverMenuItems(run, id))
    .flatMap(({ name, disabledReason }) => (disabledReason === null ? [name] : []))
  for (const name of ['Take a snapshot', 'Remove voter', 'Replace with s4', 'Add as voter'])
    t.true(enabled.includes(name), name)
})
