import test from 'ava'
import { readSourceFiles } from '../../src/cli/conform/readSourceFiles.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import type { ConformMismatch } from '../../src/conform/Mismatch.ts'
import { type BoundAction, boundNames, hasRule } from '../../src/mapping/Correspondence.ts'
import { showFailures } from '../../src/report/Counterexamples.ts'
import { FAILURE_HEIGHT, SCREEN_WIDTH, shareScreen } from '../../src/report/Screen.ts'

const brief = { files: new Map<string, string>(), verbose: false }

const restarts = (length: number): readonly BoundAction[] =>
  Array.from({ length }, () => ({ action: 'Restart', i: 's1' }))

const mismatch: ConformMismatch = {
  what: 'the states differ',
  steps: restarts(1),
  action: { action: 'Timeout', i: 's1' },
  field: { path: 'currentTerm[s1]', spec: '1', core: '2' },
}

const found = [
  { source: 'model Long', mismatch: { ...mismatch, omittedSteps: 70, seed: 3 } },
  { source: 'model Short', mismatch },
]

test('the shortest counterexample is shown once, and the other failures are counted', (t) => {
  const files = new Map([
    ['src/raft/Election.ts', 'const TimeoutNow = 1\nexport const Timeout = 2'],
  ])
  t.deepEqual(showFailures(found, ['a wrong count'], { ...brief, files }), [
    'Mismatch: the states differ',
    'Counterexample (model Short, 2 steps):',
    '    1. s1 restarts',
    '>   2. s1 times out and starts an election',
    'First difference: currentTerm[s1]',
    '  specification  1',
    '  core           2',
    'Rule:   Timeout at src/raft/Election.ts:2',
    'Action: Timeout in spec',
    'Run with --verbose to see 2 more failures.',
  ])
})

test('a wrong state is shown before a wrong disk, and both rules are named', (t) => {
  const onDisk: ConformMismatch = {
    what: 'the disks differ',
    steps: [],
    action: { action: 'ApplyEntry', i: 's1' },
    field: { path: 'disk[s1].lastApplied', spec: '1', core: '0' },
  }
  const lines = showFailures([{ source: 'model Shortest', mismatch: onDisk }, ...found], [], brief)
  t.is(lines[0], 'Mismatch: the states differ')
  t.is(lines.at(-2), 'Several rules differ, and may share a faulty helper: Timeout, ApplyEntry')
})

test('a verbose report shows every failure', (t) => {
  t.regex(
    showFailures(found, ['a wrong count'], { ...brief, verbose: true }).join('\n'),
    /Short[^]*Long, seed 3, 72 steps[^]*70 earlier steps\)\n +71\. [^]*a wrong count$/,
  )
})

test('a mismatch of any size fits on a screen and keeps its locations', (t) => {
  const long = `${'x'.repeat(200)} and\n`.repeat(50)
  const huge: ConformMismatch = {
    ...mismatch,
    what: long,
    steps: restarts(500),
    step: { event: long, labels: restarts(50) },
    field: { path: 'log[s1]', spec: long, core: long },
    thrownIn: { module: 'Log', name: 'termAt' },
    why: {
      text: long,
      span: { file: 'M.tla', line: 3, column: 6, endLine: 3, endColumn: 16 },
      values: Array.from({ length: 50 }, () => ({ text: 'm', shown: 'x'.repeat(500) })),
    },
  }
  const lines = showFailures([{ source: 'model Huge', mismatch: huge }], [], brief)
  t.is(lines.length, FAILURE_HEIGHT)
  t.true(lines.every(({ length }) => length <= SCREEN_WIDTH))
  t.is(lines.at(-1), 'Action: Timeout in spec')
})

test('a long report leaves room on the screen for the next one', (t) => {
  const lines = shareScreen([['line\n'.repeat(99)], [], ['last']])
  t.deepEqual(lines.slice(-2), ['(--verbose shows 85 more lines)', 'last'])
})

test('every action has a description and a location in the sources', async (t) => {
  const format = { ...brief, files: await readSourceFiles(nodeIo()) }
  const m = { type: 'TimeoutNowRequest', source: 's2', dest: 's1', term: 1 } as const
  const given = { i: 's1', j: 's2', c: 1, n: 1, v: 'x', N: 1, newVoters: ['s1'], m }
  for (const name of boundNames) {
    const action = { ...given, action: name } as BoundAction
    const lines = showFailures([{ source: name, mismatch: { ...mismatch, action } }], [], format)
    const text = lines.join('\n')
    t.regex(text, /^> +2\. .*s1/m)
    t.regex(
      text,
      hasRule(action) ? /src\/raft\/(\w+)\.ts:\d+\n.* spec\/\1\.tla:\d+$/ : /Network\.tla:\d+$/,
    )
  }
})
