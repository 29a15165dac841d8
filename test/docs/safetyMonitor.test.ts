import { readFileSync } from 'node:fs'
import test from 'ava'
import { SAFETY_RULES } from '../../src/safety/Rules.ts'

test('docs/SafetyMonitor.md lists exactly the safety rules, with their kinds', (t) => {
  const page = readFileSync('docs/SafetyMonitor.md', 'utf8')
  const rows = [...page.matchAll(/^\| `([A-Z]\w+)` \| (\w+) \|/gm)]
  t.deepEqual(
    rows.map(([, rule, kind]) => [rule, kind]),
    Object.entries(SAFETY_RULES).map(([rule, { kind }]) => [rule, kind]),
  )
})
