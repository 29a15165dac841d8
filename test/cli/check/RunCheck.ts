/** Runs `check` on in-memory files, and builds small traces for its tests. */
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

/** Checks all of `files`. Returns the exit code, the output, and the files afterward. */
export const checkFiles = async (
  given: Readonly<Record<string, string>>,
  ...flags: readonly string[]
) => {
  const { io, stdout, stderr, files } = specIo(given)
  const code = await main(['check', ...Object.keys(given), ...flags], io)
  return { code, stdout: stdout(), stderr: stderr(), files }
}

/** Checks one trace under the name `run.ndjson`. */
export const checkText = (text: string, ...flags: readonly string[]) =>
  checkFiles({ 'run.ndjson': text }, ...flags)

const SERVERS = ['s1', 's2', 's3']

interface AnyLine {
  readonly server: string
  readonly [key: string]: unknown
}

/** Returns a trace of s1, s2 and s3, with additional header fields. */
export const traceOf = (lines: readonly object[], header: object = {}): string =>
  [{ format: 'raft-trace', version: 1, servers: SERVERS, options: [], ...header }, ...lines]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('')

/** Returns one file per server, with additional header fields by server. */
export const filesOf = (
  lines: readonly AnyLine[],
  headers: Readonly<Record<string, object>> = {},
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    SERVERS.map((id) => [
      `${id}.ndjson`,
      traceOf(
        lines.filter(({ server }) => server === id),
        headers[id],
      ),
    ]),
  )

const timeout = { server: 's1', action: 'Timeout', state: { currentTerm: 1, role: 'Candidate' } }
const request = { type: 'RequestVoteRequest', source: 's1', term: 1 }
const vote = { server: 's2', message: request, state: { currentTerm: 1, votedFor: 's1' } }
const response = { type: 'RequestVoteResponse', term: 1 }
const win = {
  server: 's1',
  message: { ...response, source: 's2', voteGranted: true },
  state: { currentTerm: 1, role: 'Leader' },
}
const elected = [timeout, vote, win]

/** Runs in which s1 wins term 1 on lines 2 to 4. Line 5, if any, gives the run its name. */
export const RUNS = {
  conforming: elected,
  reordered: [vote, timeout, win],
  /** `request-rejected` */
  benign: [
    ...elected,
    {
      server: 's3',
      message: request,
      state: { currentTerm: 1, votedFor: null },
      sent: [{ ...response, dest: 's1', voteGranted: false }],
    },
  ],
  /** `terms-skipped` */
  suspicious: [...elected, { server: 's3', action: 'Timeout', state: { currentTerm: 7 } }],
  /** `Timeout.votedFor-cleared` */
  unexplained: [
    ...elected,
    { server: 's3', action: 'Timeout', state: { currentTerm: 1, votedFor: null } },
  ],
  /** `VoteRetention` and `Restart.votedFor-cleared` */
  lostVote: [
    ...elected,
    { server: 's2', action: 'Restart', state: { currentTerm: 1, votedFor: null } },
  ],
  /** `ElectionSafety` */
  twoLeaders: [...elected, { server: 's3', state: { currentTerm: 1, role: 'Leader' } }],
} as const

/** Returns the unindented lines of a report. */
export const headlinesOf = (report: string): readonly string[] => report.match(/^\S.*/gm) ?? []
