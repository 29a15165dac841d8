/** Options go together for the format exactly where the specification assumes that they do. */
import test from 'ava'
import { createRaftMachine } from '../../src/check/RaftMachine.ts'
import { contradictionIn } from '../../src/raft/Combination.ts'
import { OPTIONS, type TraceHeader } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'

/** Each one, each pair, and each pair beside LeaseRead, which needs two others. */
const combinations: readonly (readonly string[])[] = OPTIONS.flatMap((one, k) =>
  OPTIONS.slice(k).flatMap((other) => [
    [one, other],
    ['LeaseRead', one, other],
  ]),
)

test('the format refuses the options that the specification refuses, and no others', async (t) => {
  const specification = await raftSpecification()
  for (const given of combinations) {
    const header: TraceHeader = {
      ...{ format: 'raft-trace', version: 1, servers: ['s1'] },
      options: OPTIONS.filter((name) => given.includes(name)),
    }
    const machine = createRaftMachine(specification, header)
    const isAssumed = machine.specification.assumptions.every(
      (assumption) => machine.evaluate(assumption, []) === true,
    )
    t.is(contradictionIn(given) === undefined, isAssumed, given.join(', '))
  }
})

test('it says what is missing, or what to leave out', (t) => {
  t.regex(contradictionIn(['LeaseRead']) ?? '', /^LeaseRead needs ReadIndex and CheckQuorum/)
  t.regex(contradictionIn(['JointConsensus', 'SingleServerChanges']) ?? '', /leave out the other$/)
  const late = ['AsynchronousStorage', 'ConfigurationAppliedLate']
  t.regex(contradictionIn(late) ?? '', /leave out AsynchronousStorage$/)
})
