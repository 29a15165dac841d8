import test from 'ava'
import { createRaftMachine } from '../../../src/check/RaftMachine.ts'
import { attempt, createScene, huntFor, pointAt } from '../../../src/check/search/Scene.ts'
import type { FunctionValue } from '../../../src/tla/Embedding.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
const machine = createRaftMachine(await raftSpecification(), header)

test('an action that cannot be evaluated is not enabled: no server has committed what it lacks', (t) => {
  const [initial = []] = machine.initialStates()
  const place = machine.specification.variables.findIndex(({ name }) => name === 'commitIndex')
  const { domain } = initial[place] as FunctionValue
  const state = initial.with(place, machine.interner.fn(domain, [1]))
  const hunt = huntFor(createScene(machine, header), { server: 's1' }, 1)
  t.deepEqual(attempt(hunt, pointAt(hunt, state), 'ApplyEntry'), [])
  t.like(hunt.effort.obstacles, [{ _tag: 'NotEnabled', action: 'ApplyEntry' }])
})
