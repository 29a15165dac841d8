import test from 'ava'
import {
  commandsBelow,
  commandsNotRun,
  expandPage,
  shownRegions,
} from '../../../scripts/pages/Page.ts'
import type { ShellResult, PageSources } from '../../../scripts/pages/Page.ts'

const sourcesWith = (result: ShellResult): PageSources => ({
  read: (file) => (file === 'M.tla' ? 'A == 1\nB == 2\n' : undefined),
  version: (options) =>
    options.length === 0
      ? { tla: 'A == 1\nB == 2\n', ts: 'const a = 1\nconst b = 2\n' }
      : { tla: 'A == 1\nB == 3\nC == 4\n', ts: 'const a = 1\nconst b = 3\nconst four = 4\n' },
  run: () => result,
})

const sources = sourcesWith({ exit: 0, output: 'ok in 1.5 s, 120 lines a second\n' })

const page = (mark: string, body: string, close: string): string =>
  ['# Title', '', mark, body, close, '', 'after'].join('\n')

const region = (body: string): string => page('<!-- region M.tla A B -->', body, '<!-- /region -->')
const run = (body: string, mark = '<!-- run: act -->'): string => page(mark, body, '<!-- /run -->')

test('a region block replaces its previous content, and expanding it again changes nothing', (t) => {
  const expected = { text: region('```tla\nA == 1\n\nB == 2\n```'), problems: [] }
  t.deepEqual(expandPage(region('old\nolder'), sources), expected)
  t.deepEqual(expandPage(expected.text, sources), expected)
})

const pair = (mark: string, body = 'old'): string =>
  page(`<!-- pair${mark} -->`, body, '<!-- /pair -->')

test('a pair block shows an option’s new definitions in full and its changes as diffs', (t) => {
  const mark = ' with PreVote: C | four; B'
  const cells = [
    '```tla\nC == 4\n```',
    '```ts\nconst four = 4\n```',
    '```diff tla\n-B == 2\n+B == 3\n```',
    '```diff ts\n-const b = 2\n+const b = 3\n```',
  ]
  t.deepEqual(expandPage(pair(mark), sources), { text: pair(mark, cells.join('\n')), problems: [] })
})

test('a pair block reports a missing definition, option or scenario', (t) => {
  const problemOf = (mark: string) => expandPage(pair(mark), sources).problems
  t.deepEqual(problemOf(': A | four'), ['3: with these options, Raft.ts does not define four'])
  t.deepEqual(problemOf(' with Slow: A'), ['3: unknown option Slow'])
  t.deepEqual(problemOf(' in No/Run: A'), ['3: traces/scenarios/No/Run.scenario: no such file'])
})

test('a pair block links only to a scenario with the same options, in any order', (t) => {
  const read = () => 'cluster s1 s2 with LeaderNoOp, ReadIndex\ntimeout s1\n'
  const version = () => ({ tla: 'Timeout == 1\n', ts: '' })
  const problemsWith = (options: string) =>
    expandPage(pair(` with ${options} in Run: Timeout |`), { ...sources, read, version }).problems
  t.deepEqual(problemsWith('ReadIndex + LeaderNoOp'), [])
  t.regex(problemsWith('ReadIndex').join(), /LeaderNoOp \+ ReadIndex, but the block has ReadIndex;/)
})

test('a run block collapses the states of a counterexample, but not the bug', (t) => {
  const output = 'Bug: b\nThe shortest counterexample has 2 states. Changes:\n\nState 1\nState 2\n'
  const { text } = expandPage(run(''), sourcesWith({ exit: 0, output }))
  t.regex(
    text,
    /Bug: b\n```\n<details>.*2 states.*\n\n```text\nState 1\nState 2\n```\n\n<\/details>/,
  )
})

test('a run block shows the command and its output', (t) => {
  t.is(
    expandPage(run(''), sources).text,
    run('```console\n$ act\nok in 1.5 s, 120 lines a second\n```'),
  )
})

test('a run unseen block shows only the output', (t) => {
  const mark = '<!-- run unseen: act -->'
  t.is(
    expandPage(run('', mark), sources).text,
    run('```text\nok in 1.5 s, 120 lines a second\n```', mark),
  )
})

test('a run block keeps its output if only measurements have changed', (t) => {
  const before = run('```console\n$ act\nok in 27 s, 99.5 lines a second\n```')
  t.is(expandPage(before, sources).text, before)
})

test('a run block replaces its output if more than the measurements has changed', (t) => {
  const before = run('```console\n$ act\nok in 27 s, 99 words a second\n```')
  t.not(expandPage(before, sources).text, before)
})

test('an unexpected exit code is reported and leaves the block unchanged', (t) => {
  const failing = sourcesWith({ exit: 1, output: 'no' })
  const { text, problems } = expandPage(run('old'), failing)
  t.is(text, run('old'))
  t.deepEqual(problems, ['3: "act" exited with code 1, expected 0:\nno'])
  t.deepEqual(expandPage(run('', '<!-- run exit=1: act -->'), failing).problems, [])
})

test('a missing file, region or closing marker is reported with its line number', (t) => {
  const text = [
    '<!-- region N.tla A -->',
    '<!-- /region -->',
    '<!-- region M.tla C -->',
    '<!-- /region -->',
    '<!-- run: act -->',
    '<!-- region M.tla A -->',
    '<!-- /region -->',
    '<!-- run: act -->',
  ].join('\n')
  t.deepEqual(expandPage(text, sources).problems, [
    '1: N.tla: no such file',
    '3: M.tla: no definition or "#region" is named C',
    '5: the block has no closing "<!-- /run -->"',
    '8: the block has no closing "<!-- /run -->"',
  ])
})

test('a code fence in a command’s output does not end the enclosing code block', (t) => {
  const { text } = expandPage(run(''), sourcesWith({ exit: 0, output: '```\nx\n```' }))
  t.is(text, run('````console\n$ act\n```\nx\n```\n````'))
})

test('shownRegions lists the file and name of each excerpt', (t) => {
  t.deepEqual(shownRegions(region('')), [
    { file: 'M.tla', name: 'A' },
    { file: 'M.tla', name: 'B' },
  ])
})

test('commandsNotRun finds shell commands that no run block executes', (t) => {
  const text = [
    '<!-- run: act -->',
    '```console',
    '$ act',
    '```',
    '<!-- /run -->',
    '```sh',
    'npm start   # compares',
    '# a remark',
    'act',
    '```',
    '```ts',
    'const x = 1',
    '```',
  ].join('\n')
  t.deepEqual(commandsNotRun(text), ['npm start'])
})

test('commandsBelow returns the commands under one heading, in order', (t) => {
  const text = [
    '## A',
    '```sh',
    'a',
    '```',
    '## B',
    '```sh',
    'b  # first',
    'c',
    '```',
    '### C',
    '```sh',
    'd',
    '```',
  ]
  t.deepEqual(commandsBelow(text.join('\n'), '## B'), ['b', 'c'])
  t.deepEqual(commandsBelow(text.join('\n'), '## D'), [])
})
