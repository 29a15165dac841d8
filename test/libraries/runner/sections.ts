/** Groups actions and deviations by the section of the paper or dissertation that covers them. */

/**
 * Each section's name in the table, and a pattern that matches the names of its actions, messages,
 * and benign deviations. If several patterns match a name, the last one wins.
 */
export const SECTIONS = {
  terms: ['terms', /Term/],
  elections: ['elections', /Timeout|[Vv]ote|BecomeLeader|Contact|candidate|term-starts/],
  replication: ['replication', /append|ClientRequest|-index-|acknowledg|rejection|conflict/i],
  commitment: ['commitment', /commit|ApplyEntry/i],
  crashes: ['crashes', /Restart|CompleteWrite|recovered|unwritten/],
  membership: ['membership', /configuration|\wServer|Learner|StepDown|StartRound|-member|-voter/i],
  snapshots: ['snapshots', /snapshot|compacted/i],
  preVotes: ['PreVote', /PreVote|Candidate|pre-vote/],
  transfer: ['leadership transfer', /Transfer|TimeoutNow|timeout-now/],
} as const

export type TableSection = keyof typeof SECTIONS

export const sections = Object.keys(SECTIONS) as readonly TableSection[]

/**
 * Returns the section for an action or deviation, based on the first dot-separated part of its name
 * that matches a section. Returns undefined if no part matches.
 */
export const sectionOf = (name: string): TableSection | undefined =>
  name
    .split('.')
    .flatMap((part) => sections.findLast((one) => SECTIONS[one][1].test(part)) ?? [])[0]
