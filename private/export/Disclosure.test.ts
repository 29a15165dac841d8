import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { detailFinder } from './Disclosure.ts'
import { LIBRARIES } from '../libraries/runner/Libraries.ts'
import { forgetsVote, toy } from '../libraries/runner/ToyLibrary.ts'

const findPrivate = detailFinder([{ ...toy, bugs: [forgetsVote] }])
const findPublic = detailFinder([{ ...toy, bugs: [{ ...forgetsVote, isPublic: true }] }])

const LEAKS = {
  'a title in a wrapped comment': '// In one library, a vote\n// is lost.',
  'a quotation in HTML':
    '<td>keeps <code>votedFor</code> only in memory, so it can vote again</td>',
  'a quotation in a script': String.raw`"only in memory, so it\ncan vote again after a restart"`,
  'a source location': 'See raft.go:7-9.',
  'a link to a report': '[this bug](../private/reports/toy-lost-vote.md)',
  'a violated rule next to the library': 'Toy violates `VoteRetention`.',
  'a gallery test next to the library': '| VoteForgottenAtRestart | toy 1 |',
}

for (const [kind, text] of Object.entries(LEAKS))
  test(`${kind} is reported unless the bug is public`, (t) => {
    t.notDeepEqual(findPrivate(text), [])
    t.deepEqual(findPublic(text), [])
  })

test('a symptom may appear by itself, or with an upstream issue', (t) => {
  t.deepEqual(findPrivate('VoteRetention is violated in owner/toy#12.'), [])
})

test('a private trace is recognized without its name and header', (t) => {
  const trace = readFileSync('private/traces/raftos-0.2.6-stale-vote.ndjson', 'utf8')
  t.is(findPublic(JSON.stringify(trace.replace(/.*\n/, ''))).length, 1)
})

test('the report of every undisclosed bug is recognized by its text', (t) => {
  const find = detailFinder()
  for (const { isPublic, report } of LIBRARIES.flatMap(({ bugs }) => bugs))
    if (!isPublic && report !== undefined)
      t.notDeepEqual(find(readFileSync(`private/reports/${report}.md`, 'utf8')), [], report)
})

test('a report is recognized without its heading, even if no bug names it', (t) => {
  for (const file of readdirSync('private/reports').filter((name) => name !== 'README.md')) {
    const excerpt = readFileSync(`private/reports/${file}`, 'utf8').slice(400, 900)
    t.notDeepEqual(findPublic(excerpt), [], file)
  }
})

test('a copy of a patch or a reproducer is recognized', (t) => {
  const directory = 'private/libraries/etcd/reproducers/removed-leader-read'
  for (const file of readdirSync(directory))
    t.notDeepEqual(findPublic(readFileSync(`${directory}/${file}`, 'utf8')), [], file)
})

test('a copy of a library’s results, which name its failures, is recognized', (t) => {
  t.notDeepEqual(findPublic(readFileSync('private/libraries/etcd/results.json', 'utf8')), [])
})

test('a library is recognized by its short name', (t) => {
  const find = detailFinder([{ ...toy, name: 'toy-io/raft', bugs: [forgetsVote] }])
  t.deepEqual(find('Toy violates VoteRetention.'), [
    { offset: 0, detail: 'VoteRetention near toy-io/raft' },
  ])
  t.deepEqual(find('See toy-io/raft#12 for VoteRetention.'), [])
})

test('every public bug links to its upstream report', (t) => {
  for (const { isPublic, status, title } of LIBRARIES.flatMap(({ bugs }) => bugs))
    if (isPublic) t.regex(status, /^(?!.*no report).*https:/i, title)
})

test('an upstream fix that reveals the same bug in a port is a leak', (t) => {
  for (const text of ['etcd-io/raft#536', 'https://github.com/etcd-io/raft/pull/542'])
    t.notDeepEqual(findPublic(text), [], text)
  t.deepEqual(findPublic('etcd-io/etcd#5367'), [])
})
