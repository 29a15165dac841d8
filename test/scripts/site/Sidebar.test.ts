import { readdirSync } from 'node:fs'
import test from 'ava'
import { sidebarOf, type SidebarItem } from '../../../scripts/site/Sidebar.ts'

const linksIn = (entries: readonly SidebarItem[]): readonly string[] =>
  entries.flatMap(({ link, items = [] }) => [
    ...(link === undefined ? [] : [link]),
    ...linksIn(items),
  ])

test('every page appears in the sidebar exactly once', (t) => {
  const pages = readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md') && file !== 'README.md' && !file.startsWith('site/'))
    .map((file) => `/${file.replace(/(README)?\.md$/, '')}`)
  t.deepEqual(linksIn(sidebarOf('docs')).toSorted(), pages.toSorted())
})

test('the sidebar groups pages and omits section numbers from their titles', (t) => {
  const [raft] = sidebarOf('docs')
  t.is(raft?.text, 'Raft')
  t.true(raft?.items?.some(({ text, link }) => text === 'Terms' && link === '/Terms'))
})
