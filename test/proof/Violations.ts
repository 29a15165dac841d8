/**
 * Behaviors that end by violating a property that random corruptions rarely violate. The comparison
 * with the model checker needs both values of each formula. In both behaviors, s1 is the only voter.
 */
const recorded = (step: string): string => String.raw`${step} /\ Record /\ RecordStates`
const ELECTION = ['Timeout("s1")', 'BecomeLeader("s1")']

/**
 * Violates `AppliedOnce`. The duplicate of request 1 is ignored. The first copy of request 2 is
 * malformed and is applied as a registration, so its duplicate is executed.
 */
export const EXECUTED_DUPLICATE = [
  ...ELECTION,
  'RegisterClient("s1")',
  'SessionRequest("s1", 1, 1, "x")',
  'SessionRequest("s1", 1, 1, "y")',
  'AdvanceCommitIndex("s1", 3)',
  'AppendAnyEntry("s1", [term |-> 1, registration |-> TRUE, clientId |-> 1, sequenceNum |-> 2])',
  'SessionRequest("s1", 1, 2, "y")',
  'AdvanceCommitIndex("s1", 5)',
  'ApplyEntry("s1")',
].map(recorded)

/** Violates `ReadsAreCurrent`, because the history claims one more commit than the leader knows. */
export const STALE_READ = [
  ...[
    ...ELECTION,
    'ClientRequest("s1", "x")',
    'AdvanceCommitIndex("s1", 1)',
    'ApplyEntry("s1")',
    'BeginReadRound("s1")',
    'ServeRead("s1")',
    'BeginReadRound("s1")',
  ].map(recorded),
  String.raw`readsNeed' = [i \in Server |-> 2] /\ UNCHANGED <<vars, leaders, committed, pastStates>>`,
  recorded('ServeRead("s1")'),
]
