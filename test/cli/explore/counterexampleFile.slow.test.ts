import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

test('a lost response is not written as received, even if receiving it would change nothing', async (t) => {
  const { io, files, stdout, stderr } = specIo({})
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
  t.regex(stdout(), /: Lose\(.*AppendEntriesResponse/)
  t.is(
    files.get('run.ndjson')?.match(/HandleAppendEntriesResponse/g)?.length,
    stdout().match(/: Deliver\(.*AppendEntriesResponse/g)?.length ?? 0,
  )
  t.is(await main(['check', 'run.ndjson'], io), 0)
})
