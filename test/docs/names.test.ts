/** What the pages name in their prose does exist: actions, variables, options, mutants, files. */
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import test from 'ava'
import { pages } from '../../scripts/pages.ts'

const FOLDERS = [
  'spec',
  'src',
  'scripts',
  'test/mutants',
  'test/oracles',
  'test/libraries/runner',
  'test/long',
  'examples',
  'integrations/recorders',
]

const words = new Set([
  ...pages().map((page) => basename(page, '.md')),
  ...FOLDERS.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.(?:tla|ts|mjs|py|go|rs|java)$/.test(name))
      .flatMap((name) => readFileSync(join(folder, name), 'utf8').match(/\w+/g) ?? []),
  ),
])

/** A variable of the canonical raft.tla, a type of etcd, and a name that is misspelt on purpose. */
const NOT_OURS = ['votesResponded', 'TraceLogger', 'comitIndex']

const quotedIn = (page: string): readonly string[] =>
  [
    ...readFileSync(page, 'utf8')
      .replace(/^(```+)[^]*?^\1$/gm, '')
      .matchAll(/`([^`\n]+)`/g),
  ].map(([, quoted = '']) => quoted)

// Those speak of the sources of others.
for (const page of pages().filter((page) => !/Implementations|reports/.test(page)))
  test(`the names and files that ${page} quotes exist`, (t) => {
    const quoted = quotedIn(page).filter((text) => !text.endsWith('.png'))
    const names = quoted.flatMap((text) => text.match(/\w*[a-z][A-Z]\w*/g) ?? [])
    t.deepEqual(
      names.filter((name) => !words.has(name) && !NOT_OURS.includes(name)),
      [],
    )
    const files = quoted.filter(
      (text) => !text.includes('NAME') && /^(?:spec|src|scripts|test|docs)\/[\w./-]+$/.test(text),
    )
    t.deepEqual(
      files.filter((file) => !existsSync(file)),
      [],
    )
  })

test('docs/README.md has every page in its order, once', (t) => {
  const [order = ''] = readFileSync('docs/README.md', 'utf8').split(/^## /m)
  const named = [...order.matchAll(/\]\((\w+\.md)/g)].map(([, name = '']) => name)
  const there = pages().filter(
    (page) => /^docs\/\w+\.md$/.test(page) && !page.endsWith('README.md'),
  )
  t.deepEqual(named.toSorted(), there.map((page) => basename(page)).toSorted())
})
