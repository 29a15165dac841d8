import { readFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { Readable } from 'node:stream'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import type { TraceSource } from '../../../src/check/runs/TraceSources.ts'
import { pipeSource } from '../../../src/cli/io/Pipe.ts'
import { failuresOf } from '../../check/TestTraces.ts'

const TRACE = readFileSync('test/check/runs/cases/bug-after-swapped-lines.ndjson', 'utf8')

const pipeOf = (lines: Iterable<string>, maxBuffered?: number): Promise<TraceSource> =>
  pipeSource(
    '-',
    Readable.from(lines).map((line: string) => Buffer.from(`${line}\n`)),
    maxBuffered,
  )

const check = async (source: TraceSource) => {
  const runs = await checkRuns([source])
  return E.isLeft(runs) ? runs : await runs.right[0]?.check()
}

test('several readers each get the whole of a pipe that exceeds the buffer', async (t) => {
  const { open } = await pipeOf(TRACE.split('\n'), 100)
  const read = async () => {
    const opened = await open()
    return E.isLeft(opened) ? opened.left.message : text(opened.right)
  }
  const texts = [...(await Promise.all([read(), read()])), await read()]
  t.deepEqual(texts, Array(3).fill(`${TRACE}\n`))
})

test('a pipe of more than 32 MiB is reordered like a file', async (t) => {
  const padded = TRACE.split('\n').map((line) => line.padEnd(3 << 19))
  const checked = await check(await pipeOf(padded))
  t.deepEqual(
    checked && E.map(failuresOf)(checked),
    E.right(['AdvanceCommitIndex.disabled-by-currentTerm at 25']),
  )
})

test('an endless pipe is read only as far as its first error', async (t) => {
  function* endless() {
    for (;;) yield 'y'.repeat(1000)
  }
  t.like(await check(await pipeOf(endless(), 100)), { left: { file: '-', line: 1 } })
})
