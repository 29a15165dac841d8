import test from 'ava'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { mapArgument, mapStep, withRole } from '../../../scripts/mutants/Patch.ts'
import type { GallerySubject } from '../../../src/fuzz/gallery/GalleryBug.ts'
import { replicationBugs } from '../../../src/fuzz/gallery/Replication.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { BecomeLeader } from '../../../src/raft/LeaderElection.ts'
import { termAt } from '../../../src/raft/Log.ts'
import { HandleAppendEntriesRequest } from '../../../src/raft/LogReplication.ts'
import { coreSubject, findingsOf } from './coreSubject.ts'

const BUG = 'ConflictingEntriesNotTruncated'

/**
 * Returns the rules of a Raft whose new leader sends its whole log, and whose follower responds to a
 * request from below its commitIndex by acknowledging only that index.
 */
const acknowledgingCommitIndex = ({
  HandleAppendEntriesRequest: handle = HandleAppendEntriesRequest,
}: Rules): Rules => ({
  BecomeLeader: mapStep(BecomeLeader, (step) => {
    const { role } = step.server
    if (role._tag !== 'Leader') return step
    const nextIndex = Object.fromEntries(Object.keys(role.nextIndex).map((j) => [j, 1]))
    return withRole(step, { ...role, nextIndex })
  }),
  HandleAppendEntriesRequest: mapArgument(handle, ({ action, m }, { commitIndex, log }) => ({
    action,
    m:
      m.type === 'AppendEntriesRequest' && m.prevLogIndex < commitIndex
        ? { ...m, prevLogIndex: commitIndex, prevLogTerm: termAt(log, commitIndex), entries: [] }
        : m,
  })),
})

/** Returns a subject whose responses carry matchIndex only in their notes. */
const hidingMatchIndex = ({ begin, ask }: GallerySubject): GallerySubject => ({
  begin,
  ask: async ({ received, ...input }) => {
    const message = received && { ...received.message, ...(received.note as object) }
    const response = await ask({ ...input, ...(message && { received: { message } }) })
    if (!('sent' in response)) return response
    const sent = response.sent.map(({ message: { matchIndex, ...shown } }) => ({
      message: shown,
      note: { matchIndex },
    }))
    return { ...response, sent }
  },
})

test('an acknowledgment of commitIndex is not taken for one of the conflicting entry', async (t) => {
  const tests = replicationBugs.filter(({ name }) => name === BUG)
  const { rules = {} } = faultyCores.find(({ name }) => name === BUG)?.core ?? {}
  for (const [faults, verdict] of [
    [{}, 'not affected'],
    [rules, 'affected'],
  ] as const) {
    const subject = coreSubject({ rules: acknowledgingCommitIndex(faults) })
    t.like(await findingsOf(tests, subject), [{ verdict }])
    t.like(await findingsOf(tests, hidingMatchIndex(subject)), [{ verdict }])
  }
})
