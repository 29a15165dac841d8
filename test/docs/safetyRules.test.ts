import { readFileSync } from 'node:fs'
import test from 'ava'
import { SAFETY_RULES } from '../../src/safety/Rules.ts'

const PAGE = 'docs/reference/safety-rules.md'

/** Returns the rule names in the first column of the tables under a second-level heading. */
const rulesUnder = (heading: string): readonly string[] => {
  const sections = readFileSync(PAGE, 'utf8').split(/^## /m)
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? ''
  return [...section.matchAll(/^\| `(\w+)` \|/gm)].map(([, rule = '']) => rule)
}

test(`${PAGE} lists exactly the safety rules, with their kinds`, (t) => {
  t.deepEqual(
    [
      ...rulesUnder('Properties').map((rule) => [rule, 'property']),
      ...rulesUnder('Precautions').map((rule) => [rule, 'precaution']),
    ],
    Object.entries(SAFETY_RULES).map(([rule, { kind }]) => [rule, kind]),
  )
})

test(`each rule in ${PAGE} links to a module that names it`, (t) => {
  const page = readFileSync(PAGE, 'utf8')
  for (const rule of Object.keys(SAFETY_RULES)) {
    const link = new RegExp(
      String.raw`^\| .${rule}. \|.*\(\.\./\.\./(src/safety/[\w/]+\.ts)\) \|$`,
      'm',
    )
    const [, module] = link.exec(page) ?? []
    t.true(module !== undefined && readFileSync(module, 'utf8').includes(`'${rule}'`), rule)
  }
})
