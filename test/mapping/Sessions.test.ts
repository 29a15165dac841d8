import { fc, testProp } from '@fast-check/ava'
import { createVocabulary } from '../../src/check/observed/Vocabulary.ts'
import { compileRaftSpec, fullRaft } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { createMachineAfter } from '../../src/mapping/Sessions.ts'
import { toJson } from '../../src/mapping/toJson.ts'
import type { Value } from '../../src/tla/Tla.ts'
import type { ObservedEntry } from '../../src/trace/Observed.ts'

const MAX_SESSIONS = 2

const spec = compileRaftSpec(await raftSpecification(fullRaft), {
  servers: ['s1'],
  options: ['ClientSessions', 'LeaderNoOp'],
  maxSessions: MAX_SESSIONS,
})
const { interner } = spec
const { observedEntry } = createVocabulary(interner, ['s1'])

const entry: fc.Arbitrary<ObservedEntry> = fc.oneof(
  fc.constantFrom<ObservedEntry>({ value: null }, { value: 'x' }, { configuration: {} }),
  fc.constant({ registration: true as const }),
  fc.record({ value: fc.constant('x'), clientId: fc.nat(6), sequenceNum: fc.nat(3) }),
)

/** Returns a state machine as the checker has it, which does not execute commands. */
const withoutResults = (machine: Value): string =>
  JSON.stringify(toJson(machine)).replaceAll('"x"', 'null')

testProp(
  'the sessions of a snapshot are those that the specification has after applying each entry',
  [fc.array(entry, { maxLength: 20, size: 'max' }), fc.array(fc.nat(20), { minLength: 2 })],
  (t, logged, indexes) => {
    const entries = logged.map((each) => observedEntry({ term: 1, ...each }))
    const initial = spec.evaluate('InitialMachine', [])
    const expectedAt = (index: number): Value =>
      entries
        .slice(0, index)
        .reduce((machine, each, k) => spec.evaluate('Applied', [machine, each, k + 1]), initial)
    const machineAfter = createMachineAfter(interner, MAX_SESSIONS)
    const snapshotAt = (index: number, machine: Value): Value =>
      interner.record(Object.entries({ lastIncludedIndex: index, machine }))
    const covered = Math.min(...indexes, entries.length)
    const snapshot = snapshotAt(
      covered,
      machineAfter(snapshotAt(0, initial), interner.sequence(entries.slice(0, covered))),
    )
    for (const index of indexes)
      t.is(
        withoutResults(machineAfter(snapshot, interner.sequence(entries.slice(covered, index)))),
        withoutResults(expectedAt(index)),
      )
  },
  { numRuns: 300 },
)
