import { readdirSync } from 'node:fs'
import test from 'ava'
import { orderOf, type Entry } from '../../../scripts/site/Order.ts'

const linksIn = (entries: readonly Entry[]): readonly string[] =>
  entries.flatMap(({ link, items = [] }) => [
    ...(link === undefined ? [] : [link]),
    ...linksIn(items),
  ])

test('each page has one place in the order', (t) => {
  const pages = readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md') && file !== 'README.md' && !file.startsWith('site/'))
    .map((file) => `/${file.replace(/(README)?\.md$/, '')}`)
  t.deepEqual(linksIn(orderOf('docs')).toSorted(), pages.toSorted())
})

test('pages stand in groups under their titles, without the sections of the paper', (t) => {
  const [raft] = orderOf('docs')
  t.is(raft?.text, 'Raft')
  t.true(raft?.items?.some(({ text, link }) => text === 'Terms' && link === '/Terms'))
})
