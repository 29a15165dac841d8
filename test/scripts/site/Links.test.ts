import test from 'ava'
import { hrefOf, repositoryUrl } from '../../../scripts/site/Links.ts'

const sources = repositoryUrl({
  GITHUB_SERVER_URL: 'https://github.example',
  GITHUB_REPOSITORY: 'somebody/raft',
  GITHUB_SHA: 'abc',
})

test('a link to a source file points to the commit from which the site was built', (t) => {
  t.is(
    hrefOf(sources, 'adr/0001.md', '../../spec/Terms.tla'),
    'https://github.example/somebody/raft/blob/abc/spec/Terms.tla',
  )
})

test('a link to a source file has no target if the repository URL is unknown', (t) => {
  t.is(hrefOf(repositoryUrl({}), 'Terms.md', '../spec/Terms.tla'), undefined)
})

test('links to pages, anchors, and external sites are unchanged', (t) => {
  for (const link of ['Safety.md#proof', '#proof', 'https://raft.github.io/'])
    t.is(hrefOf(sources, 'Terms.md', link), link)
})

test('a link to the README of a directory points to its index page', (t) => {
  t.is(hrefOf(sources, 'Terms.md', 'adr/README.md#why'), 'adr/index.md#why')
})

test('a link to a scenario opens the scenario in the playground', (t) => {
  const link = '../traces/Commitment/Figure8e.scenario'
  t.is(hrefOf(sources, 'Commitment.md', link), '/Playground#Commitment/Figure8e')
})

test('a link to a counterexample opens the counterexample in the playground', (t) => {
  const link = 'site/counterexamples/VotesTwice.ndjson'
  t.is(hrefOf(sources, 'Safety.md', link), '/Playground#break/VotesTwice')
})
