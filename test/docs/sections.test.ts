/** Every action and every rule of the core is on the page of its section. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import test from 'ava'
import ts from 'typescript'
import { shownRegions } from '../../scripts/pages/Page.ts'
import { pages } from '../../scripts/pages.ts'
import { anchorOf } from '../../scripts/site/Links.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { SECTION_5, SECTIONS } from './sections.ts'

const pageOf = (section: string): string => readFileSync(`docs/${section}.md`, 'utf8')

const headingsOf = (page: string): readonly string[] =>
  [...page.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading)

/** By language: what section 5 shows of plain Raft has the name that it has in the whole. */
const shown = new Set(
  pages().flatMap((page) =>
    shownRegions(readFileSync(page, 'utf8')).map(({ file, name }) => `${extname(file)} ${name}`),
  ),
)

/** The definitions of a module, in its order. */
const definitionsOf = (module: string): readonly string[] =>
  [...readFileSync(module, 'utf8').matchAll(/^(\w+)(?:\([^)]*\))?\s*==/gm)].map(
    ([, name = '']) => name,
  )

/** The top-level constants of a file of rules: the rules and what they are made of. */
const constantsOf = (file: string): readonly string[] =>
  ts
    .createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.ES2023, true)
    .statements.filter((statement) => ts.isVariableStatement(statement))
    .flatMap(({ declarationList }) => declarationList.declarations)
    .map(({ name }) => name.getText())

/** What the pages need not show: definitions in whose place they have what these say. */
const UNFOLDED = ['safetyVars', 'SafetySpec', 'HeardFromLeaderCounts', 'IsNoOp', 'OnStableStorage']

/** The actions that are disjuncts of `Next`. */
const actions = ((): readonly string[] => {
  const [, next = ''] =
    /^Next ==\n((?: {2}.*\n)+)/m.exec(readFileSync('spec/Raft.tla', 'utf8')) ?? []
  return [...next.matchAll(/: (\w+)\([^)]*\)$/gm)].map(([, name = '']) => name)
})()

test('the actions of Next are found', (t) => {
  t.is(actions.length, 45)
  t.true(actions.includes('DuplicateMessage'))
})

for (const action of actions)
  test(`${action} has a heading on the page of its section`, (t) => {
    const section = SECTIONS.find((one) => definitionsOf(`spec/${one}.tla`).includes(action))
    t.truthy(section, 'no module defines it')
    t.true(headingsOf(pageOf(section ?? '')).includes(action))
  })

for (const section of [...SECTIONS, 'Safety'])
  test(`no definition of spec/${section}.tla is missing from the pages`, (t) => {
    const spec = `spec/${section}.tla`
    const missing = definitionsOf(spec).filter((name) => !shown.has(`.tla ${name}`))
    t.deepEqual(
      missing.filter((name) => !UNFOLDED.includes(name)),
      [],
    )
  })

for (const section of SECTIONS) {
  const rules = `src/raft/${section}.ts`
  if (!existsSync(rules)) continue
  test(`no rule of ${rules} is missing from the pages`, (t) => {
    t.deepEqual(
      constantsOf(rules).filter((name) => !shown.has(`.ts ${name}`)),
      [],
    )
  })
}

for (const section of [...SECTIONS, 'Safety', 'Timing'])
  test(`docs/${section}.md has the parts that every page of a section has`, (t) => {
    const headings = headingsOf(pageOf(section))
    for (const part of ['Map', 'Break it', 'Try it']) t.true(headings.includes(part), part)
    t.true(
      headings.some((heading) => /^Where we differ from the (paper|dissertation)$/.test(heading)),
      'where we differ',
    )
    t.true(
      headings.some((heading) => heading.startsWith('A run, read aloud')) ||
        headings.some((heading) => heading.includes('three ways')),
      'a run, read aloud',
    )
  })

/** What the pages show of the sources. */
const blocksOf = (page: string): readonly string[] =>
  [...page.matchAll(/^<!-- region .* -->\n([^]*?)^<!-- \/region -->$/gm)].map(
    ([, text = '']) => text,
  )

const variablesIn = (module: string): readonly string[] => {
  const [, block = ''] = /^VARIABLES\n((?:(?: .*)?\n)+)/m.exec(readFileSync(module, 'utf8')) ?? []
  return [...block.matchAll(/^ {2}(\w+)/gm)].map(([, name = '']) => name)
}

test('no block of section 5 names an option, or a variable that only options need', (t) => {
  const plain = variablesIn('docs/basic/Raft.tla')
  const others = variablesIn('spec/RaftState.tla').filter((name) => !plain.includes(name))
  t.true(plain.includes('votedFor') && others.includes('snapshot'))
  const names = new RegExp(`\\b(${[...Object.keys(optionsNamed([])), ...others].join('|')})\\b`)
  for (const page of SECTION_5) {
    const blocks = blocksOf(pageOf(page))
    t.true(blocks.length > 0, page)
    for (const block of blocks) t.is(names.exec(block)?.[0], undefined, `${page}: ${block}`)
  }
})

const withoutCode = (page: string): string => page.replace(/^(```+)[^]*?^\1$/gm, '')

const leadsSomewhere = (page: string, link: string): boolean => {
  const [path = '', anchor] = link.split('#')
  const file = path === '' ? page : join(dirname(page), path)
  if (!existsSync(file)) return false
  return (
    anchor === undefined || headingsOf(readFileSync(file, 'utf8')).map(anchorOf).includes(anchor)
  )
}

for (const page of pages())
  test(`the links of ${page} within the repository lead somewhere`, (t) => {
    const text = withoutCode(readFileSync(page, 'utf8'))
    const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, to = '']) => to)
    t.deepEqual(
      links.filter((to) => !/^[a-z]+:/.test(to) && !leadsSomewhere(page, to)),
      [],
    )
  })
