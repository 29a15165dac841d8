/** Checks `findOptionConflict` against the ASSUME statements of the specification. */
import test from 'ava'
import { compileRaftSpec } from '../../src/check/RaftModel.ts'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import { OPTIONS, type TraceHeader } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { sweep } from '../Sweep.ts'

/**
 * Every option and pair of options, both with and without LeaseRead, which requires two other
 * options.
 */
const combinations: readonly (readonly string[])[] = OPTIONS.flatMap((one, k) =>
  OPTIONS.slice(k).flatMap((other) => [
    [one, other],
    ['LeaseRead', one, other],
  ]),
)

test('findOptionConflict rejects exactly the combinations that the specification rejects', async (t) => {
  const specification = await raftSpecification()
  for (const options of sweep(combinations, 100)) {
    const header: TraceHeader = {
      format: 'raft-trace',
      version: 1,
      servers: ['s1'],
      options: OPTIONS.filter((name) => options.includes(name)),
    }
    const machine = compileRaftSpec(specification, header)
    const isAssumed = machine.specification.assumptions.every(
      (assumption) => machine.evaluate(assumption, []) === true,
    )
    t.is(findOptionConflict(options) === undefined, isAssumed, options.join(', '))
  }
})

test('the message for an option conflict says which options to add or remove', (t) => {
  t.regex(findOptionConflict(['LeaseRead']) ?? '', /^LeaseRead requires ReadIndex and CheckQuorum/)
  t.regex(findOptionConflict(['Pipelining']) ?? '', /^Pipelining requires ConflictHint/)
  t.regex(
    findOptionConflict(['JointConsensus', 'SingleServerChanges']) ?? '',
    /remove one of them$/,
  )
  const late = ['AsynchronousStorage', 'ConfigurationAppliedLate']
  t.regex(findOptionConflict(late) ?? '', /remove AsynchronousStorage$/)
})
