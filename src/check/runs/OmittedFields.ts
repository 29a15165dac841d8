/** Lists the fields whose omission can make a correct step look wrong, with the deviations that each can cause. */
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import {
  isSafeDeviation,
  postponesChange,
  sendsOtherEntries,
  syncsInParts,
} from '../principles/Deviations.ts'
import { receivedBy } from '../search/Received.ts'
import { EXCESS_COMMIT } from './CommitClaims.ts'
import {
  changesNothing,
  commitsOwnEntry,
  commitsSyncedEntry,
  endsWithNewEntry,
  keepsLog,
  mayAcknowledgeCommit,
  maySyncInParts,
  messageOmits,
  type OmissionEvidence,
  omitsAcknowledgments,
  omitsActions,
  omitsLog,
  omitsMessages,
  receivesUnloggedSend,
  showsAppliedSnapshot,
} from './OmissionEvidence.ts'

interface Omission {
  /** Completes the advice "log ...", by naming the field and where it belongs. */
  readonly remedy: string
  readonly applies: (evidence: OmissionEvidence) => boolean
  /** Matches the names of the deviations that a wrong guess at the field can cause. */
  readonly causes: readonly RegExp[]
}

const WRONG_REQUEST = [/^AppendEntriesRequest\.(?!term-)/]

const WRONG_VOTE = [/^(campaigned|pre-vote|stepped-down)-without-cause$/, /^PreVoteResponse\./]

const WRONG_FOLLOWER_COMMIT = [/^commit-index-(behind|lowered|unverified)$/]

const WRONG_LEADER_COMMIT = [
  /^(HandleAppendEntriesResponse|CompleteWrite|Server)\.(commitIndex|matchIndex)-higher$/,
  /^AdvanceCommitIndex\.disabled/,
  /^(match-index-inferred|heartbeat-uncapped)$/,
]

const WRONG_ENTRIES = [
  ...WRONG_FOLLOWER_COMMIT,
  /^(log-changed-without-cause|(message|higher-term)-ignored|acknowledged-beyond-request)$/,
  /^AppendEntriesResponse\.(matchIndex|success)-/,
  /^HandleAppendEntriesRequest\.(log-longer|log-higher|commitIndex-higher)$/,
]

const inMessage = (
  type: MessageType,
  field: keyof ObservedMessage,
  causes: readonly RegExp[],
): Omission => ({
  remedy: `"${field}" in each ${type}`,
  applies: (evidence) => messageOmits(evidence, type, field),
  causes,
})

export const OMISSIONS: readonly Omission[] = [
  inMessage('AppendEntriesRequest', 'prevLogIndex', WRONG_ENTRIES),
  inMessage('AppendEntriesRequest', 'entries', WRONG_ENTRIES),
  {
    // A short batch of entries can replace a longer, conflicting suffix.
    remedy: '"entries" in each AppendEntriesRequest',
    applies: (evidence) =>
      messageOmits(evidence, 'AppendEntriesRequest', 'entries') && endsWithNewEntry(evidence),
    causes: [/^HandleAppendEntriesRequest\.log-(shorter|lower)$/],
  },
  inMessage('AppendEntriesRequest', 'leaderCommit', WRONG_FOLLOWER_COMMIT),
  inMessage('AppendEntriesRequest', 'term', WRONG_REQUEST),
  {
    remedy: '"matchIndex" in each AppendEntriesResponse',
    applies: omitsAcknowledgments,
    causes: WRONG_LEADER_COMMIT,
  },
  inMessage('PreVoteResponse', 'voteGranted', WRONG_VOTE),
  inMessage('RequestVoteResponse', 'voteGranted', WRONG_VOTE),
  {
    remedy: 'each received "message"',
    applies: omitsMessages,
    causes: [...WRONG_LEADER_COMMIT, ...WRONG_VOTE],
  },
  {
    remedy: 'each received "message"',
    applies: (evidence) =>
      omitsMessages(evidence) &&
      [undefined, 'AppendEntriesRequest'].includes(receivedBy(evidence.line)?.type),
    causes: WRONG_ENTRIES,
  },
  {
    // etcd ignores a request that starts below commitIndex, and acknowledges commitIndex instead.
    remedy: '"matchIndex" in each AppendEntriesResponse',
    applies: mayAcknowledgeCommit,
    causes: [/^(commit-index-behind|message-ignored)$/],
  },
  {
    // It also ignores the entries of such a request, even if they are new or conflict with its own.
    remedy: '"matchIndex" in each AppendEntriesResponse',
    applies: (evidence) => mayAcknowledgeCommit(evidence) && keepsLog(evidence),
    causes: [/^HandleAppendEntriesRequest\.(log-\w+|commitIndex-lower)$/],
  },
  {
    // A follower with a conflicting log accepts a heartbeat that starts at an earlier index than nextIndex.
    remedy: '"prevLogIndex" in each AppendEntriesRequest',
    applies: (evidence) =>
      receivesUnloggedSend(evidence, 'AppendEntriesResponse') &&
      ['message.prevLogIndex', 'sent.prevLogIndex', 'message.matchIndex'].every(evidence.neverLogs),
    causes: [/^message-unusual$/],
  },
  {
    remedy: '"entries" in each AppendEntriesRequest',
    applies: (evidence) =>
      receivedBy(evidence.line)?.type === 'AppendEntriesResponse' &&
      omitsLog(evidence) &&
      ['message.entries', 'sent.entries'].every(evidence.neverLogs),
    causes: [/^AppendEntriesResponse\.matchIndex-higher$/, ...WRONG_LEADER_COMMIT],
  },
  {
    remedy: '"lastLogIndex" and "lastLogTerm" in "state"',
    applies: omitsLog,
    causes: [
      /^AppendEntriesRequest\.(sent-unexpectedly|entries-longer)$/,
      /^Restart\.durableIndex-lower$/,
    ],
  },
  {
    // Only durableIndex shows that an earlier sync covered just a part of a write.
    remedy: '"durableIndex" in "state"',
    applies: (evidence) => evidence.neverLogs('state.durableIndex') && maySyncInParts(evidence),
    causes: [/^CompleteWrite\.disabled-by-stored$/],
  },
  {
    // A crash after such a sync loses the rest of the write, which the server has not acknowledged.
    remedy: '"durableIndex" in "state"',
    applies: (evidence) =>
      evidence.neverLogs('state.durableIndex') &&
      evidence.takes('CompleteWrite') &&
      evidence.keepsAcknowledged &&
      maySyncInParts(evidence),
    causes: [/^Restart\.log-shorter$/],
  },
  {
    // The search does not guess the acknowledgment of a partial sync.
    remedy: '"matchIndex" in each AppendEntriesResponse',
    applies: (evidence) =>
      evidence.benign.filter(isSafeDeviation).some(syncsInParts) &&
      ['message.matchIndex', 'sent.matchIndex'].every(evidence.neverLogs) &&
      commitsOwnEntry(evidence) &&
      commitsSyncedEntry(evidence),
    causes: WRONG_LEADER_COMMIT,
  },
  {
    // A snapshot that is made on demand can be newer than any that its leader has stored.
    remedy: 'each received "message"',
    applies: (evidence) =>
      omitsMessages(evidence) &&
      evidence.neverLogs('sent.type') &&
      receivedBy(evidence.line)?.type === 'InstallSnapshotRequest' &&
      showsAppliedSnapshot(evidence),
    causes: [/^(log-changed-without-cause|commit-index-unverified)$/],
  },
  {
    remedy: '"commitIndex" in "state"',
    applies: ({ line, neverLogs }) => neverLogs('state.commitIndex') && line.interrupted !== true,
    causes: [/\.(lastApplied-higher|configuration-different)$/, /^Restart\.role-Leader$/],
  },
  {
    // Only its role shows that a leader has kept leading after a restart.
    remedy: '"role" in "state"',
    applies: ({ line, histories, neverLogs }) =>
      neverLogs('state.role') && histories.get(line.server)?.hasRestarted === true,
    causes: [/^AppendEntriesRequest\.sent-unexpectedly$/, ...WRONG_LEADER_COMMIT],
  },
  {
    remedy: '"snapshot" in "state"',
    applies: ({ line: { state } }) => state?.log !== undefined && state.snapshot === undefined,
    causes: [/^TakeSnapshot\.log-longer$/],
  },
  {
    // A follower may record its leader as its vote, which looks like a second vote without the message.
    remedy: 'each received "message"',
    applies: (evidence) => omitsMessages(evidence) && namesOf(evidence.line).length === 0,
    causes: [/\.votedFor-(set|different)$/],
  },
  {
    // Only single-server changes wait for the leader's first commit, but both kinds have learners.
    remedy: 'the "options" in the header',
    applies: ({ line, guessesMembership }) =>
      guessesMembership && namesOf(line).some((name) => name.endsWith('Learner')),
    causes: [/^membership-changed-early$/],
  },
  {
    remedy: 'the "action" of each line',
    applies: omitsActions,
    causes: [/\.readRound-higher$/],
  },
  {
    remedy: '"sent" on each line',
    applies: ({ line }) => line.sent === undefined,
    causes: [/^TimeoutNow\.disabled-by-matchIndex$/],
  },
  {
    // A leader gives up its lease when it sends TimeoutNow, which it may do at the end of any step.
    remedy: '"sent" on each line',
    applies: ({ line }) => line.sent === undefined && line.state?.leaseWindow === 'GivenUp',
    causes: [/\.leaseWindow-different$/],
  },
  {
    // A leader may send TimeoutNow in the middle of a step that then appends C-new or ends the transfer.
    remedy: '"sent" on each line',
    applies: (evidence) =>
      receivesUnloggedSend(evidence, 'TimeoutNowRequest') && evidence.takes('TransferLeadership'),
    causes: [/^TimeoutNowRequest\.never-sent$/, /^message-unusual$/],
  },
  {
    // A pre-vote does not change the voter's state, so only its response shows how it decided.
    remedy: '"sent" on each line',
    applies: ({ line, neverLogs }) =>
      receivedBy(line)?.type === 'PreVoteResponse' && neverLogs('sent.type'),
    causes: [/^message-unusual$/, /^PreVoteResponse\./],
  },
  {
    // A server that has a live leader may deny a vote without changing its state, even its term.
    remedy: '"sent" on each line',
    applies: ({ line, neverLogs }) => line.message?.voteGranted === false && neverLogs('sent.type'),
    causes: [/^message-unusual$/],
  },
  {
    // A busy follower may reject a valid request. Without the rejection, it seems to drop the entries.
    remedy: '"sent" on each line',
    applies: ({ line, neverLogs }) =>
      receivedBy(line)?.type === 'AppendEntriesRequest' &&
      line.sent === undefined &&
      neverLogs('sent.type') &&
      line.message?.term === line.state?.currentTerm &&
      line.state?.role === 'Follower',
    causes: [/^message-ignored$/],
  },
  {
    // Half of the initial voters can be a majority of the current ones, if only an action would show a change.
    remedy: 'the "action" of each line',
    applies: (evidence) => evidence.hasSpareServers && omitsActions(evidence),
    causes: [/^committed-by-unusual-quorum$/],
  },
  {
    // The message may be one that only a benign deviation sends, such as the denial of a disregarded request.
    remedy: 'each received "message"',
    applies: (evidence) =>
      evidence.line.message === undefined &&
      evidence.neverLogs('sent.type') &&
      changesNothing(evidence),
    causes: [/\.never-sent$/],
  },
  {
    // The merge does not try every order of the lines that match only with a benign deviation. It can thus
    // match a voter's line with an earlier request, and never send the response that the candidate receives.
    remedy: 'each received "message"',
    applies: (evidence) =>
      evidence.isMerged && evidence.benign.length > 0 && omitsMessages(evidence),
    causes: [/Vote(Request|Response)\.never-sent$/, /^Handle\w+Vote\w+\.currentTerm-higher$/],
  },
  {
    // A leader may replicate to a server outside its configuration while a change waits for it to catch up.
    remedy: 'each received "message"',
    applies: (evidence) =>
      evidence.benign.filter(isSafeDeviation).some(postponesChange) &&
      omitsMessages(evidence) &&
      evidence.neverLogs('sent.type'),
    causes: [/^AppendEntriesRequest\.never-sent$/],
  },
  {
    // No logged value shows how far the server has committed, or how much an earlier snapshot left. The monitor
    // reports the damage of a premature snapshot, provided that the line has a state.
    remedy: '"commitIndex" and "snapshot" in "state"',
    applies: ({ line, neverLogs }) =>
      namesOf(line).includes('TakeSnapshot') &&
      line.state !== undefined &&
      ['state.commitIndex', 'state.snapshot'].every(neverLogs),
    causes: [/^(TakeSnapshot|AdvanceCommitIndex)\.disabled$/],
  },
  {
    remedy: '"commitIndex" in "state"',
    applies: ({ neverLogs, claimsPossibleCommits }) =>
      neverLogs('state.commitIndex') && claimsPossibleCommits,
    causes: [EXCESS_COMMIT],
  },
  {
    // A follower's line that needs a benign deviation waits, so its leader may match an earlier response instead.
    remedy: '"matchIndex" in each AppendEntriesResponse',
    applies: (evidence) =>
      evidence.isMerged &&
      evidence.benign.filter(isSafeDeviation).some(sendsOtherEntries) &&
      ['message.matchIndex', 'sent.type'].every(evidence.neverLogs) &&
      commitsOwnEntry(evidence),
    causes: WRONG_LEADER_COMMIT,
  },
  {
    // A commit on receiving a response is not excused, because that is how a leader that miscounts looks.
    remedy: 'each response that a leader receives, and declare "complete":["received"]',
    applies: (evidence) =>
      evidence.mayLackResponse &&
      receivedBy(evidence.line)?.type !== 'AppendEntriesResponse' &&
      commitsOwnEntry(evidence),
    causes: [
      ...WRONG_LEADER_COMMIT,
      /\.(commitIndex|leaderCommit)-higher$/,
      /\.disabled-by-commitIndex$/,
    ],
  },
  {
    // A leader that steps down looks like one that restarts, except that it keeps its pending writes.
    remedy: 'the "action" of each line',
    applies: ({ line, histories }) => histories.get(line.server)?.hasGuessedRestart === true,
    causes: [/^CompleteWrite\.disabled-by-stored$/, /\.durableIndex-lower$/],
  },
]
