/**
 * The Lean types of the specification's values, which TLA+ leaves out. This file is trusted: Lean
 * rejects a type that does not fit, but a type that is too narrow would weaken the theorems.
 */

/** Lean types, keyed by name. */
export type LeanTypes = Readonly<Record<string, string>>

const LOG = 'List Entry'
const NETWORK = 'Map Message Nat'
const PER_PEER = 'Map Node Nat'
const SESSIONS = 'Map Nat Session'

const all = (type: string, names: string): LeanTypes =>
  Object.fromEntries(names.split(' ').map((name) => [name, type]))

/**
 * The record types. A field whose name ends in `?` may be absent. A record constructor has the
 * first type that fits its fields.
 */
export const RECORDS: Readonly<Record<string, LeanTypes>> = {
  Configuration: all('Set Node', 'voters newVoters learners'),
  Entry: {
    term: 'Nat',
    'value?': 'Option Command',
    'configuration?': 'Configuration',
    'registration?': 'Prop',
    ...all('Nat', 'clientId? sequenceNum?'),
  },
  Session: { sequenceNum: 'Nat', response: 'Option Command', lastIndex: 'Nat' },
  Machine: { state: 'Option Command', sessions: SESSIONS },
  Execution: all('Option Command', 'state response'),
  Chunk: { 'state?': 'Option Command', 'sessions?': SESSIONS },
  Snapshot: {
    ...all('Nat', 'lastIncludedIndex lastIncludedTerm'),
    configuration: 'Configuration',
    machine: 'Machine',
  },
  PartialSnapshot: { ...all('Nat', 'term lastIncludedIndex'), data: 'List Chunk' },
  Message: {
    type: 'String',
    ...all('Node', 'source dest'),
    ...all('Nat', 'term lastLogIndex? lastLogTerm? prevLogIndex? prevLogTerm? leaderCommit?'),
    ...all('Nat', 'readRound? matchIndex? conflictTerm? conflictIndex?'),
    ...all('Nat', 'lastIncludedIndex? lastIncludedTerm? offset?'),
    ...all('Prop', 'leadershipTransfer? voteGranted? success? done?'),
    'entries?': LOG,
    'configuration?': 'Configuration',
    'data?': 'List Chunk',
  },
  CommittedEntry: { entry: 'Entry', committedIn: 'Nat' },
  LeaderState: { server: 'Node', log: LOG, ...all('Nat', 'term commitIndex readRound') },
  FollowerState: { server: 'Node', log: LOG, term: 'Nat' },
  Vote: { 'candidate?': 'Node', 'end?': 'Nat × Nat' },
  Change: { old: 'Configuration', oldIndex: 'Nat', new: 'Configuration' },
}

/** The record type in which `Nil` stands for the record without any field. */
export const NULLABLE_RECORD = 'Vote'

/** The constants that become a whole Lean type. */
export const SORTS: LeanTypes = { Server: 'Node', Value: 'Command', AnyMachine: 'Machine' }

export interface ModuleSignature {
  /** The Lean namespace of the translation. */
  readonly namespace: string
  /** The root TLA+ module. */
  readonly root: string
  /** The definitions to translate, along with all those that they use. */
  readonly definitions: readonly string[]
  /** The TLA+ modules whose definitions get a Lean file of their own, and the name of that file. */
  readonly extension?: { readonly name: string; readonly modules: readonly string[] }
  /** The constants and definitions that stay abstract, so that a theorem covers all their values. */
  readonly constants: LeanTypes
  /** The members of `constants` that the module defines instead of declaring them. */
  readonly abstracted: readonly string[]
  /** The operators that stay abstract. The definition of `Op` is translated as `Default.Op`. */
  readonly operators: LeanTypes
  readonly variables: LeanTypes
  /** The types of parameters. `Op.x` applies only to `Op`, and takes precedence over `x`. */
  readonly parameters: LeanTypes
  /** The result types that Lean cannot infer. */
  readonly results: LeanTypes
}

export const FIGURE_3 = [
  'ElectionSafety',
  'LeaderAppendOnly',
  'LogMatching',
  'LeaderCompleteness',
  'StateMachineSafety',
]

export const RULES: ModuleSignature = {
  namespace: 'Rules',
  root: 'AnyRaft',
  definitions: ['AnySpec', ...FIGURE_3, 'ReadsAreCurrent'],
  constants: {
    Term: 'Set Nat',
    InitialConfiguration: 'Configuration',
    ...all('Prop', 'ConfigurationAppliedLate MembershipIsFixed'),
  },
  abstracted: ['MembershipIsFixed'],
  operators: {},
  variables: {
    ...all('Node → Nat', 'currentTerm commitIndex'),
    log: `Node → ${LOG}`,
    votes: 'Nat → Node → Vote',
    leaders: 'Set (Nat × Node)',
    leaderLog: `Nat → ${LOG}`,
    acknowledged: 'Nat → Node → Nat',
    leaderCommit: 'Nat → Nat',
  },
  parameters: {
    i: 'Node',
    ...all('Nat', 't n k Min.a Min.b'),
    ...all(LOG, 'a b'),
    ...all('Set Nat', 'S terms'),
    ...all('Nat × Nat', 'end other'),
    ...all('Set Node', 'servers voters'),
    entry: 'Entry',
    configuration: 'Configuration',
  },
  results: {},
}

export const RAFT: ModuleSignature = {
  namespace: 'Raft',
  root: 'AnyDeviation',
  definitions: [
    'SafetySpec',
    ...FIGURE_3,
    'SnapshotSafety',
    'AppliedOnce',
    'ReadsAreCurrent',
    'PrinciplesSpec',
  ],
  extension: { name: 'Principles', modules: ['Principles', 'AnyDeviation'] },
  constants: {
    InitialVoters: 'Set Node',
    VoterSets: 'Set (Set Node)',
    ...all('Set Nat', 'ClientId SequenceNum AnyNumber'),
    MaxSessions: 'Nat',
    Options: 'Set String',
    AnyMessage: 'Set Message',
    AnyEntry: 'Set Entry',
  },
  abstracted: [],
  operators: {
    Execute: 'Option Command → Option Command → Execution',
    DataOf: 'Machine → List Chunk',
    MachineOf: 'List Chunk → Machine',
  },
  variables: {
    messages: NETWORK,
    ...all('Node → Nat', 'currentTerm commitIndex lastApplied readRound readIndex readsNeed'),
    ...all('Node → Option Node', 'votedFor transferTarget'),
    log: `Node → ${LOG}`,
    stored: `Node → List (${LOG})`,
    snapshot: 'Node → Snapshot',
    ...all('Node → String', 'role leaseWindow'),
    machine: 'Node → Machine',
    incoming: 'Node → PartialSnapshot',
    ...all('Node → Prop', 'heardFromLeader leadershipTransfer'),
    ...all('Node → Set Node', 'votesGranted readAcks'),
    ...all(`Node → ${PER_PEER}`, 'nextIndex matchIndex snapshotOffset roundEnd'),
    leaders: 'Set (Nat × Node)',
    committed: 'List CommittedEntry',
    pastLeaders: 'Set LeaderState',
    pastFollowers: 'Set FollowerState',
  },
  parameters: {
    ...all('Node', 'i j'),
    ...all('Nat', 'a b c k n N from to index next term lastNew lastIndex lastTerm'),
    ...all('Nat', 't matched asOf applied last kept'),
    ...all(LOG, 'x entries CommonPrefixLength.a CommonPrefixLength.b'),
    ...all('Set Node', 'servers voters newVoters'),
    ...all('Message', 'm request response'),
    ...all('Prop', 'hears heard toldByLeader'),
    ...all('Option Command', 'state command'),
    ...all('Machine', 'before whole replayed'),
    v: 'Command',
    bag: NETWORK,
    progress: `Node → ${PER_PEER}`,
    sessions: SESSIONS,
    data: 'List Chunk',
    entry: 'Entry',
    record: 'CommittedEntry',
    leader: 'LeaderState',
    follower: 'FollowerState',
    taken: 'Snapshot',
    configuration: 'Configuration',
  },
  results: {
    ...all(NETWORK, 'NoMessages WithMessage WithoutMessage'),
    ...all('Set Node', 'NoVotes NoAcks'),
    ...all(PER_PEER, 'FirstNextIndex NoMatchIndex NoOffsets NoRounds'),
    WithoutExpired: SESSIONS,
    DataOf: 'List Chunk',
    CommittedBy: 'List CommittedEntry',
    Replicated: 'Machine',
    ...all(LOG, 'CommittedEntries LogAfterSnapshot'),
  },
}
