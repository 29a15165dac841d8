import assert from 'node:assert/strict'
import test from 'ava'
import { checkedStep } from '../../../src/conform/reducer/checkStep.ts'
import type { StepInput } from '../../../src/conform/reducer/Events.ts'
import { defaultPolicy, type Policy } from '../../../src/raft/Policy.ts'
import { showFault } from '../../../src/report/Counterexamples.ts'
import { aLeader, fromPlain, threeServers } from '../../raft/Fixtures.ts'

const detailsOf = (input: StepInput, policy?: Policy): string => {
  const leader = fromPlain(aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }))
  const { fault } = checkedStep(threeServers(), leader, input, policy)
  assert(fault !== undefined)
  return showFault(fault, { verbose: false, files: new Map() }).details.join('\n')
}

test('a difference in the sends alone names Policy.ts, and the reference to update', (t) => {
  // The reference sends to both peers, and then `step` sends to neither.
  let calls = 0
  const policy: Policy = { ...defaultPolicy, pace: (_s, request) => (calls++ < 2 ? [request] : []) }
  const details = detailsOf({ event: { _tag: 'HeartbeatTimeout' } }, policy)
  t.regex(details, /Function: sendActions in src\/raft\/Policy\.ts\nHint: .*referenceStep\.ts/)
})

test('a difference in any other action names step.ts', (t) => {
  const details = detailsOf({ event: { _tag: 'ClientRequest', value: 'x' }, isInvalid: true })
  t.regex(details, /Function: step in src\/raft\/step\.ts$/)
})
