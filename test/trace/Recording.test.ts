import test from 'ava'
import { headerWith, stepLines } from 'raft-conformance/record'
import { initialServer } from '../../src/raft/Disk.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { step } from '../../src/raft/step.ts'

const constants = constantsOf(['s1', 's2'], { options: ['ReadIndex'] })
const before = initialServer(constants, 's1')

test('the header declares a complete trace', (t) => {
  t.like(headerWith(constants), { complete: ['changes', 'steps', 'received'], order: 'per-server' })
  t.is(headerWith(constants, { order: 'causal' }).order, 'causal')
})

test('a step without an action has no line', (t) => {
  t.deepEqual(stepLines(constants, { before, after: before, effects: [], labels: [] }), [])
})

test('a trace claims to show reads only if the host passes them', (t) => {
  const { server: after, effects, labels } = step(constants, before, { _tag: 'ElectionTimeout' })
  const taken = { before, after, effects, labels }
  t.like(stepLines(constants, taken), [{ server: 's1', reads: undefined }])
  t.deepEqual(stepLines(constants, taken, {})[0]?.reads, { served: [] })
})
