/**
 * Keeps out a server that returns with a new journal under an old id (ADR 41). It has forgotten its votes and
 * the entries that it acknowledged, so together with a lagging server it could elect a leader that lacks a
 * committed entry.
 *
 * A server remembers the first journal that it hears of under each id. It also tells its peers, because two
 * followers may never have talked to each other when the leader fails.
 */
import type { ServerId } from '../../raft/Scalars.ts'
import type { PeerJournal, ServerIdentity, StableStorage } from '../storage/Storage.ts'
import type { KnownJournals } from './Transport.ts'

/** The server that remembers the journals. */
interface Owner {
  /** Must handle no further message until `write` resolves, and stop if it rejects. */
  readonly waitFor: (write: Promise<void>) => void
  readonly stop: (error: Error) => void
}

const remedyFor = (id: ServerId): string =>
  `Start ${id} from its original data directory, or remove it from the cluster and add a server with a new id.`

/** A journal without an id, such as one of format 3, counts as one particular journal. */
const journalOf = ({ id, journalId }: ServerIdentity): PeerJournal => ({
  id,
  journalId: journalId ?? null,
})

export const createKnownJournals = (
  { name, identity, peers }: StableStorage,
  owner: Owner,
): KnownJournals => {
  const own = journalOf(identity)
  let all = peers?.recovered ?? []
  const byId = new Map([...all, own].map(({ id, journalId }) => [id, journalId]))
  const conflicts = ({ id, journalId }: PeerJournal): boolean =>
    byId.has(id) && byId.get(id) !== journalId
  const remember = (journals: readonly PeerJournal[]): void => {
    const added: PeerJournal[] = []
    for (const { id, journalId } of journals) {
      if (byId.has(id)) continue
      byId.set(id, journalId)
      added.push({ id, journalId })
    }
    if (added.length === 0) return
    all = [...all, ...added]
    if (peers !== undefined) owner.waitFor(peers.append(added))
  }
  return {
    all: () => all,
    admit: (peer) => {
      const journal = journalOf(peer)
      if (conflicts(journal))
        return (
          `${peer.id} has run with another journal before, so it may have forgotten votes and ` +
          `acknowledged writes. ${remedyFor(peer.id)}`
        )
      remember([journal])
      return undefined
    },
    learn: (journals, from) => {
      // A warning is not enough, because a peer that has never heard of the old journal would admit this one.
      if (!journals.some((journal) => journal.id === own.id && conflicts(journal)))
        return remember(journals)
      owner.stop(
        new Error(
          `${name}: ${from} knows ${own.id} by another journal, so this server may have forgotten votes ` +
            `and acknowledged writes. ${remedyFor(own.id)}`,
        ),
      )
    },
  }
}
