/** Checks that the documentation covers every action and rule, and that its links are valid. */
import { existsSync, readFileSync } from 'node:fs'
import { extname } from 'node:path'
import test from 'ava'
import ts from 'typescript'
import { shownRegions } from '../../scripts/pages/Page.ts'
import { pages } from '../../scripts/pages.ts'
import { boundNames } from '../../src/mapping/Correspondence.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { brokenLinksIn, headingsOf, withoutCode } from './Markdown.ts'
import { LESSONS } from './Sections.ts'

const MODULES = Object.keys(LESSONS)

/**
 * The definitions that the pages show, keyed by file extension and name. The directory is ignored,
 * so an excerpt from docs/basic counts for the definition of the same name in spec or src/raft.
 */
const shown = new Set(
  pages().flatMap((page) =>
    shownRegions(readFileSync(page, 'utf8')).map(({ file, name }) => `${extname(file)} ${name}`),
  ),
)

/** Returns the names of a TLA+ module's definitions, in order. */
const definitionsOf = (module: string): readonly string[] =>
  [...readFileSync(module, 'utf8').matchAll(/^(\w+)(?:\([^)]*\))?\s*==/gm)].map(
    ([, name = '']) => name,
  )

/** Returns the names of a core module's top-level constants, which are its rules and helpers. */
const constantsOf = (file: string): readonly string[] =>
  ts
    .createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.ES2025, true)
    .statements.filter((statement) => ts.isVariableStatement(statement))
    .flatMap(({ declarationList }) => declarationList.declarations)
    .map(({ name }) => name.getText())

/** Definitions that the pages need not show, because the excerpts inline or replace them. */
const UNFOLDED = [
  'safetyVars',
  'SafetySpec',
  'TracksLeaderContact',
  'tracksLeaderContact',
  'IsNoOp',
  'IsDurable',
  'isDurable',
  'OnStableStorage',
]

/** Helpers for the bookkeeping of options, which the pages leave to the sources. */
const BOOKKEEPING = [
  'serverSet',
  'union',
  'withServer',
  'withoutServers',
  'sameServers',
  'sameConfiguration',
  'withMembers',
  'withJoiningServers',
  'TermStart',
  'ResetJoining',
  'quorumContact',
  'register',
  'initialMachine',
  'dataOf',
  'machineOf',
  'Replicated',
  'Entry',
  'DiscardThrough',
  'CompactStored',
  'storageEffects',
]

const needsExcerpt = (name: string): boolean =>
  !UNFOLDED.includes(name) && !BOOKKEEPING.includes(name)

/** The actions that are disjuncts of `Next`. */
const actions = ((): readonly string[] => {
  const [, next = ''] =
    /^Next ==\n((?: {2}.*\n)+)/m.exec(readFileSync('spec/Raft.tla', 'utf8')) ?? []
  return [...next.matchAll(/: (\w+)\([^)]*\)$/gm)].map(([, name = '']) => name)
})()

test('all actions are extracted from Next', (t) => {
  t.deepEqual(actions, boundNames)
})

for (const action of actions)
  test(`${action} has a heading on the page for its module`, (t) => {
    const section = MODULES.find((one) => definitionsOf(`spec/${one}.tla`).includes(action))
    t.truthy(section, 'no module in test/docs/Sections.ts defines the action')
    t.true(headingsOf(readFileSync(LESSONS[section ?? ''] ?? '', 'utf8')).includes(action))
  })

for (const section of MODULES)
  test(`the documentation shows every definition in spec/${section}.tla`, (t) => {
    const spec = `spec/${section}.tla`
    const missing = definitionsOf(spec).filter((name) => !shown.has(`.tla ${name}`))
    t.deepEqual(missing.filter(needsExcerpt), [])
  })

for (const section of MODULES) {
  const rules = `src/raft/${section}.ts`
  if (!existsSync(rules)) continue
  test(`the documentation shows every rule and helper in ${rules}`, (t) => {
    t.deepEqual(
      constantsOf(rules).filter((name) => !shown.has(`.ts ${name}`) && needsExcerpt(name)),
      [],
    )
  })
}

const LESSON_PARTS = ['Specification and implementation', 'Break it', 'Common questions']

for (const page of new Set(Object.values(LESSONS)))
  test(`${page} explains the idea before the code, and ends with questions`, (t) => {
    const text = readFileSync(page, 'utf8')
    const parts = [...withoutCode(text).matchAll(/^## (.+)$/gm)].map(([, heading = '']) => heading)
    t.deepEqual(parts.slice(-LESSON_PARTS.length), LESSON_PARTS)
    t.true(parts.length > LESSON_PARTS.length)
  })

/** Returns the source excerpts that a page shows in `region` and `pair` blocks. */
const blocksOf = (page: string): readonly string[] =>
  [...page.matchAll(/^<!-- (?:region|pair)\b.* -->\n([^]*?)^<!-- \/\w+ -->$/gm)].map(
    ([, text = '']) => text,
  )

const variablesIn = (module: string): readonly string[] => {
  const [, block = ''] = /^VARIABLES\n((?:(?: .*)?\n)+)/m.exec(readFileSync(module, 'utf8')) ?? []
  return [...block.matchAll(/^ {2}(\w+)/gm)].map(([, name = '']) => name)
}

test('excerpts on the Learn Raft pages mention no option and no option-specific variable', (t) => {
  const basic = variablesIn('docs/basic/Raft.tla')
  const others = variablesIn('spec/RaftState.tla').filter((name) => !basic.includes(name))
  t.true(basic.includes('votedFor') && others.includes('snapshot'))
  const names = new RegExp(`\\b(${[...Object.keys(optionsNamed([])), ...others].join('|')})\\b`)
  for (const page of Object.values(LESSONS).filter((path) => path.startsWith('docs/learn/'))) {
    const blocks = blocksOf(readFileSync(page, 'utf8'))
    t.true(blocks.length > 0, page)
    for (const block of blocks) t.is(names.exec(block)?.[0], undefined, `${page}: ${block}`)
  }
})

const OTHER_PAGES = [
  'examples/store/README.md',
  'spec/README.md',
  'src/raft/README.md',
  'traces/README.md',
  'traces/golden/README.md',
  'traces/vectors/bugs.md',
  'traces/vectors/coverage.md',
]

for (const page of [...pages(), ...OTHER_PAGES])
  test(`the relative links in ${page} point to existing files and headings`, (t) => {
    t.deepEqual(brokenLinksIn(page), [])
  })
