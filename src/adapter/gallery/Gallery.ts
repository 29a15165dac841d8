/** The bug gallery: docs/BugGallery.md. */
import type { Bug } from './Bug.ts'
import { clientBugs } from './Clients.ts'
import { electionBugs } from './Elections.ts'
import { membershipBugs } from './Membership.ts'
import { replicationBugs } from './Replication.ts'
import { snapshotBugs } from './Snapshots.ts'
import { storageBugs } from './Storage.ts'

export const gallery: readonly Bug[] = [
  ...electionBugs,
  ...replicationBugs,
  ...storageBugs,
  ...membershipBugs,
  ...snapshotBugs,
  ...clientBugs,
]
