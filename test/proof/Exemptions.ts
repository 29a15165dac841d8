/** The mutants of the specification that the proof need not reject. It must reject all others. */
import type { SpecMutant } from '../mutants/SpecMutant.ts'

const REASONS: Readonly<Record<string, string>> = {
  KeepsVoteOfEarlierTerm: 'it only denies more votes',
  MatchIndexDecreases: 'a lower matchIndex only delays commits',
  StaleAcknowledgmentLowersNextIndex: 'a lower nextIndex only sends entries again',
  LowersNextIndexPastMatchIndex: 'a lower nextIndex only sends entries again',
  SendingSkipsUnsentEntries: 'a higher nextIndex only makes the consistency check fail',
  IgnoresInheritedMembershipChange: 'it only stalls a membership change',
  StepsDownBeforeRemovalCommits: 'a leader may step down at any time',
  NoReplicationToLearners: 'it only sends fewer requests',
  StopsCampaigningBeforeRemovalCommits: 'it only starts fewer elections',
  HandlesVoteRequestDespiteLeaderContact:
    'only leases and availability depend on leader stickiness',
  TransferVoteRequestDisregarded: 'it only ignores more requests',
  PreVoteRequestTermAdopted: 'a server may adopt a higher term at any time',
  PreVoteGrantedDespiteLeaderContact: 'a pre-vote only allows an election to start',
  CommandsDuringATransfer: 'it only delays a transfer',
  TimeoutNowBeforeTargetCatchesUp: 'the target must still win an election',
  NewSnapshotSentFromOldOffset: 'the follower rejects a chunk at the wrong offset',
  OlderSnapshotAcknowledgmentIgnored: 'it only ignores more responses',
  PrevLogTermZeroAfterSnapshot: 'it only makes the consistency check fail',
  MostRecentSessionExpires: 'any session may expire, as long as all servers agree',
  DuplicateDoesNotRenewSession: 'any session may expire, as long as all servers agree',
}

/** Returns the reason why the proof need not reject a mutant, or undefined if it must. */
export const exemptionOf = ({ name, breaks, stalls }: SpecMutant): string | undefined => {
  if (stalls !== undefined) return 'liveness is not proved'
  return breaks?.property.startsWith('Lease') ? `${breaks.property} is not proved` : REASONS[name]
}
