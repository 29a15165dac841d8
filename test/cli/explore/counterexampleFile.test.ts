import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const DOOR = [
  'explore',
  'test/tla/explore/models/Door.cfg',
  '--spec',
  'test/tla/explore/models/Door.tla',
]

test('a lasso is printed, and written as ITF with its loop', async (t) => {
  const { io, files, stdout } = specIo({})
  t.is(await main([...DOOR, '--out', 'run.json'], io), 1)
  t.regex(
    stdout(),
    /^Door: Temporal property GetsIn is violated[^]*Back to state 1: Swing, and so on/,
  )
  t.like(JSON.parse(files.get('run.json') ?? ''), {
    loop: 0,
    states: [{ open: false }, { open: true, 'mbt::actionTaken': 'Swing' }],
  })
})

test('what is no run of Raft is not written as one', async (t) => {
  const { io, files, stderr } = specIo({})
  t.is(await main([...DOOR, '--out', 'run.ndjson'], io), 2)
  t.regex(stderr(), /^run.ndjson: no raft-trace can show this run/)
  t.is(files.size, 0)
})

test('a run of Raft is written as a raft-trace, which conforms', async (t) => {
  const { io, files, stderr } = specIo({
    'spec/M.tla': '---- MODULE M ----\nEXTENDS MCRaft\nP == log["s2"] = <<>>\n====',
    'M.cfg': `${readFileSync('spec/models/PreVote.cfg', 'utf8')}INVARIANT P`,
  })
  const model = ['M.cfg', '--spec', 'spec/M.tla', '--library', 'spec/models']
  t.is(await main(['explore', ...model, '--out', 'run.ndjson'], io), 1, stderr())
  t.regex(files.get('run.ndjson') ?? '', /"sent":\[\{"type":"AppendEntriesRequest"/)
  t.is(await main(['check', 'run.ndjson'], io), 0)
})
