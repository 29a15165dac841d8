/** The libraries under test, in the order of the results pages. */
import { dqlite } from '../dqlite/library.ts'
import { dragonboat } from '../dragonboat/library.ts'
import { etcd } from '../etcd/library.ts'
import { hashicorp } from '../hashicorp/library.ts'
import { microRaft } from '../microraft/library.ts'
import { openraft } from '../openraft/library.ts'
import { pySyncObj } from '../pysyncobj/library.ts'
import { raftIo } from '../raft-io/library.ts'
import { raftRs } from '../raft-rs/library.ts'
import { ratis } from '../ratis/library.ts'
import { sofaJraft } from '../sofa-jraft/library.ts'
import type { Library } from './Library.ts'

export const LIBRARIES: readonly Library[] = [
  ...[dqlite, dragonboat, etcd, hashicorp, microRaft],
  ...[openraft, pySyncObj, raftIo, raftRs, ratis, sofaJraft],
]
