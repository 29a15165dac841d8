import { readFileSync } from 'node:fs'
import test from 'ava'
import { pages } from '../../../scripts/pages.ts'
import { sidebarOf } from '../../../scripts/site/Sidebar.ts'

const sidebar = sidebarOf(readFileSync('docs/README.md', 'utf8'))
const items = sidebar.flatMap((group) => group.items)

test('the sidebar lists every page once, except decision records and bug reports', (t) => {
  const expected = pages().filter((page) => /^docs\/(?!adr\/)[^/]+\/[^/]+$/.test(page))
  t.true(expected.includes('docs/learn/terms.md'))
  t.deepEqual(items.map(({ link }) => `docs${link}.md`).toSorted(), expected.toSorted())
})

test('the sidebar calls each page by its title', (t) => {
  for (const { text, link } of items)
    t.is(readFileSync(`docs${link}.md`, 'utf8').split('\n')[0], `# ${text}`)
})

test('each sidebar group is one directory, except for the page that ends the lessons', (t) => {
  t.is(sidebar[2]?.items.at(-1)?.link, '/learn/write-your-own-raft')
  t.deepEqual(
    sidebar.flatMap((group) => [...new Set(group.items.map(({ link }) => link.split('/')[1]))]),
    ['check', 'learn', 'practice', 'learn', 'embed', 'results', 'reference', 'internals'],
  )
})
