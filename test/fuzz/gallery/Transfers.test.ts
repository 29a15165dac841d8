/** Checks the test of a leadership transfer whose target has to catch up. */
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { onlyIf } from '../../../scripts/mutants/Patch.ts'
import type { GallerySubject } from '../../../src/fuzz/gallery/GalleryBug.ts'
import { TimeoutNow } from '../../../src/raft/LeadershipTransfer.ts'
import { AppendEntries } from '../../../src/raft/LogReplication.ts'
import { taken } from '../../../src/raft/Rule.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { CoreAdapterOptions } from '../coreAdapter.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'

const BUG = 'TransferStallsAfterCatchUp'
const FAULT = faultyCores.find(({ bug }) => bug === BUG)?.core ?? {}

const outcomeOn = async (subject: GallerySubject) => String(await outcomesFor(subject, BUG))

const show = ({ transferTarget: _, ...state }: ObservedState) => state

/** Returns a leader whose transfer times out at its nth heartbeat, and that sends TimeoutNow only on a heartbeat. */
const timingOutAt = (n: number, config: Partial<CoreAdapterOptions> = {}): GallerySubject => {
  let [heartbeats, isHeartbeat] = [-Infinity, false]
  const rules = { TimeoutNow: onlyIf(TimeoutNow, () => isHeartbeat) }
  const { begin, ask } = coreSubject({ rules, ...config })
  return {
    begin,
    ask: async (input) => {
      isHeartbeat = input.action === 'AppendEntries'
      if (input.action === 'TransferLeadership') heartbeats = 0
      if (isHeartbeat && ++heartbeats === n) await ask({ server: 's1', action: 'AbortTransfer' })
      return ask(input)
    },
  }
}

test('a stalled transfer is found with any options, and without transferTarget', async (t) => {
  const options = ['LeaderNoOp', 'PreVote', 'CheckQuorum', 'ConflictHint', 'Pipelining'] as const
  for (const design of [{}, { show }, { network: 'ordered', hasOneTimer: true }] as const) {
    t.is(await outcomeOn(coreSubject({ ...design, ...FAULT }, options)), 'affected')
    t.is(await outcomeOn(coreSubject(design, options)), 'not affected')
  }
})

test('a leader that stops replicating during a transfer is affected', async (t) => {
  const rules = {
    AppendEntries: ((constants, s, argument) =>
      s.role._tag === 'Leader' && s.role.transferTarget !== null
        ? taken(s, [])
        : AppendEntries(constants, s, argument)) satisfies typeof AppendEntries,
  }
  t.is(await outcomeOn(coreSubject({ rules })), 'affected')
})

test('a transfer that times out is stalled only if the leader has let a heartbeat go by', async (t) => {
  t.is(await outcomeOn(timingOutAt(3)), 'not affected')
  t.is(await outcomeOn(timingOutAt(3, FAULT)), 'affected')
  t.regex(await outcomeOn(timingOutAt(2)), /but s1 ended it sooner$/)
})

test('a leader that drops a transfer to a server that is behind is not tested', async (t) => {
  const rules: CoreAdapterOptions['rules'] = {
    TransferLeadership: (_constants, s) => taken(s, []),
    TimeoutNow: () => none,
  }
  for (const design of [{}, { show }])
    t.regex(await outcomeOn(coreSubject({ ...design, rules })), /but s1 ended it sooner$/)
})
