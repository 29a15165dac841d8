/**
 * Variants of the sample solution, as edits of its raft.go. Each design occurs in public solutions, and is safe.
 * We wrote the code ourselves.
 */

/** A text and its replacement. A string must occur exactly once, and a pattern at least once. */
export type SourceEdit = readonly [text: string | RegExp, by: string]

export const edited = (source: string, edits: readonly SourceEdit[]): string =>
  edits.reduce((text, [part, by]) => {
    const count = text.split(part).length - 1
    if (count === 0 || (typeof part === 'string' && count > 1))
      throw new Error(`raft.go has ${count} occurrences of ${String(part)}`)
    return text.replaceAll(part, by)
  }, source)

const append = (code: string): SourceEdit => ['// Leader election (§5.2).', `${code}\n\n$&`]
const addField = (field: string): SourceEdit => ['\tvotes   int\n', `$&\t${field}\n`]
const importing = (name: string): SourceEdit => ['\t"math/rand"\n', `$&\t"${name}"\n`]

const HELPERS: readonly SourceEdit[] = [['useHelpers bool', 'useHelpers = true']]
const NO_OPS: readonly SourceEdit[] = [[/useNoOps +bool/g, 'useNoOps = true']]
const FIRST_TERM_1: readonly SourceEdit[] = [['votedFor: -1,', 'currentTerm: 1, votedFor: -1,']]

/** No name says what its field means, and two say something else. */
const MISLEADING_NAMES: readonly SourceEdit[] = [
  [/\bvotedFor\b/g, 'choice'],
  [/\bcurrentTerm\b/g, 'epoch'],
  [/\blastIncludedIndex\b/g, 'floor'],
  [/\bmatchIndex\b/g, 'highestReplicated'],
  [/\bnextIndex\b/g, 'matchGuess'],
  [/\bPrevLogIndex\b/g, 'After'],
  [/\bLeaderCommit\b/g, 'Upto'],
  [/\bVoteGranted\b/g, 'Yes'],
  [/\bAppendEntries\b/g, 'Sync'],
]

/** The log is two structs deep, and the reply has an enum in place of `success`. */
const NESTED_STATE: readonly SourceEdit[] = [
  [/\tlog +\[\]Entry.*\n/g, '\tstore struct{ disk *struct{ all []Entry } }\n'],
  [', log: make([]Entry, 1)}', '}\n\trf.store.disk = &struct{ all []Entry }{make([]Entry, 1)}'],
  [/\brf\.log\b/g, 'rf.store.disk.all'],
  ['\tSuccess bool', '\tOutcome string'],
  ['!reply.Success', 'reply.Outcome != "matched"'],
  ['reply.Success = true', 'reply.Outcome = "matched"'],
]

/** `Make` has other parameters, and the tests call a wrapper. */
const WRAPPED_MAKE: readonly SourceEdit[] = [
  ['func Make(', 'func Make(name string, '],
  append(`func MakeForTests(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	return Make("test", peers, me, persister, applyCh)
}`),
]

/** The solution prints without a newline, even before `main`, and writes a log file. */
const NOISY: readonly SourceEdit[] = [
  importing('os'),
  append('func init() { os.Stdout.WriteString("starting") }'),
  [
    '\trf.currentTerm++\n',
    '$&\tos.Stdout.WriteString("{")\n\tos.WriteFile("raft.log", nil, 0o666)\n',
  ],
]

/** Entries are sent and committed only on a tick, and the applier polls. */
const POLLING: readonly SourceEdit[] = [
  ['\trf.persist()\n\trf.sendEntries()\n', '\trf.persist()\n'],
  ['\trf.commit()\n', ''],
  ['\t\t\trf.sendEntries()\n\t\t} else if', '\t\t\trf.commit()\n$&'],
  ['rf.committed.Wait()', 'rf.mu.Unlock()\ntime.Sleep(20 * time.Millisecond)\nrf.mu.Lock()'],
]

/** A leader steps down if too few followers have responded for a second. */
const CHECKS_QUORUM: readonly SourceEdit[] = [
  addField('heard map[int]time.Time'),
  ['\t\trf.role = Leader\n', '$&\t\trf.heard = map[int]time.Time{}\n'],
  ['\t\t\trf.nextIndex[j] = rf.lastIndex() + 1\n', '$&\t\t\trf.heard[j] = time.Now()\n'],
  ['\tif !reply.Success {', '\trf.heard[i] = time.Now()\n$&'],
  [
    '\t\tif rf.role == Leader {\n',
    '\t\tif rf.role == Leader && !rf.hasQuorum() {\n\t\t\trf.becomeFollower()\n\t\t}\n$&',
  ],
  append(`func (rf *Raft) hasQuorum() bool {
	count := 0
	for i, at := range rf.heard {
		if i == rf.me || time.Since(at) < time.Second {
			count++
		}
	}
	return count > len(rf.peers)/2
}`),
]

/** A lock per peer, which is held across the RPC, allows only one outstanding request. */
const ONE_CALL_PER_PEER: readonly SourceEdit[] = [
  addField('busy [7]sync.Mutex'),
  [
    '\tsend := func() bool {',
    '\tif method != "RequestVote" {\nif !rf.busy[i].TryLock() {\nreturn\n}\ndefer rf.busy[i].Unlock()\n}\n$&',
  ],
]

/** The election timer has expired when the server starts. */
const CAMPAIGNS_AT_ONCE: readonly SourceEdit[] = [
  ['\trf.restartTimer()\n\tgo rf.ticker()', '\tgo rf.ticker()'],
]

/** The vote is valid only together with its term, so no single field has it. */
export const VOTE_WITH_TERM: readonly SourceEdit[] = [
  addField('voteTerm int'),
  [
    'rf.currentTerm, rf.votedFor, rf.role = term, -1, Follower',
    'rf.currentTerm, rf.role = term, Follower',
  ],
  ['rf.role, rf.votedFor, rf.votes = Candidate,', 'rf.voteTerm = rf.currentTerm\n$&'],
  ['rf.votedFor == -1 ||', 'rf.voteTerm < rf.currentTerm ||'],
  ['\t\trf.votedFor = args.CandidateId\n', '$&\t\trf.voteTerm = rf.currentTerm\n'],
  ['{rf.currentTerm, rf.votedFor,', '$& rf.voteTerm,'],
  ['{&rf.currentTerm, &rf.votedFor,', '$& &rf.voteTerm,'],
]

/** The entries of a request begin with the one at `prevLogIndex`. */
const REPEATS_PREVIOUS_ENTRY: readonly SourceEdit[] = [
  ['rf.log[previous+1-rf.lastIncludedIndex:]', 'rf.log[previous-rf.lastIncludedIndex:]'],
  [
    '\trf.updateTerm(args.Term)\n\treply.Term, reply.Sender',
    '\targs.Entries = args.Entries[1:]\n$&',
  ],
  ['\tif !reply.Success {', '\targs.Entries = args.Entries[1:]\n$&'],
]

/** A leader whose follower needs the first entry sends a snapshot too, although it has none. */
const SENDS_EMPTY_SNAPSHOT: readonly SourceEdit[] = [
  ['\t\t\tentries := append(', '\t\t\tif previous == 0 {\nrf.sendSnapshot(i)\n}\n$&'],
]

/** A reply to an earlier term is dropped unread, and `matchIndex` starts at the snapshot. */
const TRUSTS_ITS_TERM: readonly SourceEdit[] = [
  ['reply AppendEntriesReply) {\n', '$&\tif args.Term != rf.currentTerm {\nreturn\n}\n'],
  ['rf.matchIndex[j] = 0', 'rf.matchIndex[j] = rf.lastIncludedIndex'],
  ['max(rf.matchIndex[i]+1, min(rf.nextIndex[i], args.PrevLogIndex))', 'max(1, args.PrevLogIndex)'],
]

/** Each variant combines several designs, because compiling one takes as long as testing it. */
export const DESIGNS = {
  'the design of the paper': [],
  'helper goroutines, no-ops and a first term of 1': [...HELPERS, ...NO_OPS, ...FIRST_TERM_1],
  'misleading names, nested state, a wrapper for Make and its own output': [
    ...NOISY,
    ...NESTED_STATE,
    ...WRAPPED_MAKE,
    ...MISLEADING_NAMES,
  ],
  'overlapping entries, empty snapshots and dropped replies': [
    ...REPEATS_PREVIOUS_ENTRY,
    ...SENDS_EMPTY_SNAPSHOT,
    ...TRUSTS_ITS_TERM,
  ],
  'polling, a check for a quorum, one call per peer and an election at the start': [
    ...POLLING,
    ...CHECKS_QUORUM,
    ...ONE_CALL_PER_PEER,
    ...CAMPAIGNS_AT_ONCE,
  ],
} satisfies Record<string, readonly SourceEdit[]>

/** The solution after each of the first three parts of the lab. */
export const UNFINISHED = {
  elections: [['if rf.role != Leader || rf.dead {', 'if true {']],
  replication: [['\trf.persister.Save(state.Bytes(), rf.snapshot)\n', '']],
  crashes: [['if index > rf.lastIncludedIndex {', 'if false {']],
} satisfies Record<string, readonly SourceEdit[]>

/** The bugs that no state or message shows, with a pattern for their reports. */
export const HIDDEN_BUGS: Record<string, readonly [RegExp, ...SourceEdit[]]> = {
  'a lock that is held across an RPC': [
    /^lock-held-across-rpc: \w+ waits for the lock from raft\.go:\d+, which is still held during the RPC at raft\.go:\d+$/m,
    ['\t\tok = send()\n', '\t\trf.mu.Lock()\n$&\t\trf.mu.Unlock()\n'],
  ],
  'a lock that is held across a sleep': [
    /^lock-held-across-sleep: .* during the sleep at raft\.go:\d+$/m,
    [
      '\t\trf.mu.Unlock()\n\t\ttime.Sleep(heartbeat)\n',
      '\t\ttime.Sleep(heartbeat)\n\t\trf.mu.Unlock()\n',
    ],
  ],
  'a lock that is taken twice': [
    /^deadlock: .* the lock from raft\.go:\d+, whose holder is blocked at raft\.go:\d+$/m,
    ['\trf.votes++\n', '$&\trf.GetState()\n'],
  ],
  'a loop that spins': [
    /^spinning: a loop never sleeps or blocks; its goroutine is at raft\.go:\d+/m,
    ['\t\ttime.Sleep(heartbeat)\n', ''],
  ],
  'a panic': [
    /panic: runtime error: index out of range[^]*raft\.go:\d+/,
    ['previous > rf.lastIndex() || ', ''],
  ],
  'a wrong index from Start': [
    /wrong-result-of-start: Start returned index 2 for the command that is applied at index 1$/m,
    [
      'return rf.lastIndex(), rf.currentTerm, true',
      'return rf.lastIndex() + 1, rf.currentTerm, true',
    ],
  ],
  'a command that is applied twice': [
    /applied-out-of-order: a message on applyCh has CommandIndex 1, expected 2$/m,
    ['\t\trf.applyCh <- message\n', '$&$&'],
  ],
  'a heartbeat timer that stops for good': [
    /s\d has no pending heartbeat timer/,
    addField('wasDeposed bool'),
    [
      '\tif term > rf.currentTerm {\n',
      '$&\t\trf.wasDeposed = rf.wasDeposed || rf.role == Leader\n',
    ],
    [
      '\t\t\trf.sendEntries()\n\t\t} else if',
      '\t\t\tif !rf.wasDeposed {\nrf.sendEntries()\n}\n\t\t} else if',
    ],
  ],
  'a vote that is saved after the term': [
    /violates (VoteRetention|SingleVote)|TermAndVoteNotAtomic/,
    ['\trf.currentTerm++\n', '$&\trf.persist()\n'],
  ],
}
