import { spawnSync } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import test from 'ava'
import { main } from '../../../scripts/binary.ts'
import { inTemporaryFolder } from '../../../scripts/running/Process.ts'
import { PATIENCE_MS } from '../../patience.ts'

/** Without any environment: no Node is found there. What it says, but for times and memory. */
const run = (program: string, args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(program, args, {
    encoding: 'utf8',
    env: {},
    timeout: PATIENCE_MS,
  })
  return { status, said: `${stdout}${stderr}`.replace(/; \S+ lines\/s|[\d.,]+ (m?s\b|MB)/g, '') }
}

test('the executable says without Node what the package says with it', async (t) => {
  t.is(await main(), 0)
  const program = 'build/binary/raft-conformance'
  const commands = [
    [1, 'check', 'traces/examples/old-term-committed.ndjson'],
    [0, 'check', 'traces/examples/follower-commits-rightly.ndjson'],
    [2, 'check', 'spec/no-such-trace.ndjson'],
    [1, 'explore', 'test/tla/explore/models/Jugs.cfg'],
    [0, 'conform', 'LeaderElection'],
  ] as const
  for (const [status, ...args] of commands) {
    const binary = run(program, args)
    const node = run(process.execPath, ['build/src/cli/bin.js', ...args])
    t.deepEqual(binary, node, args.join(' '))
    t.is(binary.status, status, binary.said)
  }
  const copied = await inTemporaryFolder((folder) => {
    t.is(run(program, ['init', '--recorder', 'raft-rs', folder]).status, 0)
    return readFile(`${folder}/raft_trace.rs`, 'utf8')
  })
  t.is(copied, await readFile('integrations/recorders/rust/raft_trace.rs', 'utf8'))
})
