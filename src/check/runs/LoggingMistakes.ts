/**
 * Recognizes failures that a known logging mistake explains. The result changes only the advice in a
 * report, never its verdict.
 */
import type { TraceLocation } from '../../safety/Findings.ts'
import type { SafetyResult } from '../../safety/SafetyResult.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import { type ConformanceResult, failsRun } from '../ConformanceResult.ts'
import { type CheckPolicy, isWaived } from '../Verdict.ts'
import { locate, type RunFiles } from './PerServerRun.ts'
import { scanLines, type TraceSource } from './TraceSources.ts'

export interface LoggingMistake {
  readonly kind: 'pre-vote-role' | 'pre-vote-in-voted-for' | 'starts-alone'
  readonly server: string
}

/** A line that a failure cites. */
interface CitedLine {
  readonly header: TraceHeader
  readonly source: TraceSource
  readonly line: TraceLine
  readonly number: number
}

/** Yields all lines of the cited line's server, each with the latest term that was logged before it. */
async function* linesOfServer({ header, source, line: { server } }: CitedLine) {
  let termBefore = header.initial?.[server]?.currentTerm ?? 0
  for await (const { line, number } of scanLines(source)) {
    if (line.server !== server) continue
    yield { line, number, termBefore }
    termBefore = line.state?.currentTerm ?? termBefore
  }
}

const asksForPreVotes = (line: TraceLine): boolean =>
  namesOf(line).includes('BecomePreCandidate') ||
  (line.sent ?? []).some(({ type }) => type === 'PreVoteRequest')

/** Returns true if a server runs a pre-vote in its current term, but never logs the role for it. */
const lacksPreCandidateRole = async (cited: CitedLine): Promise<boolean> => {
  const { role, currentTerm } = cited.line.state ?? {}
  if (!asksForPreVotes(cited.line) || (role !== 'Follower' && role !== 'Candidate')) return false
  for await (const { line, number, termBefore } of linesOfServer(cited)) {
    if (line.state?.role === 'PreCandidate') return false
    if (number === cited.number && (currentTerm ?? termBefore) !== termBefore) return false
  }
  return true
}

/** Yields the candidates that a line votes for. A server's vote for itself counts only if it campaigns. */
function* realVotes(line: TraceLine): Iterable<string> {
  const { server, state: { role, votedFor } = {}, sent = [] } = line
  if (role === 'Leader' || (role === 'Candidate' && !asksForPreVotes(line))) yield server
  if (typeof votedFor === 'string' && votedFor !== server) yield votedFor
  for (const message of sent) {
    const candidate = message.dest ?? line.message?.source
    if (message.type === 'RequestVoteRequest') yield server
    if (message.type === 'RequestVoteResponse' && message.voteGranted && candidate) yield candidate
  }
}

/**
 * Returns true if a server names itself in votedFor only because it starts a pre-vote. If it
 * also campaigns in that term, or votes for two other servers, the overwritten vote is a real bug.
 */
const logsPreVoteAsVote = async (cited: CitedLine): Promise<boolean> => {
  const { server, state: { votedFor, currentTerm } = {} } = cited.line
  if (!asksForPreVotes(cited.line) || votedFor !== server) return false
  const votes = new Set<string>()
  const initial = cited.header.initial?.[server]
  if (initial?.votedFor && initial.currentTerm === currentTerm) votes.add(initial.votedFor)
  for await (const { line, number, termBefore } of linesOfServer(cited)) {
    if (number === cited.number && currentTerm !== termBefore) return false
    if ((line.state?.currentTerm ?? termBefore) === currentTerm)
      for (const candidate of realVotes(line)) votes.add(candidate)
  }
  return !votes.has(server) && votes.size <= 1
}

/** Returns true if a line shows that its step neither received nor sent a message. */
const isLocal = (line: TraceLine): boolean => {
  const names = namesOf(line)
  const mayReceive = names.length === 0 || names.some((name) => name.startsWith('Handle'))
  return !mayReceive && line.message === undefined && (line.sent ?? []).length === 0
}

/** Returns true if a server that is not a voter becomes a leader before it exchanges any message. */
const startsAlone = async (cited: CitedLine): Promise<boolean> => {
  const { servers, initialVoters = servers } = cited.header
  if (initialVoters.includes(cited.line.server)) return false
  for await (const { line, number } of linesOfServer(cited)) {
    if (!isLocal(line)) return false
    if (number >= cited.number && line.state?.role === 'Leader') return true
  }
  return false
}

const FITS = {
  'starts-alone': startsAlone,
  'pre-vote-role': lacksPreCandidateRole,
  'pre-vote-in-voted-for': logsPreVoteAsVote,
}

/** Returns the first of the given mistakes that fits one of the lines at `places`. */
const findAt = async (
  { header, files }: RunFiles,
  places: readonly TraceLocation[],
  kinds: readonly LoggingMistake['kind'][],
): Promise<LoggingMistake | undefined> => {
  for (const { source } of files) {
    const wanted = places.filter(({ file }) => file === source.file).map(({ line }) => line)
    const last = Math.max(0, ...wanted)
    for await (const { line, number } of scanLines(source)) {
      if (number > last) break
      if (!wanted.includes(number)) continue
      for (const kind of kinds)
        if (await FITS[kind]({ header, source, line, number })) return { kind, server: line.server }
    }
  }
  return undefined
}

/**
 * Returns the logging mistake that fits a run's most serious violation or, if it has no violation,
 * its first failing deviation. Rereads the files only if the run failed.
 */
export const findLoggingMistake = async (
  run: RunFiles,
  { violations }: SafetyResult,
  conformance: ConformanceResult | undefined,
  policy: CheckPolicy,
): Promise<LoggingMistake | undefined> => {
  const violation = violations.find((each) => !isWaived(each, policy))
  if (violation !== undefined) {
    const isAboutVotes = ['SingleVote', 'VoteRetention'].includes(violation.rule)
    return findAt(run, violation.witness, [isAboutVotes ? 'pre-vote-in-voted-for' : 'starts-alone'])
  }
  const deviation = conformance?.deviations.find((each) => failsRun(each, policy.strict))
  if (deviation === undefined) return undefined
  const places = [locate(run, deviation.first)]
  return findAt(run, places, ['starts-alone', 'pre-vote-role', 'pre-vote-in-voted-for'])
}
