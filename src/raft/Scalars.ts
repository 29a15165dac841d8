/** The strings and numbers from which states and messages are built. */

/** A string that uniquely identifies a server in its cluster. */
export type ServerId = string

/** A term number (§5.1). The first election is for term 1, and servers start in term 0. */
export type Term = number

/** A log index (§5.3). The first entry has index 1, and 0 means "no entry". */
export type Index = number

/** A client's command for the state machine. Raft does not interpret it. */
export type Command = string
