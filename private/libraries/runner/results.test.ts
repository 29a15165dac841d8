import { readFileSync, readdirSync } from 'node:fs'
import test from 'ava'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import { NO_RESULTS } from '../../../src/fuzz/gallery/Results.ts'
import { isSafeDeviation, isSuspicious } from '../../../src/check/principles/Deviations.ts'
import { LIBRARIES } from './Libraries.ts'
import type { Library, LibraryBug } from './Library.ts'
import { generatedParts, RESULTS_PAGES, withResults } from './Pages.ts'
import {
  applicableTests,
  hasResult,
  type LibraryResults,
  savedResultsOf,
  unexplainedResults,
} from './Results.ts'
import { checkedReads } from './Search.ts'
import { forgetsVote, toy } from './ToyLibrary.ts'

const clean: LibraryResults = {
  seconds: 1,
  runs: 10,
  events: 900,
  inconclusive: 0,
  reads: 0,
  actions: {},
  failures: {},
  gallery: {},
}

const lastRowOf = (part: string, library: Library, results = clean): string =>
  generatedParts([{ library, results }])[part]?.trim().split('\n').at(-1) ?? ''

test('a feature is tested, rare, untested, or missing from the library', (t) => {
  const library = { ...toy, lacks: { PreVote: 'It has none.', JointConsensus: 'It has none.' } }
  const actions = { BecomeLeader: 20, AdvanceCommitIndex: 1500, Restart: 19 }
  t.is(
    lastRowOf('features', library, { ...clean, actions }),
    '| toy | ✓ | ✓ | ⚠️ only 19 | ⚠️ not tested | ⚠️ not tested | – | ⚠️ not tested | ⚠️ not tested |',
  )
})

test('a read counts once if it is a step of the specification, or was checked for freshness', (t) => {
  const freshness = { status: 'violated', held: 30, unknown: 9, violated: 1 } as const
  t.is(checkedReads({ actions: {}, freshness }), 31)
  t.is(checkedReads({ actions: { ServeRead: 20, ServeLeaseRead: 15 }, freshness }), 35)
  t.regex(lastRowOf('features', toy, { ...clean, reads: 31 }), /\| ✓ \|$/)
})

test('the headline counts only current bugs that the tool found', (t) => {
  const changes: readonly Partial<LibraryBug>[] = [
    {},
    { isPublic: true },
    { impact: 'other' },
    { impact: 'none' },
    { foundBy: 'reading' },
    { foundBy: 'unknown' },
    { latestRelease: 'fixed' },
    { latestRelease: 'unknown' },
  ]
  const library = { ...toy, bugs: changes.map((change) => ({ ...forgetsVote, ...change })) }
  t.regex(lastRowOf('headline', library), /^3 bugs .* including 2 that/)
  t.regex(lastRowOf('summary', library), /\| 2 safety, 1 other \| 4 \|/)
  t.is(lastRowOf('counts', library), '| **Total** | 2 | 1 | 1 | 1 | 1 | 1 |')
})

test('only the private table describes a bug until it is public', (t) => {
  const partsWith = (text: string, isPublic: boolean) => {
    const library = { ...toy, accepted: { x: 'A hint.' }, bugs: [{ ...forgetsVote, isPublic }] }
    const parts = generatedParts([{ library, results: clean }])
    return Object.keys(parts).filter((name) => parts[name]?.includes(text))
  }
  t.deepEqual(partsWith(forgetsVote.title, false), ['all-findings'])
  t.deepEqual(partsWith(forgetsVote.title, true), ['public-bugs', 'all-findings'])
  t.deepEqual(partsWith('A hint.', false), [])
})

test('a public bug links to its upstream source, and only a newer release can lack a bug', (t) => {
  for (const { bugs, newerVersion } of LIBRARIES)
    for (const { title, isPublic, status, latestRelease } of bugs) {
      if (isPublic) t.regex(status, /^(?!No report found).*\(https:/, title)
      if (newerVersion === undefined) t.is(latestRelease, 'affected', title)
    }
})

test('a gallery test applies unless the library lacks every way to run it', (t) => {
  const applies = (name: string, library: Partial<Library>, outcome = 'the adapter refused') =>
    applicableTests({ ...toy, ...library }, { ...clean, gallery: { [name]: outcome } }).includes(
      name,
    )
  t.true(applies('UncommittedRemovalStopsResponses', { lacks: { JointConsensus: '' } }))
  t.false(
    applies('UncommittedRemovalStopsResponses', {
      lacks: { JointConsensus: '', SingleServerChanges: '' },
    }),
  )
  t.false(
    applies('UncommittedConfigurationIgnored', { alwaysUses: { ConfigurationAppliedLate: '' } }),
  )
  t.false(applies('SuccessBeforeCommit', {}, NO_RESULTS))
  t.false(applies('ChunksOutOfOrder', { lacks: { chunks: '' } }))
  t.true(applies('ChunksOutOfOrder', { lacks: { chunks: '' } }, 'affected'))
})

test('every failure and gallery symptom needs an explanation', (t) => {
  const results = {
    ...clean,
    failures: { VoteRetention: 2 },
    gallery: { VoteForgottenAtRestart: 'affected' },
  }
  t.is(unexplainedResults(toy, results).length, 2)
  t.deepEqual(unexplainedResults({ ...toy, bugs: [forgetsVote] }, results), [])
  t.deepEqual(unexplainedResults({ ...toy, bugs: [forgetsVote] }, clean), [
    'the gallery no longer reproduces VoteForgottenAtRestart',
  ])
  t.regex(
    unexplainedResults(toy, { ...clean, inconclusive: 3 }).join(),
    /3 of 10 runs have no verdict/,
  )
})

test('a bug that is recognized by a stuck cluster or a crash also has a condition', (t) => {
  const vague = LIBRARIES.flatMap(({ bugs }) => bugs).filter(
    ({ pattern }) => pattern?.test('stuck') === true || pattern?.test('crash') === true,
  )
  t.true(vague.length > 0)
  for (const { title, condition } of vague) t.truthy(condition, title)
})

test('the harnesses accept at most ten unexplained names, and say why each is outside the proof', (t) => {
  const accepted = LIBRARIES.flatMap((library) => Object.entries(library.accepted))
  const unexplained = accepted.filter(
    ([name]) => !isSafeDeviation(name) && !gallery.some((each) => each.name === name),
  )
  t.true(unexplained.length <= 10, `${unexplained.length} names`)
  for (const [name, reason] of unexplained) t.regex(reason, /\bproof\b/, name)
  for (const [name] of accepted) t.false(isSafeDeviation(name) && !isSuspicious(name), name)
})

const measured = LIBRARIES.map((library) => ({ library, results: savedResultsOf(library) }))

test('the results pages match the descriptions and the saved results', (t) => {
  for (const file of RESULTS_PAGES) {
    const page = readFileSync(file, 'utf8')
    t.is(withResults(page, measured), page, 'run npm run verify -- results')
    t.not(withResults(page, []), page)
  }
})

test('the results page has a row with the restrictions of each library', (t) => {
  const page = readFileSync('docs/results/implementations.md', 'utf8')
  const [, restrictions = ''] = page.split('| Library | Not tested |')
  for (const { name } of LIBRARIES) t.true(restrictions.includes(`\n| ${name} | `), name)
})

for (const { library, results } of measured)
  test(`the saved results of ${library.name} are explained, and cover enough of the gallery`, (t) => {
    t.deepEqual(unexplainedResults(library, results), [])
    if (library.isThreaded) {
      t.true(readdirSync('private/traces').some((file) => file.startsWith(library.id)))
      return
    }
    const applicable = applicableTests(library, results)
    const tested = applicable.filter((name) => hasResult(results.gallery[name]))
    t.true(tested.length >= 0.75 * applicable.length, `${tested.length} of ${applicable.length}`)
  })

test('the bugs link to exactly the reports that this repository reproduces', (t) => {
  const linked = LIBRARIES.flatMap(({ bugs }) => bugs.flatMap(({ report }) => report ?? []))
  t.deepEqual(
    ['README', ...new Set(linked)].map((name) => `${name}.md`).toSorted(),
    readdirSync('private/reports')
      .filter(
        (file) =>
          !/^\*\*Not reproduced in this repository/m.test(
            readFileSync(`private/reports/${file}`, 'utf8'),
          ),
      )
      .toSorted(),
  )
})

test('only a finding without observed harm lacks a fix', (t) => {
  const harmful = LIBRARIES.flatMap(({ bugs }) => bugs).filter(({ impact }) => impact !== 'none')
  for (const { title, lacksFix } of harmful) t.is(lacksFix, undefined, title)
})
