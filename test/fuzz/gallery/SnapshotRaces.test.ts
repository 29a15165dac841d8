import test from 'ava'
import { mapStep } from '../../../scripts/mutants/Patch.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { InstallSnapshot, TakeSnapshot } from '../../../src/raft/Compaction.ts'
import type { Constants } from '../../../src/raft/Constants.ts'
import { persist } from '../../../src/raft/Effect.ts'
import { entryAt, termAt } from '../../../src/raft/Log.ts'
import type { Server, Snapshot } from '../../../src/raft/Server.ts'
import { applied } from '../../../src/raft/StateMachine.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'

const BUG = 'SnapshotContentsFromAnotherIndex'

/** Returns the state machine as it will be once the server has applied every committed entry. */
const machineAtCommit = (constants: Constants, s: Server): Server['machine'] => {
  let { machine } = s
  for (let index = s.lastApplied + 1; index <= s.commitIndex; index++)
    ({ machine } = applied(constants, machine, entryAt(s.log, index), index))
  return machine
}

const snapshotAt = (s: Server, index: number, machine = s.machine): Snapshot => ({
  ...s.snapshot,
  lastIncludedIndex: index,
  lastIncludedTerm: termAt(s.log, index),
  machine,
})

/** Returns the outcome for a leader that makes the snapshot for a follower on demand, and sends it in one message. */
const outcomeOnDemand = (
  make: (constants: Constants, s: Server) => Snapshot,
  others: Rules = {},
) => {
  const rules: Rules = {
    ...others,
    InstallSnapshot: (constants, s, argument) =>
      mapStep(InstallSnapshot, (step) => ({ ...step, server: s }))(
        constants,
        s.snapshot.lastIncludedIndex > 0 ? { ...s, snapshot: make(constants, s) } : s,
        argument,
      ),
  }
  return outcomesFor(coreSubject({ rules, policy: { maxEntries: 64, maxChunks: 2 } }), BUG)
}

test('a snapshot that is made on demand must have the index of its contents', async (t) => {
  t.deepEqual(await outcomeOnDemand((_, s) => snapshotAt(s, s.lastApplied)), ['not affected'])
  t.deepEqual(await outcomeOnDemand((_, s) => snapshotAt(s, s.commitIndex)), ['affected'])
  t.deepEqual(
    await outcomeOnDemand((constants, s) =>
      snapshotAt(s, s.lastApplied, machineAtCommit(constants, s)),
    ),
    ['affected'],
  )
})

test('a leader that stores a snapshot with entries that it has yet to apply is affected', async (t) => {
  const rules: Rules = {
    TakeSnapshot: mapStep(TakeSnapshot, ({ server }, before, _argument, constants) => {
      const snapshot = { ...server.snapshot, machine: machineAtCommit(constants, before) }
      return { server: { ...server, snapshot }, effects: [persist({ snapshot })] }
    }),
  }
  t.deepEqual(await outcomesFor(coreSubject({ rules }), BUG), ['affected'])
  // If the follower gets a correct snapshot instead, only a restart shows the stored one.
  t.deepEqual(await outcomeOnDemand((_, s) => snapshotAt(s, s.lastApplied), rules), ['affected'])
})

test('an adapter that does not show its state machine is not tested', async (t) => {
  const { begin, ask } = coreSubject()
  const hiding: typeof ask = async (input) => {
    const response = await ask(input)
    return 'state' in response ? { state: response.state, sent: response.sent } : response
  }
  for (const outcome of await outcomesFor({ begin, ask: hiding }, BUG, 'RestoreRacesWithApplying'))
    t.regex(outcome, /^the test needs lastApplied with "digest" or "executed"/)
})
