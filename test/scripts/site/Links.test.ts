import test from 'ava'
import { hrefOf, repositoryUrl } from '../../../scripts/site/Links.ts'

const sources = repositoryUrl({
  GITHUB_SERVER_URL: 'https://github.example',
  GITHUB_REPOSITORY: 'owner/raft',
  GITHUB_SHA: 'abc',
})

test('a link to a source file points to the commit from which the site was built', (t) => {
  t.is(
    hrefOf(sources, 'learn/terms.md', '../../spec/Terms.tla'),
    'https://github.example/owner/raft/blob/abc/spec/Terms.tla',
  )
})

test('a link to a source file has no target if the repository URL is unknown', (t) => {
  t.is(hrefOf(repositoryUrl({}), 'learn/terms.md', '../../spec/Terms.tla'), undefined)
})

test('links to pages, anchors, and external sites are unchanged', (t) => {
  for (const link of ['safety.md#proof', '#proof', 'https://raft.github.io/'])
    t.is(hrefOf(sources, 'learn/terms.md', link), link)
})

test('a link to docs/README.md points to the home page', (t) => {
  t.is(hrefOf(sources, 'learn/terms.md', '../README.md#contents'), '../index.md#contents')
})

test('a link to a decision record leaves the site', (t) => {
  t.is(hrefOf(sources, 'learn/terms.md', '../adr/README.md'), `${sources}/docs/adr/README.md`)
})

test('a link to a scenario opens the scenario in the playground', (t) => {
  const link = '../../traces/scenarios/Commitment/Figure8e.scenario'
  t.is(hrefOf(sources, 'learn/safety.md', link), '/learn/playground#Commitment/Figure8e')
})

test('a link to a counterexample opens the counterexample in the playground', (t) => {
  const link = 'http://localhost:5173/learn/playground#break/VotesTwice'
  t.is(hrefOf(sources, 'learn/safety.md', link), '/learn/playground#break/VotesTwice')
})
