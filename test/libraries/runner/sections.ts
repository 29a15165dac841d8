/** Groups actions and deviations by the section of the paper or dissertation that covers them. */

/**
 * Each section's column heading, and a pattern that matches the names of its actions, messages, and
 * benign deviations. If several patterns match a name, the last one wins.
 */
export const SECTIONS = {
  terms: ['terms (§5.1)', /Term/],
  elections: [
    'elections (§5.2, §5.4.1)',
    /Timeout|[Vv]ote|BecomeLeader|Contact|candidate|term-starts/,
  ],
  replication: ['replication (§5.3)', /append|ClientRequest|-index-|acknowledg|rejection/i],
  commitment: ['commitment (§5.4.2)', /commit|ApplyEntry/i],
  crashes: ['crashes (§5.5)', /Restart|CompleteWrite|recovered|unwritten/],
  membership: [
    'membership (§6, dissertation §4)',
    /configuration|\wServer|Learner|StepDown|StartRound|-member|-voter/i,
  ],
  snapshots: ['snapshots (§7)', /snapshot|compacted/i],
  preVotes: ['pre-vote (dissertation §9.6)', /PreVote|Candidate|pre-vote/],
  transfer: ['leadership transfer (dissertation §3.10)', /Transfer|TimeoutNow|timeout-now/],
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
