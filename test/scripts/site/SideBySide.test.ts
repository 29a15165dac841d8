import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { layOutPairs, sideBySide } from '../../../scripts/site/SideBySide.ts'

const textOf = (file: string): string => readFileSync(file, 'utf8')

test('the page on basic Raft has the rule and the code of all 15 actions', (t) => {
  const lessons = readdirSync('docs/learn').map((name) => textOf(`docs/learn/${name}`))
  const page = sideBySide(lessons, textOf('docs/basic/Raft.tla'), textOf('docs/basic/Raft.ts'))
  const sections = page.split(/^## /m).slice(1, -1)
  t.is(sections.length, 15)
  for (const section of sections) t.regex(section, /^(\w+)\n\n> [^]*```tla\n\1\(/)
})

test('a block is laid out by column, and an empty cell keeps the rows aligned', (t) => {
  const code = ['A1', 'A2', 'B2'].map((text) => `\`\`\`\n${text}\n\`\`\`\n`).join('')
  const html = layOutPairs(`> RULE\n\n<!-- pair: X |; Y -->\n${code}LINK\n<!-- /pair -->`)
  t.is(
    html.match(/RULE|TLA\+|TypeScript|[AB]\d|<div><\/div>|LINK/g)?.join(' '),
    'RULE TLA+ A1 A2 TypeScript <div></div> B2 LINK',
  )
})
