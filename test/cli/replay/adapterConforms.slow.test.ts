/** Tests the Raft core through the adapter protocol, with various combinations of options. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { coreAdapter } from '../../adapter/coreAdapter.ts'
import { replay, replayOn } from './replayOn.ts'

const optionSets = [
  '',
  'ConflictHint,LeaderNoOp',
  'PreVote,CheckQuorum',
  'LeadershipTransfer',
  'JointConsensus,CatchUp',
  'SingleServerChanges,LeaderNoOp',
  'Compaction,ClientSessions',
  'ReadIndex,LeaderNoOp',
  'AsynchronousStorage',
]

const CONFORMS = /^the core 1: conformance: conforms$/m

for (const grain of ['step', 'rule'] as const)
  for (const options of optionSets)
    test(`the core conforms on random walks, one ${grain} per input, with ${options || 'no options'}`, async (t) => {
      const { code, stdout, stderr } = await replay({ grain }, '--options', options)
      t.deepEqual([code, stderr], [0, ''], stdout)
      t.regex(stdout, /^the core 1: safety: no violation found in 600 events of 3 runs/)
      t.regex(stdout, CONFORMS)
      t.regex(stdout, /\n {2}events +600 accepted, 0 rejected\n/)
    })

const golden = Object.fromEntries(
  readdirSync('traces', { recursive: true, encoding: 'utf8' })
    .filter((name) => /^([A-Z]|walks).*\.ndjson$/.test(name))
    .map((name) => [name, readFileSync(`traces/${name}`, 'utf8')]),
)

const names = Object.keys(golden)

test('a core that runs one rule per input accepts every input of the golden traces', async (t) => {
  const { code, stdout, stderr } = await replayOn(coreAdapter({ grain: 'rule' }), names, golden)
  t.deepEqual([code, stderr], [0, ''], stdout)
  t.regex(stdout, CONFORMS)
  t.true(stdout.includes(` of ${names.length} runs`))
  t.notRegex(stdout, /skipped/)
})

test('a core that runs a full step per input conforms, and skipped inputs are counted', async (t) => {
  const { code, stdout, stderr } = await replayOn(coreAdapter({ grain: 'step' }), names, golden)
  t.deepEqual([code, stderr], [0, ''], stdout)
  t.regex(stdout, CONFORMS)
  t.regex(stdout, /\n {2}skipped +\d+ inputs \(not enabled when scheduled\)\n/)
})
