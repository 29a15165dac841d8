/** All runs of the bug gallery, in the order in which they are tested (docs/check/adapters.md). */
import { type FuzzStage, includesStage, STAGE_OPTIONS, stagesThrough } from '../Stages.ts'
import type { GalleryBug } from './GalleryBug.ts'
import { additionBugs } from './Additions.ts'
import { clientBugs } from './Clients.ts'
import { electionBugs } from './Elections.ts'
import { learnerBugs } from './Learners.ts'
import { leaseBugs } from './Leases.ts'
import { membershipBugs } from './Membership.ts'
import { nonVoterBugs } from './NonVoters.ts'
import { replicationBugs } from './Replication.ts'
import { requestBugs } from './Requests.ts'
import { resultBugs } from './Results.ts'
import { snapshotRaceBugs } from './SnapshotRaces.ts'
import { snapshotBugs } from './Snapshots.ts'
import { storageBugs } from './Storage.ts'

export const gallery: readonly GalleryBug[] = [
  ...electionBugs,
  ...replicationBugs,
  ...storageBugs,
  ...membershipBugs,
  ...nonVoterBugs,
  ...learnerBugs,
  ...snapshotBugs,
  ...snapshotRaceBugs,
  ...additionBugs,
  ...resultBugs,
  ...clientBugs,
  ...requestBugs,
  ...leaseBugs,
]

/** Returns the runs that need no options or crashes beyond those of a stage. */
export const galleryFor = (stage: FuzzStage | undefined): readonly GalleryBug[] => {
  if (stage === undefined) return gallery
  const allowed = stagesThrough(stage).flatMap((each) => STAGE_OPTIONS[each] ?? [])
  return gallery
    .filter(({ needs }) => needs !== 'crash' || includesStage(stage, 'crashes'))
    .map((bug) => ({
      ...bug,
      optionSets: (bug.optionSets ?? [[]]).filter((set) => set.every((it) => allowed.includes(it))),
    }))
    .filter(({ optionSets }) => optionSets.length > 0)
}
