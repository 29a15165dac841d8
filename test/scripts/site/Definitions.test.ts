import test from 'ava'
import { markDefinitions } from '../../../scripts/site/Definitions.ts'
import { SAFETY_RULE_NAMES } from '../../../src/safety/Rules.ts'

const PAGE = 'reference/safety-rules.md'

const row = (name: string): string => `<tr>\n<td><code>${name}</code></td>\n<td>Text</td></tr>`

const idsIn = (html: string): readonly string[] => html.match(/(?<=id="name-)[^"]+/g) ?? []

test('a name is defined by its first row or list item, on the page of its catalog', (t) => {
  const item = '<li><strong><code>other-name</code></strong>: Text</li>'
  const html = [...SAFETY_RULE_NAMES, 'CommitQuorum', 'stale-vote'].map(row).join('') + item
  t.deepEqual(idsIn(markDefinitions(PAGE, html)), [...SAFETY_RULE_NAMES, 'other-name'])
  t.is(markDefinitions('learn/safety.md', html), html)
})

test('a page that lacks a name of its catalog fails the build', (t) => {
  const html = SAFETY_RULE_NAMES.filter((name) => name !== 'SingleVote').map(row)
  t.throws(() => markDefinitions(PAGE, html.join('')), { message: /does not define SingleVote;/ })
})
