/** The exceptions to the promises of docs/check/instrument.md, each with its reason. */

interface KnownBreach {
  readonly styles: readonly string[]
  /** Each run's name, and its verdict in those styles. */
  readonly runs: readonly string[]
}

const SIX_FIELDS = ['six fields', 'six fields, per server']
const FOUR_ROWS = ['first four rows', 'first four rows, per server']
const PER_SERVER = ['six fields', 'first four rows', 'every row'].map(
  (name) => `${name}, per server`,
)

export const KNOWN_BREACHES: readonly KnownBreach[] = [
  {
    // The scripted trace has neither `sent` nor `logTail`, so it does not follow the guide.
    styles: [...SIX_FIELDS, ...FOUR_ROWS],
    runs: ['voter-becomes-learner: failed'],
  },
  {
    // These traces show nothing but entries.
    styles: SIX_FIELDS,
    runs: ['commit-on-pre-vote-response: inconclusive', 'thirteen-voters-become-one: inconclusive'],
  },
  {
    // These traces need the options in the header, as their reports say.
    styles: SIX_FIELDS,
    runs: [
      'scenario LearnerRemoved: inconclusive',
      'transfer-back: inconclusive',
      'transfer-lost: inconclusive',
    ],
  },
  {
    // These scripted traces do not declare that every step is logged, so a file may have ended early.
    styles: PER_SERVER,
    runs: ['kraft-diverging-fetch: inconclusive', 'missing-entry-acknowledged: inconclusive'],
  },
  {
    // The trace begins during a snapshot transfer, which the header cannot describe.
    styles: ['Starts with entries or a snapshot'],
    runs: [
      'scenario LostRepeatedReplaced: inconclusive',
      'simulation 1 SingleServerChanges Compaction CatchUp: inconclusive',
    ],
  },
  {
    // The step is not proved safe. With leases, an election that TimeoutNow starts may not skip terms,
    // because voters disregard the lease of any leader in between.
    styles: ['Uses (number, server) pairs as terms'],
    runs: ['scenario EndsWithTimeoutNow: failed'],
  },
  {
    // The bug is in a field that the response to a separate heartbeat does not have.
    styles: ['Has separate heartbeat messages, as etcd does'],
    runs: ['mutant AcknowledgesPastLastNewEntry: passed'],
  },
  {
    // The faulty step is one of the lines that are left out.
    styles: ['no optional lines'],
    runs: ['mutant VoteErasedOnLeaderContactTimeout: passed'],
  },
  {
    // An absent list of learners is unknown, because many implementations never log it. Losing one is safe.
    styles: ['no empty lists in a configuration'],
    runs: ['mutant LearnersDroppedAfterJoint: passed'],
  },
  {
    // The run ends with the Restart, whose only wrong value is the omitted durableIndex.
    styles: ['a Restart with only the stored state'],
    runs: ['counterexample CrashKeepsUnwrittenEntries: passed'],
  },
  {
    // The faulty line changes the server's role, after which an omitted heardFromLeader is unknown.
    styles: ['only the changed variables'],
    runs: ['mutant RejectedRequestIsNotLeaderContact: passed'],
  },
]

/** The rows of the guide's mapping that have no style of their own. */
export const UNTESTED_ROWS: readonly string[] = [
  // Every style logs these events as the row says.
  'Starts an election',
  'Starts an election with PreVote',
  'Appends a command as leader',
  'Appends a command of a client session',
  'Steps down because it has not heard from a majority',
  'Takes a snapshot',
  'Broadcasts a message',
  // These rows translate a design into the terms of the paper, so their result is an ordinary trace.
  'Forwards a command to the leader',
  'Counts entries from 0, with -1 for none',
  'Has binary or large commands',
  'Sends its current term in a pre-vote request or grant',
  'Stores a vote that it has only seen, such as the one in a response from a later term',
  'Sends messages to itself',
  'Has extra data, such as timestamps',
  // test/docs/instrument.test.ts has a trace for each of these.
  'Restores a snapshot before it raises `commitIndex` or `lastApplied`',
  'Begins each term with a no-op entry',
  'Installs a snapshot in the background',
  'Changes the target of a leadership transfer',
  'Tags the heartbeats of a read with an ID or a counter',
  'Has several reads pending, each with its own index',
  "Queues a read until a new leader's first commit",
  'Has no role for a pre-vote',
  'Names itself in `votedFor` during a pre-vote',
  'Starts each server as a cluster of one, which later joins the real cluster',
  // test/check/productionDesigns.test.ts has traces for these.
  'Makes a snapshot on demand for a follower, and does not store it',
  'Lets a new server catch up before it is in any configuration',
  // The scripted runs of every style have such deviations.
  'Deviates from the paper on purpose',
]
