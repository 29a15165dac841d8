import test from 'ava'
import { hrefOf, sourcesAt } from '../../../scripts/site/Links.ts'

const sources = sourcesAt({
  GITHUB_SERVER_URL: 'https://github.example',
  GITHUB_REPOSITORY: 'somebody/raft',
  GITHUB_SHA: 'abc',
})

test('a link to a source leads to the commit that the site was made of', (t) => {
  t.is(
    hrefOf(sources, 'adr/0001.md', '../../spec/Terms.tla'),
    'https://github.example/somebody/raft/blob/abc/spec/Terms.tla',
  )
})

test('where no code host is known, it leads nowhere', (t) => {
  t.is(hrefOf(sourcesAt({}), 'Terms.md', '../spec/Terms.tla'), undefined)
})

test('a link to a page, a part of one, or another host stays as it is', (t) => {
  for (const link of ['Safety.md#proof', '#proof', 'https://raft.github.io/'])
    t.is(hrefOf(sources, 'Terms.md', link), link)
})

test('the README of a folder is its index on the site', (t) => {
  t.is(hrefOf(sources, 'Terms.md', 'adr/README.md#why'), 'adr/index.md#why')
})

test('a link to a scenario plays it', (t) => {
  const link = '../traces/Commitment/Figure8e.scenario'
  t.is(hrefOf(sources, 'Commitment.md', link), '/Playground#Commitment/Figure8e')
})

test('so does a link to a counterexample', (t) => {
  const link = 'site/counterexamples/VotesTwice.ndjson'
  t.is(hrefOf(sources, 'Safety.md', link), '/Playground#break/VotesTwice')
})
