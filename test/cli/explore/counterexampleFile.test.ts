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
    'M.cfg': `${readFileSync('spec/models/conformance/PreVote.cfg', 'utf8')}INVARIANT P`,
  })
  const model = ['M.cfg', '--spec', 'spec/M.tla', '--library', 'spec/models']
  t.is(await main(['explore', ...model, '--out', 'run.ndjson'], io), 1, stderr())
  t.regex(files.get('run.ndjson') ?? '', /"sent":\[\{"type":"AppendEntriesRequest"/)
  t.is(await main(['check', 'run.ndjson'], io), 0)
})

/** Elections without end, by a schedule that takes their terms back. */
const campaigning = async (takingBack: string) => {
  const world = specIo({
    'spec/M.tla': `---- MODULE M ----
EXTENDS Raft
VARIABLE turn
Others == UNCHANGED <<messages, votedFor, log, stored, snapshotVars, commitVars, roleVars>>
Stand == turn \\in {0, 1, 4} /\\ Timeout("s1") /\\ turn' = IF turn = 4 THEN 2 ELSE turn + 1
Wait == turn = 2 /\\ UNCHANGED vars /\\ turn' = 3
${takingBack} == turn = 3 /\\ currentTerm' = [currentTerm EXCEPT !["s1"] = 1] /\\ Others /\\ turn' = 4
Turn == Stand \\/ Wait \\/ ${takingBack}
Timed == Init /\\ turn = 0 /\\ [][Turn]_<<vars, turn>> /\\ WF_turn(Turn)
Leads == <>(role["s1"] = "Leader")
====`,
    'M.cfg': readFileSync('spec/models/liveness/SplitVotes.cfg', 'utf8')
      .replace(/PROPERTIES.*/, 'PROPERTY Leads')
      .replace(/Cut.*/, ''),
  })
  const code = await main(
    ['explore', 'M.cfg', '--spec', 'spec/M.tla', '--out', 'run.ndjson'],
    world.io,
  )
  return { ...world, code }
}

test('a lasso that counts terms anew is written in actions of Raft, with terms that rise', async (t) => {
  const { io, files, stderr, code } = await campaigning('Renumber')
  t.is(code, 1, stderr())
  const lines = (files.get('run.ndjson') ?? '').trimEnd().split('\n')
  t.like(
    lines.map((line): unknown => JSON.parse(line)),
    [
      { note: 'the actions from line 4 on are repeated for ever' },
      ...[1, 2, 3].map((currentTerm) => ({ action: 'Timeout', state: { currentTerm } })),
    ],
  )
  t.is(await main(['check', 'run.ndjson'], io), 0)
})

test('any other step that is none of Raft is not passed over', async (t) => {
  const { stderr, code } = await campaigning('Forget')
  t.is(code, 2)
  t.regex(stderr(), /no action of Raft leads to state 5/)
})
