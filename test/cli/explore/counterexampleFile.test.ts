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

test('a liveness counterexample is printed and written as ITF with its loop', async (t) => {
  const { io, files, stdout } = specIo({})
  t.is(await main([...DOOR, '--out', 'run.json'], io), 1)
  t.regex(
    stdout(),
    /^Door: Temporal property GetsIn is violated[^]*Back to state 1: Swing\. This loop repeats forever/,
  )
  t.like(JSON.parse(files.get('run.json') ?? ''), {
    loop: 0,
    states: [{ open: false }, { open: true, 'mbt::actionTaken': 'Swing' }],
  })
})

test('integers, sets, functions and arguments have the encodings of ITF', async (t) => {
  const { io, files } = specIo({
    'M.tla': `---- MODULE M ----
VARIABLE x
Init == x = <<>>
Put(n) == x' = <<{n}, [name |-> "a"], [k \\in {n} |-> TRUE]>>
Next == \\E n \\in {7} : Put(n)
IsEmpty == x = <<>>
====`,
    'M.cfg': 'INIT Init NEXT Next INVARIANT IsEmpty',
  })
  t.is(await main(['explore', 'M.cfg', '--spec', 'M.tla', '--out', 'run.json'], io), 1)
  const n = { '#bigint': '7' }
  t.like(JSON.parse(files.get('run.json') ?? ''), {
    vars: ['mbt::actionTaken', 'mbt::nondetPicks', 'x'],
    states: [
      { x: [] },
      {
        '#meta': { index: 1, action: 'Put', picks: { n } },
        'mbt::nondetPicks': { n: { tag: 'Some', value: n } },
        x: [{ '#set': [n] }, { name: 'a' }, { '#map': [[n, true]] }],
      },
    ],
  })
})

test('a counterexample of a non-Raft specification cannot be written as a raft-trace', async (t) => {
  const { io, files, stderr } = specIo({})
  t.is(await main([...DOOR, '--out', 'run.ndjson'], io), 2)
  t.regex(stderr(), /^run.ndjson: cannot write the counterexample as a raft-trace/)
  t.is(files.size, 0)
})

test('a Raft counterexample is written as a raft-trace that conforms', async (t) => {
  const { io, files, stderr } = specIo({
    'spec/M.tla': '---- MODULE M ----\nEXTENDS MCRaft\nP == log["s2"] = <<>>\n====',
    'M.cfg': `${readFileSync('spec/models/conformance/PreVote.cfg', 'utf8')}INVARIANT P`,
  })
  const model = ['M.cfg', '--spec', 'spec/M.tla', '--library', 'spec/models']
  t.is(await main(['explore', ...model, '--out', 'run.ndjson'], io), 1, stderr())
  t.regex(files.get('run.ndjson') ?? '', /"sent":\[\{"type":"AppendEntriesRequest"/)
  t.is(await main(['check', 'run.ndjson'], io), 0)
})

/**
 * Checks a model in which s1 campaigns forever. The action named `resetAction` resets the term of
 * s1 to keep the state space finite.
 */
const exploreEndlessElections = async (resetAction: string) => {
  const memory = specIo({
    'spec/M.tla': `---- MODULE M ----
EXTENDS Raft
VARIABLE turn
Others == UNCHANGED <<messages, votedFor, log, stored, snapshotVars, commitVars, roleVars>>
Stand == turn \\in {0, 1, 4} /\\ Timeout("s1") /\\ turn' = IF turn = 4 THEN 2 ELSE turn + 1
Wait == turn = 2 /\\ UNCHANGED vars /\\ turn' = 3
${resetAction} == turn = 3 /\\ currentTerm' = [currentTerm EXCEPT !["s1"] = 1] /\\ Others /\\ turn' = 4
Turn == Stand \\/ Wait \\/ ${resetAction}
Timed == Init /\\ turn = 0 /\\ [][Turn]_<<vars, turn>> /\\ WF_turn(Turn)
Leads == <>(role["s1"] = "Leader")
====`,
    'M.cfg': readFileSync('spec/models/liveness/SplitVotes.cfg', 'utf8')
      .replace(/PROPERTIES.*/, 'PROPERTY Leads')
      .replace(/BrokenLinks.*/, ''),
  })
  const code = await main(
    ['explore', 'M.cfg', '--spec', 'spec/M.tla', '--out', 'run.ndjson'],
    memory.io,
  )
  return { ...memory, code }
}

test('a counterexample with Renumber steps is written as Raft actions with increasing terms', async (t) => {
  const { io, files, stderr, code } = await exploreEndlessElections('Renumber')
  t.is(code, 1, stderr())
  const lines = (files.get('run.ndjson') ?? '').trimEnd().split('\n')
  t.like(
    lines.map((line): unknown => JSON.parse(line)),
    [
      { note: 'the actions from line 4 onward repeat forever' },
      ...[1, 2, 3].map((currentTerm) => ({ action: 'Timeout', state: { currentTerm } })),
    ],
  )
  t.is(await main(['check', 'run.ndjson'], io), 0)
})

test('a counterexample with any other non-Raft step is rejected', async (t) => {
  const { stderr, code } = await exploreEndlessElections('Forget')
  t.is(code, 2)
  t.regex(stderr(), /no Raft action leads to state 5/)
})

test('a counterexample is never written over a module or a configuration', async (t) => {
  const { io, files, stderr } = specIo({})
  for (const file of ['Door.tla', 'Door.cfg']) {
    t.is(await main([...DOOR, '--out', file], io), 2)
    t.true(stderr().includes(`${file}: --out could overwrite a model`))
    t.false(files.has(file))
  }
})
