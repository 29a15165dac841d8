/** Tests that `npm start` reports failures. start/branches.slow.test.ts covers a passing run. */
import { basename } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { replay as replayOn } from '../../scripts/canonical/Replay.ts'
import { runStages } from '../../scripts/start.ts'
import { checkReplay } from '../../scripts/start/Checks.ts'
import { inThisThread, type PlanStage } from '../../scripts/start/Stages.ts'
import type { Io } from '../../src/cli/io/Io.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { memoryIo } from '../cli/memoryIo.ts'

const { readText, listDirectory, packageRoot } = nodeIo()

/** Maps the name of a file to a function that changes its text. */
type Edits = Readonly<Record<string, (text: string) => string>>

const ioWith = (edits: Edits) => {
  const readEdited = async (path: string) =>
    E.map((text: string) => edits[basename(path)]?.(text) ?? text)(await readText(path))
  return memoryIo({}, { packageRoot, listDirectory, readText: readEdited }).io
}

const PASSED = { status: 'ok', evidence: 'passed', details: [], mismatches: [] }

/** Explores only the smallest safety model. The other stages pass without running, as no test here is about them. */
const shortPlan = (io: Io): PlanStage => {
  const safety = inThisThread(io)('safety', 'SnapshotToLearner')
  let explored: ReturnType<typeof safety> | undefined
  return ((name) => () => {
    if (name === 'safety') return (explored ??= safety())
    return Promise.resolve(name === 'vectors' ? [] : PASSED)
  }) as PlanStage
}

const runStart = async (names: string[], edits: Edits = {}, verbose = false) => {
  let output = ''
  const io = ioWith(edits)
  const options = { names, upTo: 1000, workers: 1, verbose }
  const code = await runStages(options, shortPlan(io), io, (text) => {
    output += text
  })
  const closingLines = output.trimEnd().split('\n').slice(-9)
  return { code, output, statuses: closingLines.map((line) => line.split(/ {2,}/)[1]).join(', ') }
}

test('a part of Raft that the named models do not exercise is reported as not run', async (t) => {
  const { code, output, statuses } = await runStart(['PlainRaft'])
  t.deepEqual([code, statuses], [0, `ok, ok${', not run'.repeat(7)}`])
  t.regex(output, /^ {2}ok PlainRaft/m)
  t.notRegex(output, /^model +verdict/m)
})

test('--verbose prints the tables, and the closing lines add up to their total', async (t) => {
  const { output } = await runStart(['TogetherRemoval'], {}, true)
  const sumOf = (pattern: RegExp): number =>
    [...output.replaceAll(',', '').matchAll(pattern)].reduce((sum, [, n]) => sum + Number(n), 0)
  const total = sumOf(/^TogetherRemoval +conforms +\d+ +(\d+)/gm)
  t.true(total > 0)
  t.is(sumOf(/actions match in (\d+)/g), total)
})

test('a mismatch fails its part of Raft, and leaves the others inconclusive', async (t) => {
  const { code, output, statuses } = await runStart(['PlainRaft'], {
    'Commitment.tla': (text) => text.replace('N > commitIndex[i]', 'FALSE'),
  })
  t.is(code, 1)
  t.is(statuses, `inconclusive, FAILED, not run, ${'inconclusive, '.repeat(4)}not run, not run`)
  t.regex(output, /FAILED PlainRaft[^]*Counterexample[^]*mismatch at AdvanceCommitIndex/)
})

test('a mismatch fits on a screen, and makes the safety line inconclusive', async (t) => {
  const { output } = await runStart([], {
    'runs.json': () => '{}',
    'Commitment.tla': (text) => text.replace('N > commitIndex[i]', 'N >= commitIndex[i]'),
  })
  t.true(output.split('\n').length <= 60)
  t.notRegex(output, /.{121}/)
  t.is(output.match(/^Counterexample/gm)?.length, 1)
  t.regex(output, /^Safety \S+ +inconclusive +no violation was found/m)
})

test('a safety violation comes first, and the other failures are counted', async (t) => {
  const { code, output, statuses } = await runStart([], {
    'runs.json': () => '{}',
    'Safety.tla': (text) => text.replace('a[1] = b[1] => a[2] = b[2]', 'FALSE'),
  })
  t.is(code, 1)
  t.is(
    statuses,
    'inconclusive, inconclusive, UNSAFE, inconclusive, inconclusive, inconclusive, ok, ok, ok',
  )
  t.regex(output, /^UNSAFE: the specification violates ElectionSafety[^]*^> +\d+\. BecomeLeader/m)
  t.regex(output, /^Run with --verbose to see \d+ more failures/m)
  t.notRegex(output, /Mismatch|.{121}/)
})

test('a replay fails if it has a mismatch or no steps', (t) => {
  const replay = { ...replayOn([]), steps: 1 }
  const mismatches = ['step 3: the terms differ']
  t.like(checkReplay(replay), { status: 'ok' })
  t.like(checkReplay({ ...replay, mismatches }), { status: 'FAILED', details: mismatches })
  t.like(checkReplay({ ...replay, steps: 0 }), { status: 'FAILED' })
})

test('an unknown model causes exit code 2 before any output', async (t) => {
  t.like(await runStart(['Plain']), { code: 2, output: '' })
})
