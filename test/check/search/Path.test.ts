import test from 'ava'
import { compileRaftSpec } from '../../../src/check/RaftModel.ts'
import {
  createCheckContext,
  createLineSearch,
  rootNode,
} from '../../../src/check/search/CheckContext.ts'
import { attempt } from '../../../src/check/search/Take.ts'
import type { FunctionValue } from '../../../src/tla/Embedding.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
const machine = compileRaftSpec(await raftSpecification(), header)

test('an action that raises a TLA+ evaluation error is treated as not enabled', (t) => {
  const [initial = []] = machine.initialStates()
  const place = machine.specification.variables.findIndex(({ name }) => name === 'commitIndex')
  const { domain } = initial[place] as FunctionValue
  const state = initial.with(place, machine.interner.fn(domain, [1]))
  const search = createLineSearch(
    createCheckContext(machine, header, {
      fullLogOf: ({ view }) => view.log,
      committed: () => machine.interner.empty,
      viewsOf: () => [],
    }),
    { server: 's1' },
    1,
  )
  t.deepEqual(attempt(search, rootNode(search, state), 'ApplyEntry'), [])
  t.like(search.budget.mismatches, [{ _tag: 'NotEnabled', action: 'ApplyEntry' }])
})
