import { spawnSync } from 'node:child_process'
import { readFile, writeFile } from 'node:fs/promises'
import test from 'ava'
import { main } from '../../../scripts/binary.ts'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { RUNS, traceOf } from '../../cli/check/RunCheck.ts'
import { TEST_TIMEOUT_MS } from '../../Timeout.ts'

/**
 * Runs a program with an empty environment, so that it cannot find Node on the PATH. Returns its
 * exit code and output, without measurements of time and memory.
 */
const run = (program: string, args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(program, args, {
    encoding: 'utf8',
    env: {},
    timeout: TEST_TIMEOUT_MS,
  })
  const output = `${stdout}${stderr}`.replace(/; \S+ lines\/s|[\d.,]+ (m?s\b|min\b|MB)/g, '')
  // The width of a table's columns depends on the measurements.
  return { status, output: output.replace(/ +/g, ' ') }
}

test.before(async (t) => {
  t.is(await main(), 0)
})

test('the CI guide installs each library that the executable needs and a stock image lacks', async (t) => {
  const { output } = run('/usr/bin/env', [
    'LD_TRACE_LOADED_OBJECTS=1',
    'build/binary/raft-conformance',
  ])
  // apt itself needs these, so every Debian or Ubuntu image has them.
  const stock = /^lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+)$/
  const libraries = [...output.matchAll(/(lib\S+)\.so\.(\d+) =>/g)]
  t.true(libraries.length > 0, output)
  const guide = await readFile('docs/check/ci.md', 'utf8')
  for (const [, name = '', version = ''] of libraries)
    t.true(stock.test(name) || guide.includes(`apt-get install -y ${name}${version}\n`), name)
})

test('the standalone executable gives the same results as the npm package', async (t) => {
  const program = 'build/binary/raft-conformance'
  const adapter = `'${process.execPath}' examples/adapters/raft.mjs`
  const commands = [
    [1, 'check', 'traces/examples/old-term-committed.ndjson'],
    [0, 'check', 'traces/examples/follower-commits-rightly.ndjson'],
    [2, 'check', 'spec/no-such-trace.ndjson'],
    [1, 'explore', 'test/tla/explore/models/Jugs.cfg'],
    [0, 'conform', 'TwoLearners'],
    [0, 'generate', '--steps', '20'],
    [0, 'fuzz', '--adapter', adapter, '--jobs', '2', '--only', 'search', '--runs', '1'],
  ] as const
  for (const [status, ...args] of commands) {
    const binary = run(program, args)
    const node = run(process.execPath, ['build/src/cli/bin.js', ...args])
    t.deepEqual(binary, node, args.join(' '))
    t.is(binary.status, status, binary.output)
  }
  const copied = await withTemporaryDirectory((directory) => {
    t.is(run(program, ['init', '--recorder', 'raft-rs', directory]).status, 0)
    return readFile(`${directory}/raft_trace.rs`, 'utf8')
  })
  t.is(copied, await readFile('integrations/recorders/rust/raft_trace.rs', 'utf8'))
})

test('the standalone executable reports a violation before the end of a long run', (t) =>
  withTemporaryDirectory(async (directory) => {
    const file = `${directory}/long.ndjson`
    const line = { server: 's3', action: 'Restart' }
    await writeFile(file, traceOf([...RUNS.lostVote, ...Array.from({ length: 2100 }, () => line)]))
    const binary = run('build/binary/raft-conformance', ['check', file])
    t.deepEqual(binary, run(process.execPath, ['build/src/cli/bin.js', 'check', file]))
    t.regex(binary.output, /violates VoteRetention \(still checking\)/)
  }))
