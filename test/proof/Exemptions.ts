/** The mutants of the specification that the proof need not reject. It must reject all others. */
import type { SpecMutant } from '../mutants/SpecMutant.ts'

const REASONS: Readonly<Record<string, string>> = {
  KeepsVoteOfEarlierTerm: 'it only denies more votes',
  MatchIndexGoesBack: 'a lower matchIndex only delays commits',
  NextIndexGoesBack: 'a lower nextIndex only sends entries again',
  BacksOffTooFar: 'a lower nextIndex only sends entries again',
  SendingSkipsUnsentEntries: 'a higher nextIndex only makes the consistency check fail',
  CompletesItsOwnChangesOnly: 'it only stalls a membership change',
  StepsDownBeforeItIsCommitted: 'a leader may step down at any time',
  LearnersSentNothing: 'it only sends fewer requests',
  RemovedStandNoMore: 'it only starts fewer elections',
  AskedForVotesItHeeds: 'only leases and availability depend on leader stickiness',
  TransferDisregarded: 'it only ignores more requests',
  PreVoteTakesTheTerm: 'a server may adopt a higher term at any time',
  PreVoteWithoutLease: 'a pre-vote only allows an election to start',
  CommandsDuringATransfer: 'it only delays a transfer',
  ToldBeforeItHasTheLog: 'the target must still win an election',
  SentOnInTheMiddle: 'the follower rejects a chunk at the wrong offset',
  ProgressByEquality: 'it only ignores more responses',
  NoTermBeforeTheLog: 'it only makes the consistency check fail',
  TheLatestSessionExpires: 'any session may expire, as long as all servers agree',
  RepeatingIsNoUse: 'any session may expire, as long as all servers agree',
}

/** Returns the reason why the proof need not reject a mutant, or undefined if it must. */
export const exemptionOf = ({ name, breaks, stalls }: SpecMutant): string | undefined => {
  if (stalls !== undefined) return 'liveness is not proved'
  return breaks?.property.startsWith('Lease') ? `${breaks.property} is not proved` : REASONS[name]
}
