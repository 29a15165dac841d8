/** Cores that make different design choices, for the gallery tests that must work with all of them. */
import { isNone } from 'fp-ts/lib/Option.js'
import type { FaultyCore } from '../../../scripts/mutants/faultyCores.ts'
import { mapStep } from '../../../scripts/mutants/Patch.ts'
import type { GallerySubject } from '../../../src/fuzz/gallery/GalleryBug.ts'
import { ApplyEntry } from '../../../src/raft/Commitment.ts'
import { TakeSnapshot } from '../../../src/raft/Compaction.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { ACTIONS, isSend } from '../../../src/trace/RaftTrace.ts'
import type { CoreAdapterOptions } from '../coreAdapter.ts'
import { coreSubject } from './coreSubject.ts'

/** Returns a subject with a design, and with any fault on top of it. */
type CoreDesign = (fault?: FaultyCore) => GallerySubject

const design =
  (core: Partial<CoreAdapterOptions>, ...options: readonly OptionName[]): CoreDesign =>
  (fault = {}) =>
    coreSubject({ ...core, ...fault, rules: { ...core.rules, ...fault.rules } }, options)

/** Takes a snapshot along with every third entry that it applies. */
const applyAndCompact = mapStep(ApplyEntry, (step, _before, _argument, constants) => {
  if (step.server.lastApplied < step.server.snapshot.lastIncludedIndex + 3) return step
  const compacted = TakeSnapshot(constants, step.server, {})
  if (isNone(compacted)) return step
  return { server: compacted.value.server, effects: [...step.effects, ...compacted.value.effects] }
})

const withoutTakeSnapshot = ({ begin, ask }: GallerySubject): GallerySubject => ({
  begin: async (cluster) => {
    const ready = await begin(cluster)
    return 'does' in ready ? { ...ready, does: [...ready.does, 'TakeSnapshot'] } : ready
  },
  ask: (input) =>
    input.action === 'TakeSnapshot' ? Promise.reject(new Error('unknown event')) : ask(input),
})

/** Sends snapshots only on an InstallSnapshot event, and not on a heartbeat. */
const withSnapshotTimer = ({ begin, ask }: GallerySubject): GallerySubject => ({
  begin,
  ask: async (input) => {
    const response = await ask(input)
    if (!('sent' in response) || input.action !== 'AppendEntries') return response
    const sent = response.sent.filter(({ message }) => message.type !== 'InstallSnapshotRequest')
    return { ...response, sent }
  },
})

export const DESIGNS: Readonly<Record<string, CoreDesign>> = {
  'applies at once, with no-ops and PreVote': design({ waitsFor: [] }, 'LeaderNoOp', 'PreVote'),
  'sends only on request, with joint consensus': design(
    { waitsFor: ['ApplyEntry', ...ACTIONS.filter(isSend)] },
    'JointConsensus',
  ),
  'writes asynchronously, with catch-up rounds': design(
    { hasOneTimer: true },
    'AsynchronousStorage',
    'CatchUp',
    'CheckQuorum',
  ),
  'applies configurations late, with pipelining on an ordered network': design(
    { network: 'ordered' },
    'ConfigurationAppliedLate',
    'SingleServerChanges',
    'LeaderNoOp',
    'ConflictHint',
    'Pipelining',
  ),
  'takes snapshots by itself': (fault) =>
    withoutTakeSnapshot(design({ rules: { ApplyEntry: applyAndCompact } })(fault)),
  'sends snapshots on a timer of their own': (fault) => withSnapshotTimer(design({})(fault)),
}
