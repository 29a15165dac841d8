/** Formats the warnings and the result of the progress tracker. */
import {
  type FollowerProgress,
  type FollowerStall,
  type ProgressGap,
  type ProgressResult,
  type ProgressWarning,
  type Repetition,
  type ReplicationStatus,
  type RequestOutline,
  type ResponseOutline,
  STALL_EXCHANGES,
  type UnusedQuorum,
} from '../progress/ProgressResult.ts'
import { count, plural } from './Format.ts'
import { showLocation } from './Safety.ts'

/** The number of warnings that are shown in full, so that a report fits on one screen. */
export const MAX_SHOWN_WARNINGS = 3

const entries = (n: number): string => plural(n, 'entry', 'entries')

/** Formats a message as its type and its logged fields. */
const showMessage = ({ type, ...fields }: RequestOutline | ResponseOutline): string =>
  [
    type,
    ...Object.entries(fields).flatMap(([name, value]) =>
      value === undefined
        ? []
        : [name === 'entries' ? `with ${entries(Number(value))}` : `${name}=${String(value)}`],
    ),
  ].join(' ')

const headlineOf = (warning: ProgressWarning): string => {
  if (warning.kind === 'elections-fail')
    return 'the run ends with no leader after repeated failed elections'
  const leader = `leader ${warning.leader} in term ${count(warning.term)}`
  switch (warning.kind) {
    case 'follower-stuck':
      return `${warning.follower} is not catching up with ${leader}`
    case 'exchange-repeats':
      return `${leader} repeats an exchange with ${warning.follower} without effect`
    case 'commit-stalled':
      return `${leader} does not advance its commitIndex`
    case 'leader-ignored':
      return `${warning.follower} is running but ignores ${leader}`
    case 'read-stalled':
      return `${leader} does not serve read ${warning.read}`
  }
}

const spanOf = ({ exchanges, since, until }: Repetition, noun = 'exchange'): string =>
  `${plural(exchanges, noun)} from line ${since.line} to line ${until.line}`

const followerDetailsOf = (warning: FollowerStall): readonly string[] => {
  const { kind, follower, matchIndex, lastLogIndex, request, response } = warning
  const position = `${follower} has acknowledged ${count(matchIndex)} of ${entries(lastLogIndex)}. `
  return [
    `${kind === 'follower-stuck' ? position : ''}${spanOf(warning)} had no effect.`,
    ...(request === undefined ? [] : [`Last request:  ${showMessage(request)}`]),
    `Last response: ${showMessage(response)}`,
  ]
}

/** Returns a clause that says what a server failed to do with its quorum. */
export const showUnusedQuorum = ({ server, isPreVote }: UnusedQuorum): string =>
  isPreVote
    ? `${server} received pre-votes from a quorum and did not become a candidate`
    : `${server} received votes from a quorum and did not become leader`

const detailsOf = (warning: ProgressWarning): readonly string[] => {
  switch (warning.kind) {
    case 'follower-stuck':
    case 'exchange-repeats':
      return followerDetailsOf(warning)
    case 'commit-stalled':
      return [
        `A quorum has acknowledged entry ${count(warning.committable)}, which is from this term, but commitIndex stayed at ${count(warning.commitIndex)} for ${spanOf(warning)}.`,
      ]
    case 'leader-ignored':
      return [`It received ${spanOf(warning, 'request')}, and the trace shows no response.`]
    case 'read-stalled':
      return [
        warning.unasked.length === 0
          ? `A quorum kept responding for up to ${spanOf(warning)}.`
          : `The leader sent ${spanOf(warning, 'heartbeat')}, but nothing to ${warning.unasked.join(' or ')}. The servers that responded are not a quorum.`,
      ]
    case 'elections-fail':
      if (warning.unusedQuorum !== undefined)
        return [
          `In ${spanOf(warning.unusedQuorum, 'election')}, ${showUnusedQuorum(warning.unusedQuorum)}.`,
        ]
      return [
        `${warning.candidate} lost ${spanOf(warning, 'election')}, although a quorum responded.`,
        ...(warning.ignoredTerm === undefined
          ? []
          : [
              `It received a denial from term ${count(warning.ignoredTerm)}, but did not adopt that term.`,
            ]),
      ]
  }
}

/** Formats a warning as `file:line: warning: headline`, followed by its indented evidence. */
export const showProgressWarning = (warning: ProgressWarning): readonly string[] => [
  `${showLocation(warning.since)}: warning: ${headlineOf(warning)}`,
  ...detailsOf(warning).map((line) => `  ${line}`),
]

/** Formats the first warnings in full, and counts the others. Returns no lines if there are none. */
export const showProgressWarnings = (warnings: readonly ProgressWarning[]): readonly string[] => {
  const omitted = warnings.length - MAX_SHOWN_WARNINGS
  return [
    ...warnings.slice(0, MAX_SHOWN_WARNINGS).flatMap(showProgressWarning),
    ...(omitted > 0 ? [`  ${plural(omitted, 'more warning')} omitted; --json lists all.`] : []),
  ]
}

const GAP_SENTENCES: Readonly<Record<ProgressGap, string>> = {
  leader: 'No server is known to be the leader at the end.',
  responses: 'The trace shows no response to this leader.',
  silence: `A follower is behind and has not responded to ${STALL_EXCHANGES} requests or more. It is down or partitioned, or it drops them without logging them.`,
  matchIndex: 'Some responses do not show how far the follower is.',
  nextIndex: 'The trace does not show how the leader reacts to a rejection.',
  lastLogIndex: "The trace does not show where the leader's log ends.",
  commitIndex: "The trace does not show the leader's commitIndex.",
  commit:
    'The trace shows no recent commit by this leader. Record a longer run with client commands.',
  read: 'A read has waited for a long time, and the trace does not show whether the leader could serve it.',
}

const showFollower = ({ server, matchIndex, lastResponse }: FollowerProgress): string => {
  if (lastResponse === undefined) return `${server} has no logged response in this term.`
  const position = matchIndex === undefined ? 'an unknown number of entries' : entries(matchIndex)
  return `${server} has acknowledged ${position}, and last responded at ${showLocation(lastResponse)}.`
}

const showReplication = (status: ReplicationStatus): readonly string[] => {
  const { leader, lastLogIndex, commitIndex, followers } = status
  return [
    ...(lastLogIndex === undefined || commitIndex === undefined
      ? []
      : [`${leader} has committed ${count(commitIndex)} of ${entries(lastLogIndex)}.`]),
    ...followers.map(showFollower),
  ]
}

/** Formats the result for the run called `name`, followed by its warnings. */
export const showProgressResult = (
  name: string,
  { progress, warnings, gaps, missingFields, replication }: ProgressResult,
): readonly string[] => [
  `${name}: progress: ${progress}${progress === 'inconclusive' ? ' (the trace shows too little)' : ''}`,
  ...[
    ...(replication === undefined ? [] : showReplication(replication)),
    ...gaps.map((gap) => GAP_SENTENCES[gap]),
    ...(missingFields.length === 0 ? [] : [`Log ${missingFields.join(', ')}.`]),
  ].map((line) => `  ${line}`),
  ...warnings.flatMap(showProgressWarning),
]
