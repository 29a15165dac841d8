/** The safety rules that the `strike` command can disable, to show why Raft needs each one. */
import { map } from 'fp-ts/lib/Option.js'
import type { Rules } from '../../raft/Actions.ts'
import { AdvanceCommitIndex } from '../../raft/Commitment.ts'
import { HandleRequestVoteRequest } from '../../raft/LeaderElection.ts'
import { termAt } from '../../raft/Log.ts'
import { HandleAppendEntriesRequest } from '../../raft/LogReplication.ts'
import type { Step } from '../../raft/Rule.ts'

export interface StrikableRule {
  /** The start of the sentence that states the rule. `condition` completes the sentence. */
  readonly prefix: string
  readonly condition: string
  /** The section of the Raft paper that introduces the rule. */
  readonly section: string
  /** The page in `docs` that explains the rule. */
  readonly page: string
  /** Replacements for actions of the Raft core that disable this safety rule. */
  readonly without: Rules
}

const grantsVote = ({ effects }: Step): boolean =>
  effects.some(
    (effect) =>
      effect._tag === 'Send' &&
      effect.message.type === 'RequestVoteResponse' &&
      effect.message.voteGranted,
  )

const VOTE_PREFIX = 'A server votes for a candidate only if'

/**
 * The rules, keyed by the name of a safety rule or condition in the specification. StoredFirst has
 * no such name, because the specification persists state and sends messages in one atomic action.
 */
export const strikableRules = {
  SingleVote: {
    prefix: VOTE_PREFIX,
    condition: 'it has not voted for another candidate in this term',
    section: '5.2',
    page: 'learn/leader-election',
    without: {
      HandleRequestVoteRequest: (constants, s, received) =>
        map((step: Step) => (grantsVote(step) ? step : { ...step, server: s }))(
          HandleRequestVoteRequest(constants, { ...s, votedFor: null }, received),
        ),
    },
  },
  UpToDate: {
    prefix: VOTE_PREFIX,
    condition: 'the candidate’s log is at least as up-to-date as its own',
    section: '5.4.1',
    page: 'learn/leader-election',
    without: {
      // Disable the log comparison by giving the candidate an infinite lastLogTerm, which makes its
      // log more up-to-date than any other.
      HandleRequestVoteRequest: (constants, s, { m }) =>
        HandleRequestVoteRequest(constants, s, {
          m: m.type === 'RequestVoteRequest' ? { ...m, lastLogTerm: Infinity } : m,
        }),
    },
  },
  LogMatches: {
    prefix: 'A follower accepts entries only if',
    condition: 'the preceding entry has the same term in its log as in the leader’s',
    section: '5.3',
    page: 'learn/log-replication',
    without: {
      HandleAppendEntriesRequest: (constants, s, { m }) =>
        HandleAppendEntriesRequest(constants, s, {
          m:
            m.type === 'AppendEntriesRequest' && m.prevLogIndex <= s.log.length
              ? { ...m, prevLogTerm: termAt(s.log, m.prevLogIndex) }
              : m,
        }),
    },
  },
  CommitOwnTerm: {
    prefix: 'A leader commits an entry by counting replicas only if',
    condition: 'the entry is from the leader’s current term',
    section: '5.4.2',
    page: 'learn/committing-entries',
    without: {
      AdvanceCommitIndex: (constants, s, { N }) => {
        const isPending = N > s.commitIndex && N <= s.log.length
        const currentTerm = isPending ? termAt(s.log, N) : s.currentTerm
        return map(({ server, effects }: Step) => ({
          server: { ...server, currentTerm: s.currentTerm },
          effects,
        }))(AdvanceCommitIndex(constants, { ...s, currentTerm }, { N }))
      },
    },
  },
  StoredFirst: {
    prefix: 'A server sends its vote only if',
    condition: 'the vote is already on disk',
    section: '5.5',
    page: 'learn/crashes-and-partitions',
    without: {
      HandleRequestVoteRequest: (constants, s, received) =>
        map(({ server, effects }: Step) => ({
          server,
          effects: effects.toSorted(
            (a, b) => Number(a._tag === 'Persist') - Number(b._tag === 'Persist'),
          ),
        }))(HandleRequestVoteRequest(constants, s, received)),
    },
  },
} as const satisfies Readonly<Record<string, StrikableRule>>

export type StrikableRuleName = keyof typeof strikableRules

export const isStrikableRuleName = (name: string): name is StrikableRuleName =>
  Object.hasOwn(strikableRules, name)
