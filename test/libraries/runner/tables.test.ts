import { readFileSync, readdirSync } from 'node:fs'
import test from 'ava'
import type { Bug, Library, Reading } from './Peer.ts'
import { rowOf, unbacked, type Row } from './Row.ts'
import { sectionOf } from './sections.ts'
import { PAGE, measured, withTables } from './tables.ts'
import type { Verdict } from './Verdict.ts'

const library: Library = { name: 'toy', version: '1', language: 'Go' }
const read: Reading = {
  section: 'crashes',
  code: 'raft.go:7',
  losesData: true,
  report: '',
  like: ['Forgets'],
}
const forgets: Bug = { what: 'it forgets', shows: /Restart.votedFor/, read }

const verdict: Verdict = {
  file: 'run.ndjson',
  verdict: 'diverges',
  events: 9,
  differences: { kinds: [{ kind: 'AppendEntries.nextIndex' }, { kind: 'Restart.votedFor' }] },
  coverage: { actions: { Timeout: 2, BecomeLeader: 1, AppendEntries: 5, Restart: 1 } },
}

const rowWith = (bugs: readonly Bug[], gallery: 'has it' | 'has not', of = library): Row =>
  rowOf(
    of,
    'toy',
    [{ cluster: { name: 'toy-1', bugs }, verdicts: [verdict] }],
    [
      {
        name: 'Forgets',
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

test('a cell says how often its section was exercised, or that it was not', (t) => {
  t.deepEqual(cellsOf('bySections', rowWith([forgets], 'has it'))?.slice(1, 6), [
    'not tried',
    'conforms (3)',
    'differs (5)',
    'not tried',
    '[**diverges, can lose data**](#the-bugs)',
  ])
})

test('a library is not cleared of a bug that another run shows, nor by a run that its links forbid', (t) => {
  const rows = [
    rowWith([], 'has not'),
    rowWith([{ ...forgets, seed: 1 }], 'has not'),
    rowWith([], 'has not', { ...library, isOrdered: true }),
  ]
  t.deepEqual(cellsOf('byBugs', ...rows), ['Forgets', 'has not', '**has it** †', '? (1)'])
})

test('an accusation needs both a run and a reading of the code', (t) => {
  t.deepEqual(unbacked(rowWith([forgets], 'has it')), [])
  t.deepEqual(unbacked(rowWith([forgets], 'has not')), ['the gallery does not show it: it forgets'])
  t.regex(unbacked(rowWith([], 'has it')).join(), /shows Forgets: read the library's code/)
  t.throws(() => rowWith([{ what: 'it forgets', seed: 1 }], 'has not'), {
    message: /nobody has read/,
  })
})

test('the page shows what was measured (npm run verify -- libraries --table)', (t) => {
  const page = readFileSync(PAGE, 'utf8')
  t.is(withTables(page, measured()), page)
  t.not(withTables(page, []), page)
})

test('each difference that was measured shows in a cell', (t) => {
  const hidden = measured().flatMap(({ differs, taken }) =>
    differs.filter((kind) => !Object.hasOwn(taken, sectionOf(kind) ?? '')),
  )
  t.deepEqual(hidden, [])
})

test('each new bug has a report, and each report a bug', (t) => {
  const linked = measured().flatMap(({ bugs }) =>
    bugs.flatMap(({ report }) => /\(reports\/(.+)\)/.exec(report)?.[1] ?? []),
  )
  t.deepEqual(
    [...new Set(['README.md', ...linked])].toSorted(),
    readdirSync('docs/reports').toSorted(),
  )
})
