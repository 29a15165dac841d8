/** The columns of the table by sections. D is the dissertation. */

/** Each with the names of actions, messages and variables that belong to it; of several the last counts. */
export const SECTIONS = {
  terms: ['5.1 terms', /Term/],
  elections: ['5.2, 5.4.1 elections', /Timeout|Vote|BecomeLeader|Contact|role/],
  replication: ['5.3 replication', /AppendEntries|ClientRequest|MatchIndex|log/],
  commitment: ['5.4.2 commitment', /commitIndex|ApplyEntry|lastApplied/i],
  crashes: ['5.5 crashes', /Restart|CompleteWrite/],
  membership: ['6, D 4 membership', /configuration|\wServer|Learner|StepDown|StartRound/i],
  snapshots: ['7 snapshots', /snapshot/i],
  preVotes: ['D 9.6 pre-votes', /PreVote|Candidate/],
  transfer: ['D 3.10 transfer', /Transfer|TimeoutNow/],
} as const

export type Section = keyof typeof SECTIONS

export const sections = Object.keys(SECTIONS) as readonly Section[]

/** Of an action, or of a kind of difference: by the first part of its name that tells one. */
export const sectionOf = (name: string): Section | undefined =>
  name
    .split('.')
    .flatMap((part) => sections.findLast((one) => SECTIONS[one][1].test(part)) ?? [])[0]
