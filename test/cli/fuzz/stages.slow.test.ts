import test from 'ava'
import { basic, fuzzOn, staged } from './fuzzOn.ts'

test('the elections stage sends a finished Raft no later event, and lists the untested stages', async (t) => {
  const core = basic({ options: ['Compaction', 'SingleServerChanges', 'LeaderNoOp', 'PreVote'] })
  const later = /"(ClientRequest|Restart|crash|\w+Snapshot|\w+Server|\w+Learner)"/
  const { code, stdout } = await fuzzOn(staged(core, later), ['--stage', 'elections'])
  t.is(code, 0, stdout)
  t.regex(stdout, /is complete\. .*\nNext: --stage replication\n/)
})
