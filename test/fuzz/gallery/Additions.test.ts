import test from 'ava'
import { onlyIf } from '../../../scripts/mutants/Patch.ts'
import type { GallerySubject } from '../../../src/fuzz/gallery/GalleryBug.ts'
import type { ActionName, Rules } from '../../../src/raft/Actions.ts'
import { HandleInstallSnapshotRequest, InstallSnapshot } from '../../../src/raft/Compaction.ts'
import { membersOf } from '../../../src/raft/Configuration.ts'
import { configurationUpTo } from '../../../src/raft/ServerConfiguration.ts'
import { AddServer } from '../../../src/raft/SingleServerChanges.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'

const LATE = 'ConfigurationAppliedLate'
const SNAPSHOT_BUG = 'NewServerNeverGetsSnapshot'

const declining = ({ begin, ask }: GallerySubject, action: ActionName): GallerySubject => ({
  begin: async (cluster) => ({ ...(await begin(cluster)), mayDecline: [action] }),
  ask,
})

test('a new server that rejects a snapshot which omits it is affected, even if the leader retries at once', async (t) => {
  const rules: Rules = {
    HandleInstallSnapshotRequest: (constants, s, { m }) => {
      const isOmitted = 'configuration' in m && !membersOf(m.configuration).includes(s.id)
      return HandleInstallSnapshotRequest(constants, s, { m: isOmitted ? { ...m, offset: 1 } : m })
    },
  }
  t.deepEqual(await outcomesFor(coreSubject({ rules }, [LATE]), SNAPSHOT_BUG), ['affected'])
})

test('a leader that waits for a snapshot which lists the new server is excused only with late configurations', async (t) => {
  const rules: Rules = {
    InstallSnapshot: onlyIf(InstallSnapshot, ({ snapshot }, { j }) =>
      membersOf(snapshot.configuration).includes(j),
    ),
  }
  t.regex(
    String(await outcomesFor(coreSubject({ rules }, [LATE]), SNAPSHOT_BUG)),
    /but s1 waited for TakeSnapshot$/,
  )
  t.deepEqual(await outcomesFor(coreSubject({ rules }), SNAPSHOT_BUG), ['affected'])
})

test('a leader that refuses to promote a learner that has caught up is affected, unless it may decline', async (t) => {
  const refusing = coreSubject({ rules: { AddServer: onlyIf(AddServer, () => false) } }, [
    'CatchUp',
  ])
  t.deepEqual(await outcomesFor(refusing, 'CaughtUpServerNeverAdded'), ['affected'])
  t.regex(
    String(await outcomesFor(declining(refusing, 'AddServer'), 'CaughtUpServerNeverAdded')),
    /but s1 declined$/,
  )
})

test('a leader that adds only learners as voters is tested through a promotion', async (t) => {
  const rules: Rules = {
    AddServer: onlyIf(AddServer, (s, { j }) =>
      configurationUpTo(s, s.log.length).learners.includes(j),
    ),
  }
  const subject = declining(coreSubject({ rules }), 'AddServer')
  t.deepEqual(await outcomesFor(subject, 'CaughtUpServerNeverAdded'), ['not affected'])
})
