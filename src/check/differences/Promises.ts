/**
 * What every safe Raft owes, whatever else it does: the promises of `spec/Promises.tla` under their names,
 * held against a step that is none of the paper's. What a line leaves open keeps no promise from holding.
 */
import {
  commonLength,
  type FunctionValue,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { CheckerState } from '../known/Memory.ts'
import type { Violation } from '../known/Properties.ts'
import { endOf, field, fieldOf, isUpToDate, termAt, textOf, type End } from '../observed/Records.ts'
import { isMembershipFixed } from '../search/Scene.ts'
import { oneChangeAtATime, ownTermFirst, quorumsMeet } from './PromisesOfChanges.ts'
import { goesOnLeading, leads, names, type Keeps, type Step } from './Step.ts'

const showEnd = ([term, index]: End): string => `entry ${index} of term ${term}`

const messages = ({ sent }: Step, type: string): readonly FunctionValue[] =>
  sent.filter((message) => textOf(field(message, 'type')) === type)

/** A term that no line shows is only where the paper would be, not where another Raft has to be. */
const termNeverFalls: Keeps = ({ shownTerms }, { at, server, before, after }) => {
  if (after.currentTerm === before.currentTerm) return 'idle'
  const shown = shownTerms.get(server) ?? 0
  return after.currentTerm >= shown
    ? 'holds'
    : { because: `${at.server} goes from term ${shown} back to ${after.currentTerm}` }
}

interface Vote {
  readonly candidate: Value
  readonly term: number
}

/** The votes that the server gives in the step, or says that it has given. */
const votesGiven = (memory: CheckerState, step: Step): readonly Vote[] => {
  const { before, after } = step
  const { nil } = memory.scene.vocabulary
  const isNew = after.votedFor !== before.votedFor || after.currentTerm !== before.currentTerm
  return [
    ...(isNew && after.votedFor !== nil
      ? [{ candidate: after.votedFor, term: after.currentTerm }]
      : []),
    ...messages(step, 'RequestVoteResponse')
      .filter((message) => field(message, 'voteGranted') === true)
      .map((message) => ({
        candidate: fieldOf(message, 'dest'),
        term: fieldOf(message, 'term') as number,
      })),
  ]
}

const oneVote: Keeps = (memory, step) => {
  const { at, server } = step
  const votes = votesGiven(memory, step)
  for (const { candidate, term } of votes) {
    const earlier = memory.said.voteOf(server, term)
    if (earlier !== undefined && earlier !== candidate)
      return {
        because: `${at.server} has voted for ${textOf(earlier)} in term ${term}, and votes for ${textOf(candidate)}`,
      }
  }
  return votes.length === 0 ? 'idle' : 'holds'
}

const voteBinds: Keeps = (memory, step) => {
  const votes = votesGiven(memory, step)
  const later = votes.find(({ term }) => term > step.after.currentTerm)
  if (later === undefined) return votes.length === 0 ? 'idle' : 'holds'
  return {
    because: `${step.at.server} votes in term ${later.term}, and stays in term ${step.after.currentTerm}`,
  }
}

const voteForUpToDate: Keeps = (memory, step) => {
  const { at, line, logs, server } = step
  const m = line.message ?? {}
  const asked = 'lastLogTerm' in m && 'lastLogIndex' in m ? m : {}
  const { lastLogTerm, lastLogIndex, source } = asked
  if (lastLogTerm === undefined || lastLogIndex === undefined) return 'idle'
  const isGiven = votesGiven(memory, step)
    .filter(({ candidate, term }) => memory.said.voteOf(server, term) !== candidate)
    .some(({ candidate }) => candidate !== server && textOf(candidate) === source)
  if (!isGiven || !memory.showsLog.has(server)) return 'idle'
  const [theirs, own]: readonly [End, End] = [[lastLogTerm, lastLogIndex], endOf(logs.before)]
  // Within one line it may drop entries first; whether it may do that, others tell.
  return isUpToDate(theirs, own) || isUpToDate(theirs, endOf(logs.after))
    ? 'holds'
    : {
        because: `${at.server} votes for ${source}, whose log ends with ${showEnd(theirs)}, and its own with ${showEnd(own)}`,
      }
}

const asksTruly: Keeps = ({ showsLog }, step) => {
  const requests = messages(step, 'RequestVoteRequest')
  if (requests.length === 0 || !showsLog.has(step.server)) return 'idle'
  const own = endOf(step.logs.after)
  for (const request of requests) {
    const told = [fieldOf(request, 'lastLogTerm'), fieldOf(request, 'lastLogIndex')] as const
    if (told[0] !== own[0] || told[1] !== own[1])
      return {
        because: `${step.at.server} asks for votes with ${showEnd(told as End)}, and its log ends with ${showEnd(own)}`,
      }
  }
  return 'holds'
}

/** The term that the server begins to lead; who sends entries leads, whatever role it shows. */
const termLed = ({ properties }: CheckerState, step: Step): number | undefined => {
  const { at, after } = step
  if (leads(after)) return goesOnLeading(step) ? undefined : after.currentTerm
  return messages(step, 'AppendEntriesRequest')
    .map((message) => fieldOf(message, 'term') as number)
    .find((term) => properties.leaderOf(term) !== at.server)
}

const ledByVotes: Keeps = (memory, step) => {
  const { at, server } = step
  const term = termLed(memory, step)
  if (term === undefined) return 'idle'
  // Nobody tells who voted before the trace.
  const isOlder = memory.started.some(({ start }) => start.currentTerm >= term)
  if (isOlder && memory.properties.leaderOf(term) === undefined) return 'idle'
  const voters = memory.said.votersFor(server, term)
  return memory.scene.configurations.isQuorum(step, [...voters, server])
    ? 'holds'
    : { because: `${at.server} leads term ${term} by the votes of ${names(voters)}` }
}

const madeByLeader: Keeps = (_, step) => {
  const { at, after, logs } = step
  if (!goesOnLeading(step) || logs.before === logs.after) return 'idle'
  const kept = commonLength(logs.before, logs.after)
  if (kept < logs.before.length)
    return {
      because: `${at.server} changes entry ${kept + 1} of its log in term ${after.currentTerm}, which it leads`,
    }
  for (let k = kept + 1; k <= logs.after.length; k++)
    if (termAt(logs.after, k) !== after.currentTerm)
      return {
        because: `${at.server} makes entry ${k} of term ${termAt(logs.after, k) as number} in term ${after.currentTerm}`,
      }
  return 'holds'
}

/** The log that the leader of a term had last, as far as that is known. */
const logOfLeader = (
  { scene, properties, recorded }: CheckerState,
  term: number,
): SequenceValue | undefined => {
  const id = properties.leaderOf(term)
  if (id === undefined) return undefined
  const leader = scene.vocabulary.server(id)
  const now = recorded.get(leader)
  const isLeading = now !== undefined && leads(now.view) && now.view.currentTerm === term
  return isLeading ? now.log : scene.sent.leaderLog(leader, term)
}

const fromALeader: Keeps = (memory, step) => {
  const { at, after, logs } = step
  if (leads(after) || logs.before === logs.after || logs.after.length === 0) return 'idle'
  const [term, index] = endOf(logs.after)
  const log = logOfLeader(memory, term)
  if (log === undefined || log.length < index) return 'idle'
  return prefix(log, index) === logs.after
    ? 'holds'
    : {
        because: `${at.server} has another log up to ${showEnd([term, index])} than its leader made`,
      }
}

const keepsAcknowledged: Keeps = (memory, step) => {
  const { at, server, after, logs } = step
  const kept = commonLength(logs.before, logs.after)
  if (kept === logs.before.length || !memory.showsLog.has(server)) return 'idle'
  const ofTerm = logOfLeader(memory, after.currentTerm)
  if (ofTerm !== undefined && kept >= commonLength(logs.before, ofTerm)) return 'holds'
  const isRequest = 'prevLogIndex' in (step.line.message ?? {})
  let judgement: 'holds' | 'idle' = 'holds'
  for (const [term, { sure, possible }] of memory.said.acknowledgedBy(server)) {
    const log = logOfLeader(memory, term)
    if (log === undefined || kept >= Math.min(possible, commonLength(logs.before, log))) continue
    const removes = `${at.server} removes entry ${kept + 1} of its log`
    if (kept < sure)
      return { because: `${removes}, and has acknowledged up to ${sure} in term ${term}` }
    // Where answers are not logged a crash may have come before one; the leader's next request is no such excuse.
    if (isRequest && term === after.currentTerm)
      return {
        because: `${removes}, and has accepted up to ${possible} from the leader of term ${term}`,
      }
    judgement = 'idle'
  }
  return judgement
}

const acknowledgesWhatItHas: Keeps = (memory, step) => {
  const { at, after, logs } = step
  const answers = messages(step, 'AppendEntriesResponse').filter(
    (message) => field(message, 'success') === true,
  )
  if (answers.length === 0 || !memory.showsLog.has(step.server)) return 'idle'
  for (const answer of answers) {
    const term = fieldOf(answer, 'term') as number
    const index = fieldOf(answer, 'matchIndex') as number
    if (term !== after.currentTerm)
      return {
        because: `${at.server} acknowledges entries in term ${term}, and is in term ${after.currentTerm}`,
      }
    const log = logOfLeader(memory, term)
    const has =
      log === undefined || log.length < index ? logs.after.length : commonLength(logs.after, log)
    if (index > has)
      return {
        because: `${at.server} acknowledges ${index} entries in term ${term}, of which it has ${has}`,
      }
  }
  return 'holds'
}

/** The first entry from an index on that is of a term; the last of its log has none behind it. */
const firstOfTerm = (log: SequenceValue, from: number, term: number): number | undefined => {
  for (let k = Math.max(1, from); k <= log.length; k++) if (termAt(log, k) === term) return k
  return undefined
}

/** The last entry that the server takes for committed: by its commitIndex, or since it applies or covers it. */
const lastCommitted = ({ after, line }: Step): number => {
  const { commitIndex, lastApplied, snapshot } = line.state ?? {}
  return Math.max(
    commitIndex ?? after.commitIndex,
    lastApplied ?? 0,
    snapshot?.lastIncludedIndex ?? 0,
  )
}

const commitsMore = (step: Step): boolean =>
  goesOnLeading(step) && lastCommitted(step) > step.before.commitIndex

/** Whether these servers, with that of the step, are enough to commit: `Commits` of the specification. */
const commit = ({ scene }: CheckerState, step: Step, peers: readonly Value[]): boolean => {
  const { configurations, options, vocabulary } = scene
  const servers = [...peers, step.server]
  const others = vocabulary.servers.filter((j) => !servers.includes(j))
  return isMembershipFixed(options)
    ? !configurations.isQuorum(step, others)
    : configurations.isQuorum(step, servers)
}

/** Whether a quorum has acknowledged the log that the server leads its term with. */
const isAcknowledged = (memory: CheckerState, step: Step, index: number): boolean =>
  commit(memory, step, memory.said.acknowledging(step.after.currentTerm, index))

/** The same, or by its configuration before the line: within one it may commit, and then change that. */
const wasAcknowledged = (memory: CheckerState, step: Step, index: number): boolean => {
  if (isAcknowledged(memory, step, index)) return true
  const state = memory.scene.put(step.state, step.server, step.before)
  return index <= step.logs.before.length && isAcknowledged(memory, { ...step, state }, index)
}

const commitsByQuorum: Keeps = (memory, step) => {
  const [term, index] = [step.after.currentTerm, lastCommitted(step)]
  if (!commitsMore(step)) return 'idle'
  if (wasAcknowledged(memory, step, index)) return 'holds'
  const servers = names(memory.said.acknowledging(term, index))
  return {
    because: `${step.at.server} commits up to entry ${index} in term ${term}, which ${servers} acknowledged`,
  }
}

const commitsOwnTerm: Keeps = (memory, step) => {
  const { at, after, logs } = step
  const index = lastCommitted(step)
  if (!commitsMore(step) || commitsByQuorum(memory, step) !== 'holds') return 'idle'
  const own = firstOfTerm(logs.after, index, after.currentTerm)
  return own !== undefined && wasAcknowledged(memory, step, own)
    ? 'holds'
    : {
        because: `${at.server} commits up to entry ${index} in term ${after.currentTerm}, and no quorum has an entry of that term from there on`,
      }
}

/** Whether a leader can have committed a log up to an index, though no line says so. */
const mayBeCommitted = (
  memory: CheckerState,
  step: Step,
  log: SequenceValue,
  index: number,
): boolean =>
  memory.properties.terms().some((term) => {
    const ofLeader = logOfLeader(memory, term)
    if (ofLeader === undefined || commonLength(log, ofLeader) < index) return false
    const own = firstOfTerm(ofLeader, index, term)
    return own !== undefined && commit(memory, step, memory.said.acknowledging(term, own))
  })

/** Whether each server is known to be in one state. */
const areAllKnown = ({ states, scene }: CheckerState): boolean =>
  !scene.inFlightUnknown && [...states.values()].every(({ length }) => length === 1)

const knowsCommitted: Keeps = (memory, step) => {
  const { at, before, after, logs } = step
  // A commitIndex beyond the log says nothing of an entry that the server has.
  const upTo = Math.max(logs.after.length, step.line.state?.lastApplied ?? 0)
  const index = Math.min(lastCommitted(step), upTo)
  const isSame = index <= before.commitIndex && logs.before === logs.after
  const isCertain = memory.showsLog.has(step.server) && areAllKnown(memory)
  if (isSame || commitsMore(step) || !isCertain) return 'idle'
  const known = commonLength(logs.after, memory.properties.committed())
  const byItself = leads(after) && isAcknowledged(memory, step, index)
  return index <= known || byItself || mayBeCommitted(memory, step, logs.after, index)
    ? 'holds'
    : {
        because: `${at.server} takes ${index} entries for committed; of its log ${known} are`,
      }
}

const promises = {
  TermNeverFalls: termNeverFalls,
  OneVote: oneVote,
  VoteBinds: voteBinds,
  VoteForUpToDate: voteForUpToDate,
  AsksTruly: asksTruly,
  LedByVotes: ledByVotes,
  MadeByLeader: madeByLeader,
  FromALeader: fromALeader,
  KeepsAcknowledged: keepsAcknowledged,
  AcknowledgesWhatItHas: acknowledgesWhatItHas,
  CommitsByQuorum: commitsByQuorum,
  CommitsOwnTerm: commitsOwnTerm,
  KnowsCommitted: knowsCommitted,
  OneChangeAtATime: oneChangeAtATime,
  QuorumsMeet: quorumsMeet,
  OwnTermFirst: ownTermFirst,
} as const satisfies Readonly<Record<string, Keeps>>

export type PromiseName = keyof typeof promises
export const promiseNames = Object.keys(promises) as readonly PromiseName[]

/** The promises that a step was held against and keeps, and the first that it breaks. */
export interface Held {
  readonly kept: readonly PromiseName[]
  readonly broken?: Violation
}

export const heldAgainst = (memory: CheckerState, step: Step): Held => {
  const kept: PromiseName[] = []
  for (const promise of promiseNames) {
    const judgement = promises[promise](memory, step)
    if (judgement === 'idle') continue
    if (judgement !== 'holds') return { kept, broken: { property: promise, ...judgement } }
    kept.push(promise)
  }
  return { kept }
}
