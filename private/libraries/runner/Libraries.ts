/** The libraries under test, in the order of the results pages. */
import { dqlite } from '../dqlite/Library.ts'
import { dragonboat } from '../dragonboat/Library.ts'
import { etcd } from '../etcd/Library.ts'
import { hashicorp } from '../hashicorp/Library.ts'
import { microRaft } from '../microraft/Library.ts'
import { openraft } from '../openraft/Library.ts'
import { pySyncObj } from '../pysyncobj/Library.ts'
import { raftIo } from '../raft-io/Library.ts'
import { raftRs } from '../raft-rs/Library.ts'
import { ratis } from '../ratis/Library.ts'
import { sofaJraft } from '../sofa-jraft/Library.ts'
import type { Library } from './Library.ts'

export const LIBRARIES: readonly Library[] = [
  dqlite,
  dragonboat,
  etcd,
  hashicorp,
  microRaft,
  openraft,
  pySyncObj,
  raftIo,
  raftRs,
  ratis,
  sofaJraft,
]
