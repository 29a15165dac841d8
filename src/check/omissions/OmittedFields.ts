/** Lists the fields whose omission can make a correct step look wrong, with the deviations that each can cause. */
import { namesOf } from '../../trace/RaftTrace.ts'
import { DISABLED_BY_NO_VARIABLE, type SymptomPattern } from '../deviations/Symptoms.ts'
import { handlerOf, receivedBy } from '../search/Received.ts'
import { EXCESS_COMMIT } from './CommitClaims.ts'
import {
  changesNothing,
  commitsOwnEntry,
  endsWithNewEntry,
  keepsAcknowledged,
  keepsLog,
  mayAcknowledgeCommit,
  mayHaveQuorum,
  mayLoseState,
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

/** One way in which the omission of a field misleads the search. */
interface Omission {
  /** The deviations that a wrong guess at the field can cause. */
  readonly causes: readonly SymptomPattern[]
  /** Returns true if the field is omitted, and some value of it fits the logged ones. */
  readonly when: (evidence: OmissionEvidence) => boolean
}

type Patterns = Omission['causes']

const APPEND = 'HandleAppendEntriesRequest'

const WRONG_VOTE: Patterns = [
  'campaigned-without-cause',
  'pre-vote-without-cause',
  'stepped-down-without-cause',
  { subject: 'PreVoteResponse' },
]

const WRONG_FOLLOWER_COMMIT: Patterns = [
  'commit-index-behind',
  'commit-index-lowered',
  'commit-index-unverified',
]

const WRONG_LEADER_COMMIT: Patterns = [
  {
    subject: ['HandleAppendEntriesResponse', 'CompleteWrite', 'Server'],
    field: ['commitIndex', 'matchIndex'],
    direction: 'higher',
  },
  { subject: 'AdvanceCommitIndex', condition: 'disabled' },
  'match-index-inferred',
  'heartbeat-uncapped',
]

const WRONG_ENTRIES: Patterns = [
  ...WRONG_FOLLOWER_COMMIT,
  'log-changed-without-cause',
  'message-ignored',
  'higher-term-ignored',
  'acknowledged-beyond-request',
  { subject: 'AppendEntriesResponse', field: ['matchIndex', 'success'] },
  { subject: APPEND, field: ['log', 'commitIndex'], direction: ['longer', 'higher'] },
]

const VOTE_MESSAGES = [
  'PreVoteRequest',
  'PreVoteResponse',
  'RequestVoteRequest',
  'RequestVoteResponse',
] as const

const NO_PENDING_WRITE: SymptomPattern = { subject: 'CompleteWrite', field: 'stored' }

const UNEXPECTED_REQUEST: SymptomPattern = {
  subject: 'AppendEntriesRequest',
  condition: 'sent-unexpectedly',
}

const PREV_LOG_INDEX: readonly Omission[] = [
  { causes: WRONG_ENTRIES, when: messageOmits('AppendEntriesRequest', 'prevLogIndex') },
  {
    // A follower with a conflicting log accepts a heartbeat that starts at an earlier index than nextIndex.
    causes: ['message-unusual'],
    when: (e) =>
      receivesUnloggedSend(e, 'AppendEntriesResponse') &&
      ['message.prevLogIndex', 'sent.prevLogIndex', 'message.matchIndex'].every(e.neverLogs),
  },
]

const omitsEntries = messageOmits('AppendEntriesRequest', 'entries')

const ENTRIES: readonly Omission[] = [
  { causes: WRONG_ENTRIES, when: omitsEntries },
  {
    // A short batch of entries can replace a longer, conflicting suffix.
    causes: [{ subject: APPEND, field: 'log', direction: ['shorter', 'lower'] }],
    when: (e) => omitsEntries(e) && endsWithNewEntry(e),
  },
  {
    causes: [
      { subject: 'AppendEntriesResponse', field: 'matchIndex', direction: 'higher' },
      ...WRONG_LEADER_COMMIT,
    ],
    when: (e) =>
      receivedBy(e.line)?.type === 'AppendEntriesResponse' &&
      omitsLog(e) &&
      ['message.entries', 'sent.entries'].every(e.neverLogs),
  },
]

const MATCH_INDEX: readonly Omission[] = [
  {
    causes: WRONG_LEADER_COMMIT,
    when: (e) =>
      omitsAcknowledgments(e) ||
      (e.neverLogs('message.matchIndex') &&
        mayLoseState(e) &&
        commitsOwnEntry(e) &&
        mayHaveQuorum(e)),
  },
  {
    // In a merge, a follower's line that needs a benign deviation waits, so its leader may match an earlier response.
    causes: WRONG_LEADER_COMMIT,
    when: (e) =>
      e.isMerged &&
      e.benign.includes('entries-sent-freely') &&
      ['message.matchIndex', 'sent.type'].every(e.neverLogs) &&
      commitsOwnEntry(e),
  },
  // etcd ignores a request that starts below commitIndex, and acknowledges commitIndex instead.
  { causes: ['commit-index-behind', 'message-ignored'], when: mayAcknowledgeCommit },
  {
    // It also ignores the entries of such a request, even if they are new or conflict with its own.
    causes: [
      { subject: APPEND, field: 'log' },
      { subject: APPEND, field: 'commitIndex', direction: 'lower' },
    ],
    when: (e) => mayAcknowledgeCommit(e) && keepsLog(e),
  },
]

const MESSAGE: readonly Omission[] = [
  { causes: [...WRONG_LEADER_COMMIT, ...WRONG_VOTE], when: omitsMessages },
  {
    causes: WRONG_ENTRIES,
    when: (e) =>
      omitsMessages(e) && [undefined, 'AppendEntriesRequest'].includes(receivedBy(e.line)?.type),
  },
  {
    // A snapshot that is made on demand can be newer than any that its leader has stored.
    causes: ['log-changed-without-cause', 'commit-index-unverified'],
    when: (e) => omitsMessages(e) && e.neverLogs('sent.type') && showsAppliedSnapshot(e),
  },
  {
    // A follower may record its leader as its vote, which looks like a second vote without the message.
    causes: [{ field: 'votedFor', direction: ['set', 'different'] }],
    when: (e) => omitsMessages(e) && namesOf(e.line).length === 0,
  },
  {
    // The message may be one that only a benign deviation sends, such as the denial of a disregarded request.
    causes: [{ condition: 'never-sent' }],
    when: (e) => e.line.message === undefined && e.neverLogs('sent.type') && changesNothing(e),
  },
  {
    // A leader may replicate to a server outside its configuration while a change waits for it to catch up.
    causes: [{ subject: 'AppendEntriesRequest', condition: 'never-sent' }],
    when: (e) =>
      omitsMessages(e) && e.neverLogs('sent.type') && e.benign.includes('change-postponed'),
  },
  {
    // The merge does not try every order of the lines that match only with a benign deviation. It can thus
    // match a voter's line with an earlier request, and never send the response that the candidate receives.
    causes: [
      { subject: VOTE_MESSAGES, condition: 'never-sent' },
      { subject: VOTE_MESSAGES.map(handlerOf), field: 'currentTerm', direction: 'higher' },
    ],
    when: (e) => omitsMessages(e) && e.isMerged && e.benign.length > 0,
  },
]

const SENT: readonly Omission[] = [
  {
    // A leader may send TimeoutNow in the middle of any step, and gives up its lease when it does.
    causes: [
      { subject: 'TimeoutNow', condition: 'disabled', field: 'matchIndex' },
      { field: 'leaseWindow', direction: 'different' },
    ],
    when: ({ line }) =>
      line.sent === undefined && (line.state?.leaseWindow ?? 'GivenUp') === 'GivenUp',
  },
  {
    // That step may then append C-new or end the transfer.
    causes: [{ subject: 'TimeoutNowRequest', condition: 'never-sent' }, 'message-unusual'],
    when: (e) => receivesUnloggedSend(e, 'TimeoutNowRequest') && e.takes('TransferLeadership'),
  },
  {
    // Only a response shows how a server decided if its state does not change. That is so for a pre-vote,
    // and for a vote that is denied because the server has a live leader.
    causes: ['message-unusual', { subject: 'PreVoteResponse' }],
    when: ({ line, neverLogs }) =>
      neverLogs('sent.type') &&
      (receivedBy(line)?.type === 'PreVoteResponse' || line.message?.voteGranted === false),
  },
  {
    // A busy follower may reject a valid request. Without the rejection, it seems to drop the entries.
    causes: ['message-ignored'],
    when: ({ line, neverLogs }) =>
      receivedBy(line)?.type === 'AppendEntriesRequest' &&
      line.sent === undefined &&
      neverLogs('sent.type') &&
      line.message?.term === line.state?.currentTerm &&
      line.state?.role === 'Follower',
  },
]

const ACTION: readonly Omission[] = [
  { causes: [{ field: 'readRound', direction: 'higher' }], when: omitsActions },
  {
    // A leader that steps down looks like one that restarts, except that it keeps its pending writes.
    causes: [NO_PENDING_WRITE, { field: 'durableIndex', direction: 'lower' }],
    when: ({ line, histories }) => histories.get(line.server)?.hasGuessedRestart === true,
  },
]

/** The keys complete the advice "log ...", by naming a field and where it belongs. */
export const OMISSIONS: Readonly<Record<string, readonly Omission[]>> = {
  '"prevLogIndex" in each AppendEntriesRequest': PREV_LOG_INDEX,
  '"entries" in each AppendEntriesRequest': ENTRIES,
  '"leaderCommit" in each AppendEntriesRequest': [
    { causes: WRONG_FOLLOWER_COMMIT, when: messageOmits('AppendEntriesRequest', 'leaderCommit') },
  ],
  '"term" in each AppendEntriesRequest': [
    {
      causes: [{ subject: 'AppendEntriesRequest' }],
      when: messageOmits('AppendEntriesRequest', 'term'),
    },
  ],
  '"matchIndex" in each AppendEntriesResponse': MATCH_INDEX,
  '"voteGranted" in each PreVoteResponse': [
    { causes: WRONG_VOTE, when: messageOmits('PreVoteResponse', 'voteGranted') },
  ],
  '"voteGranted" in each RequestVoteResponse': [
    { causes: WRONG_VOTE, when: messageOmits('RequestVoteResponse', 'voteGranted') },
  ],
  'each received "message"': MESSAGE,
  '"sent" on each line': SENT,
  'the "action" of each line': ACTION,
  '"lastLogIndex" and "lastLogTerm" in "state"': [
    {
      causes: [
        UNEXPECTED_REQUEST,
        { subject: 'AppendEntriesRequest', field: 'entries', direction: 'longer' },
        { subject: 'Restart', field: 'durableIndex', direction: 'lower' },
      ],
      when: omitsLog,
    },
  ],
  '"durableIndex" in "state"': [
    {
      // Only durableIndex shows that an earlier sync covered just a part of a write. A crash after such a
      // sync loses the rest of the write, which the server must not have acknowledged.
      causes: [NO_PENDING_WRITE, { subject: 'Restart', field: 'log', direction: 'shorter' }],
      when: (e) =>
        e.neverLogs('state.durableIndex') &&
        e.takes('CompleteWrite') &&
        keepsAcknowledged(e) &&
        maySyncInParts(e),
    },
  ],
  '"commitIndex" in "state"': [
    {
      causes: [
        { field: 'lastApplied', direction: 'higher' },
        { field: 'configuration', direction: 'different' },
        { subject: 'Restart', field: 'role', direction: 'Leader' },
      ],
      when: ({ line, neverLogs }) => neverLogs('state.commitIndex') && line.interrupted !== true,
    },
    {
      causes: EXCESS_COMMIT,
      when: (e) => e.neverLogs('state.commitIndex') && e.claimsPossibleCommits,
    },
  ],
  '"role" in "state"': [
    {
      // Only its role shows that a leader has kept leading after a restart.
      causes: [UNEXPECTED_REQUEST, ...WRONG_LEADER_COMMIT],
      when: ({ line, histories, neverLogs }) =>
        neverLogs('state.role') && histories.get(line.server)?.hasRestarted === true,
    },
  ],
  '"snapshot" in "state"': [
    {
      causes: [{ subject: 'TakeSnapshot', field: 'log', direction: 'longer' }],
      when: ({ line: { state } }) => state?.log !== undefined && state.snapshot === undefined,
    },
  ],
  '"commitIndex" and "snapshot" in "state"': [
    {
      // No logged value shows how far the server has committed, or how much an earlier snapshot left. The monitor
      // reports the damage of a premature snapshot, provided that the line has a state.
      causes: [{ subject: ['TakeSnapshot', 'AdvanceCommitIndex'], ...DISABLED_BY_NO_VARIABLE }],
      when: ({ line, neverLogs }) =>
        namesOf(line).includes('TakeSnapshot') &&
        line.state !== undefined &&
        ['state.commitIndex', 'state.snapshot'].every(neverLogs),
    },
  ],
  'the "options" in the header': [
    {
      // Only single-server changes wait for the leader's first commit, but both kinds have learners.
      causes: ['membership-changed-early'],
      when: ({ line, guessesMembership }) =>
        guessesMembership && namesOf(line).some((name) => name.endsWith('Learner')),
    },
  ],
  'each response that a leader receives, and declare "complete":["received"]': [
    {
      // A commit on receiving a response is not excused, because that is how a leader that miscounts looks.
      causes: [
        ...WRONG_LEADER_COMMIT,
        { field: ['commitIndex', 'leaderCommit'], direction: 'higher' },
        { condition: 'disabled', field: 'commitIndex' },
      ],
      when: (e) =>
        e.mayLackResponse &&
        receivedBy(e.line)?.type !== 'AppendEntriesResponse' &&
        commitsOwnEntry(e),
    },
  ],
}
