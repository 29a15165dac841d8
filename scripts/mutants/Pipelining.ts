/** Mutants of pipelining (dissertation §10.2.2). */
import { AppendEntries } from '../../src/raft/LogReplication.ts'
import type { Index } from '../../src/raft/Scalars.ts'
import { ofPeer, type Server } from '../../src/raft/Server.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, withOptions, withRole } from './Patch.ts'
import { overrideProgress } from './Progress.ts'

const pipelining = { section: 'D 10.2', options: { ConflictHint: true, Pipelining: true } } as const

/** Returns an AppendEntries rule that also sets one of the recipient's indexes after sending entries. */
const setAfterSending = (
  name: 'nextIndex' | 'matchIndex',
  valueOf: (lastSent: Index, s: Server) => Index,
): typeof AppendEntries =>
  mapStep(AppendEntries, (step, s, { j, n }) => {
    const { role } = step.server
    if (role._tag !== 'Leader' || n === 0) return step
    const value = valueOf(ofPeer(role.nextIndex, j) - 1, s)
    return withRole(step, { ...role, [name]: { ...role[name], [j]: value } })
  })

export const pipeliningMutants: readonly Mutant[] = [
  defineMutant({
    ...pipelining,
    name: 'SendingKeepsNextIndex',
    describe: 'a pipelining leader does not advance nextIndex when it sends entries',
    replaces: { AppendEntries: withOptions(AppendEntries, { Pipelining: false }) },
  }),
  defineMutant({
    ...pipelining,
    name: 'SendingSkipsUnsentEntries',
    describe: 'a pipelining leader advances nextIndex past entries that it has not sent',
    replaces: { AppendEntries: setAfterSending('nextIndex', (_, { log }) => log.length + 1) },
  }),
  defineMutant({
    ...pipelining,
    name: 'SendingAdvancesMatchIndex',
    describe: 'a pipelining leader advances matchIndex as soon as it sends entries',
    replaces: { AppendEntries: setAfterSending('matchIndex', (lastSent) => lastSent) },
  }),
  defineMutant({
    ...pipelining,
    name: 'SuccessCoversEntriesInFlight',
    describe:
      'a pipelining leader treats one success as an acknowledgment of all entries in flight',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ nextIndex }, _before, m) =>
        m.success ? { matchIndex: nextIndex - 1 } : {},
      ),
    },
  }),
  defineMutant({
    ...pipelining,
    name: 'SuccessRewindsPipeline',
    describe: 'a success moves nextIndex back to entries that are still in flight',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ matchIndex }, _before, m) =>
        m.success ? { nextIndex: matchIndex + 1 } : {},
      ),
    },
  }),
]
