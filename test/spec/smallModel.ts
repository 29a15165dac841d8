/**
 * Returns the contents of a .cfg file for a minimal model of basic Raft: two servers and, by
 * default, one term and one entry.
 */
export const smallModel = (
  bounds = 'MaxTerm = 1 MaxLog = 1 MaxMessages = 1 MaxCopies = 1',
  rest = '',
) => `SPECIFICATION Spec
CONSTRAINT Bounded
CONSTANTS
  Server = {"s1", "s2"}
  InitialVoters = {"s1", "s2"}
  VoterSets = {}
  ClientId = {}
  SequenceNum = {}
  MaxSessions = 1
  Value = {"x"}
  Nil = Nil
  Options = {}
  ${bounds}
  ${rest}
`
