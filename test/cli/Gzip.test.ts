/** Tests `check` on compressed traces. */
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import type { Watch } from '../../src/cli/io/Io.ts'
import { main } from '../../src/cli/program.ts'
import { filesOf, RUNS, traceOf } from './check/RunCheck.ts'
import { memoryIo } from './memoryIo.ts'

const check = async (files: Readonly<Record<string, Buffer>>, ...args: readonly string[]) => {
  const names = Object.fromEntries(Object.keys(files).map((file) => [file, '']))
  const { io, stdout, stderr } = memoryIo(names, {
    openFile: (path) => Promise.resolve(E.right(Readable.from([files[path]]))),
    watch: () => ({}) as Watch,
  })
  return { code: await main(['check', ...args], io), stdout: stdout(), stderr: stderr() }
}

test('a compressed trace gets the same report as a plain one', async (t) => {
  const trace = Buffer.from(traceOf(RUNS.lostVote))
  const plain = await check({ 'run.log': trace }, 'run.log')
  t.is(plain.code, 1)
  t.deepEqual(await check({ 'run.gz': gzipSync(trace) }, 'run.gz'), {
    ...plain,
    stdout: plain.stdout.replaceAll('run.log', 'run.gz'),
  })
})

test('a directory stands for its compressed traces, but not for other archives', async (t) => {
  const files = Object.entries(filesOf(RUNS.conforming)).map(
    ([file, text]) => [`run/${file}.gz`, gzipSync(text)] as const,
  )
  t.like(await check({ ...Object.fromEntries(files), 'run/logs.tar.gz': gzipSync('') }, 'run'), {
    code: 0,
    stderr: 'run: ignored 1 file without the extension .ndjson or .jsonl\n',
  })
})

const valid = gzipSync(traceOf(RUNS.conforming))

for (const [name, bytes, cause] of [
  ['truncated', valid.subarray(0, -10), 'unexpected end of file'],
  ['corrupt', Buffer.concat([valid.subarray(0, -8), Buffer.alloc(8)]), 'incorrect data check'],
  ['padded', Buffer.concat([valid, Buffer.alloc(8), valid]), 'data after its end'],
] as const)
  test(`a ${name} file with the extension .gz is bad input`, async (t) => {
    t.like(await check({ 'run.gz': bytes }, 'run.gz'), {
      code: 2,
      stderr: `run.gz: cannot decompress the file (${cause}), expected complete gzip data; copy it again, or if a crash cut it short, check the output of gzip -dc\n`,
    })
  })

test('the contents of a file decide whether it is decompressed, not its name', async (t) => {
  const trace = Buffer.from(traceOf(RUNS.lostVote))
  for (const file of ['run.ndjson', 'run.gz']) {
    const plain = await check({ [file]: trace }, file)
    t.is(plain.code, 1)
    t.deepEqual(await check({ [file]: gzipSync(trace) }, file), plain)
  }
})

test('a compressed copy of a trace in a directory is ignored', async (t) => {
  const files = { 'run/a.ndjson': Buffer.from(traceOf(RUNS.conforming)), 'run/a.ndjson.gz': valid }
  t.like(await check(files, 'run'), {
    code: 0,
    stderr: 'run/a.ndjson.gz: ignored because its uncompressed file exists\n',
  })
})

test('an output cannot be named .gz', async (t) => {
  t.like(await check({ 'run.gz': valid }, 'run.gz', '--cause', 'small.gz'), {
    code: 2,
    stderr: 'small.gz: --cause does not compress its output; remove .gz from the name\n',
  })
})

test('--follow rejects a compressed file', async (t) => {
  t.like(await check({ 'run.gz': valid }, 'run.gz', '--follow'), {
    code: 2,
    stderr: 'run.gz: --follow does not support .gz files; run check without --follow\n',
  })
})
