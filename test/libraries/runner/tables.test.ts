import { readFileSync, readdirSync } from 'node:fs'
import test from 'ava'
import { CATALOG } from '../../../src/check/catalog/Catalog.ts'
import type { LibraryBug, Library, BugAnalysis } from './LibrarySuite.ts'
import { rowOf, unsupportedClaims, type Row } from './Row.ts'
import { sectionOf } from './sections.ts'
import { PAGE, measured, withTables } from './tables.ts'
import { type CheckOutput, isExpected } from './CheckOutput.ts'

const library: Library = { name: 'toy', version: '1', language: 'Go' }
const analysis: BugAnalysis = {
  section: 'crashes',
  code: 'raft.go:7',
  losesData: true,
  report: '',
  like: ['Forgets'],
}
const forgets: LibraryBug = { what: 'votedFor is lost', pattern: /Restart.votedFor/, analysis }

const verdict: CheckOutput = {
  file: 'run.ndjson',
  verdict: 'failed',
  events: 9,
  violations: [],
  deviations: [
    { name: 'pipelined-append', kind: 'benign', accepted: false },
    { name: 'Restart.votedFor-cleared', kind: 'unexplained', accepted: false },
  ],
  coverage: {
    actions: {
      Timeout: 1,
      HandleRequestVoteResponse: 1,
      BecomeLeader: 1,
      AppendEntries: 5,
      Restart: 1,
    },
  },
}

const rowWith = (
  bugs: readonly LibraryBug[],
  gallery: 'affected' | 'not affected',
  lib = library,
): Row =>
  rowOf(
    lib,
    'toy',
    [{ cluster: { name: 'toy-1', bugs }, verdicts: [verdict] }],
    [
      {
        name: 'Forgets',
        catalogNumber: 8,
        section: '5.5',
        seenIn: '',
        symptom: '',
        verdict: gallery,
        inputs: 3,
        reordered: true,
      },
    ],
  )

const cellsOf = (table: string, ...rows: readonly Row[]) =>
  withTables(`<!-- measured ${table} --><!-- /measured -->`, rows)
    .split('\n')[4]
    ?.slice(2, -2)
    .split(' | ')

test('a table cell shows the grade and action count of a section, or that the section was not tested', (t) => {
  t.deepEqual(cellsOf('bySections', rowWith([forgets], 'affected'))?.slice(1, 6), [
    'not tested',
    'conforms (3)',
    'deviates (5)',
    'not tested',
    'deviates: [**bug, can lose data**](#the-bugs)',
  ])
})

test('a failed run is expected only if known bugs account for its findings', (t) => {
  const other = { name: 'Timeout.disabled', kind: 'unexplained', accepted: false } as const
  const violating = { ...verdict, violations: [{ rule: 'ElectionSafety', waived: false }] }
  t.true(isExpected([forgets], verdict))
  t.false(isExpected([], verdict))
  t.false(isExpected([forgets], { ...verdict, deviations: [other, ...verdict.deviations] }))
  t.true(isExpected([forgets], violating))
  t.false(isExpected([{ ...forgets, isContained: true }], violating))
  t.false(isExpected([forgets], { ...verdict, verdict: 'inconclusive' }))
})

test('every entry of the catalog belongs to a section', (t) => {
  t.deepEqual(
    Object.keys(CATALOG).filter((name) => sectionOf(name) === undefined),
    [],
  )
})

test('a library is not marked as unaffected if another run shows the bug or the gallery run needs non-FIFO links', (t) => {
  const rows = [
    rowWith([], 'not affected'),
    rowWith([{ ...forgets, seed: 1 }], 'not affected'),
    rowWith([], 'not affected', { ...library, isOrdered: true }),
  ]
  t.deepEqual(cellsOf('byBugs', ...rows), ['Forgets', 'not affected', '**affected** †', '? (1)'])
})

test('a reported bug needs both a reproducing run and a source code analysis', (t) => {
  t.deepEqual(unsupportedClaims(rowWith([forgets], 'affected')), [])
  t.deepEqual(unsupportedClaims(rowWith([forgets], 'not affected')), [
    'the gallery does not reproduce this known bug: votedFor is lost',
  ])
  t.regex(
    unsupportedClaims(rowWith([], 'affected')).join(),
    /reproduces Forgets: confirm it in the library's source code/,
  )
  t.throws(() => rowWith([{ what: 'votedFor is lost', seed: 1 }], 'not affected'), {
    message: /has no analysis/,
  })
})

test('docs/Implementations.md matches the saved results (update with npm run verify -- libraries --table)', (t) => {
  const page = readFileSync(PAGE, 'utf8')
  t.is(withTables(page, measured()), page)
  t.not(withTables(page, []), page)
})

test('every measured deviation belongs to a section that the library was tested on', (t) => {
  const hidden = measured().flatMap(({ deviations, taken }) =>
    deviations.filter((name) => !Object.hasOwn(taken, sectionOf(name) ?? '')),
  )
  t.deepEqual(hidden, [])
})

test('every new bug has a report in docs/reports, and every report has a bug', (t) => {
  const linked = measured().flatMap(({ bugs }) =>
    bugs.flatMap(({ report }) => /\(reports\/(.+)\)/.exec(report)?.[1] ?? []),
  )
  t.deepEqual(
    [...new Set(['README.md', ...linked])].toSorted(),
    readdirSync('docs/reports').toSorted(),
  )
})
