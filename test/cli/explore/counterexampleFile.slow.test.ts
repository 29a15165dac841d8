import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { specIo } from '../specIo.ts'

test('in the loop of its lasso a deaf leader sends, and receives nothing', async (t) => {
  const { io, files, stderr } = specIo({})
  const model = [
    'spec/models/liveness/DeafLeader.cfg',
    '--spec',
    'spec/models/liveness/MCTiming.tla',
  ]
  t.is(
    await main(['explore', ...model, '--library', 'spec', '--out', 'run.ndjson'], io),
    1,
    stderr(),
  )
  const text = files.get('run.ndjson') ?? ''
  const loop = text
    .trimEnd()
    .split('\n')
    .slice(Number(/from line (\d+)/.exec(text)?.[1]) - 1)
  t.deepEqual(
    new Set(loop.map((line) => (JSON.parse(line) as TraceLine).action)),
    new Set(['AppendEntries', 'HandleAppendEntriesRequest']),
  )
  t.is(await main(['check', 'run.ndjson'], io), 0)
})
