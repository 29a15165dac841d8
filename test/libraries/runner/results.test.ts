import { readFileSync, readdirSync } from 'node:fs'
import test from 'ava'
import { gallery } from '../../../src/adapter/gallery/Gallery.ts'
import { isSafeDeviation, isSuspicious } from '../../../src/check/principles/Deviations.ts'
import { LIBRARIES } from './libraries.ts'
import type { Library, LibraryBug } from './Library.ts'
import { generatedParts, RESULTS_PAGES, withResults } from './pages.ts'
import {
  applicableTests,
  hasResult,
  type LibraryResults,
  savedResultsOf,
  unexplainedResults,
} from './Results.ts'
import { checkedReads } from './search.ts'

const toy: Library = {
  ...{ id: 'toy', name: 'toy', url: '', language: 'Go', version: '1', released: '2020-01-02' },
  ...{ harness: '', lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.resolve({ adapter: '' }),
}

const forgetsVote: LibraryBug = {
  ...{ title: 'A vote is lost', losesData: true, details: '', code: 'raft.go:7', status: '' },
  pattern: /^VoteRetention$/,
  galleryTests: ['VoteForgottenAtRestart'],
  reproduce: () => Promise.reject(new Error('not run')),
}

const clean: LibraryResults = {
  ...{ seconds: 1, runs: 10, events: 900, inconclusive: 0, reads: 0 },
  ...{ actions: {}, failures: {}, gallery: {} },
}

const lastRowOf = (part: string, library: Library, results = clean): string =>
  generatedParts([{ library, results }])[part]?.split('\n').at(-1) ?? ''

test('a feature is counted, rare, untested, or missing from the library', (t) => {
  const library = { ...toy, lacks: { PreVote: 'It has none.', JointConsensus: 'It has none.' } }
  const actions = { BecomeLeader: 20, AdvanceCommitIndex: 1500, Restart: 19 }
  t.is(
    lastRowOf('features', library, { ...clean, actions }),
    '| toy | 20 | 1,500 | ⚠️ only 19 | ⚠️ not tested | ⚠️ not tested | – | ⚠️ not tested | ⚠️ not tested |',
  )
})

test('a read counts once if it is a step of the specification, or was checked for freshness', (t) => {
  const freshness = { status: 'violated', held: 30, unknown: 9, violated: 1 } as const
  t.is(checkedReads({ actions: {}, freshness }), 31)
  t.is(checkedReads({ actions: { ServeRead: 20, ServeLeaseRead: 15 }, freshness }), 35)
  t.regex(lastRowOf('features', toy, { ...clean, reads: 31 }), /\| 31 \|$/)
})

test('the summary separates safety bugs from other bugs, and omits harmless deviations', (t) => {
  t.regex(lastRowOf('summary', { ...toy, accepted: { x: 'It is harmless.' } }), /🟢 No bug found/)
  const bugs = [forgetsVote, forgetsVote, { ...forgetsVote, losesData: false }]
  t.regex(lastRowOf('summary', { ...toy, bugs }), /🔴 \[2 safety bugs\].*🟡 \[1 other bug\]/)
})

test('a gallery test applies unless the library lacks every way to run it', (t) => {
  const applies = (name: string, library: Partial<Library>, outcome = 'the adapter refused') =>
    applicableTests({ ...toy, ...library }, { ...clean, gallery: { [name]: outcome } }).includes(
      name,
    )
  t.true(applies('RemovedServerLeaves', { lacks: { JointConsensus: '' } }))
  t.false(
    applies('RemovedServerLeaves', { lacks: { JointConsensus: '', SingleServerChanges: '' } }),
  )
  t.false(applies('RemovedServerLeaves', { alwaysUses: { ConfigurationAppliedLate: '' } }))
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
    t.is(withResults(page, measured), page, 'run npm run verify -- libraries NAME --publish')
    t.not(withResults(page, []), page)
  }
})

for (const { library, results } of measured)
  test(`the saved results of ${library.name} are explained, and cover enough of the gallery`, (t) => {
    t.deepEqual(unexplainedResults(library, results), [])
    if (library.isThreaded) {
      t.true(readdirSync('traces/libraries').some((file) => file.startsWith(library.id)))
      return
    }
    const applicable = applicableTests(library, results)
    const tested = applicable.filter((name) => hasResult(results.gallery[name]))
    t.true(tested.length >= 0.75 * applicable.length, `${tested.length} of ${applicable.length}`)
  })

test('the bugs link to exactly the reports in disclosure', (t) => {
  const linked = LIBRARIES.flatMap(({ bugs }) => bugs.flatMap(({ report }) => report ?? []))
  t.deepEqual(
    [...new Set(linked)].map((name) => `${name}.md`).toSorted(),
    readdirSync('disclosure').toSorted(),
  )
})
