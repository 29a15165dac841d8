/** Two servers, one election and one entry: the smallest model in which everything occurs. */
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
