/**
 * The session ids that clients see. The core identifies a session by the index of its registration, which
 * is unique only while no committed entry is lost. After `forceNewCluster`, a new client can get the index
 * of a lost session, and a surviving session can lack its latest commands. A client's id therefore also
 * identifies the cluster, whose name changes with every such recovery.
 */
import { createHash } from 'node:crypto'
import type { Index } from '../raft/Scalars.ts'
import { isPositiveInteger } from '../raft/Validation.ts'

/** Converts between the indexes of a cluster's sessions and their ids. */
export interface ClientIds {
  readonly format: (index: Index) => string
  /** Returns undefined unless the id belongs to this cluster. */
  readonly parse: (clientId: string) => Index | undefined
}

export const clientIdsOf = (cluster: string): ClientIds => {
  // The hash keeps an id short and safe in a URL, whatever the name is.
  const suffix = createHash('sha256').update(cluster).digest('hex').slice(0, 16)
  const format = (index: Index): string => `${index}-${suffix}`
  const parse = (clientId: string): Index | undefined => {
    const index = Number.parseInt(clientId, 10)
    return isPositiveInteger(index) && format(index) === clientId ? index : undefined
  }
  return { format, parse }
}
