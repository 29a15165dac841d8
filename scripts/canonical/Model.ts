/** Runs the actions of Ongaro's raft.tla in the model checker, and converts its values to JSON. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isLeft } from 'fp-ts/lib/Either.js'
import { toJson } from '../../src/mapping/toJson.ts'
import type { Index, ServerId } from '../../src/raft/Scalars.ts'
import type { PerPeer } from '../../src/raft/Server.ts'
import type { SetValue } from '../../src/tla/Embedding.ts'
import { compile, type CompiledSpec, type Grammar } from '../../src/tla/Tla.ts'
import type { SourceText, State, Value } from '../../src/tla/Tla.ts'
import type { CanonicalMessage, CanonicalState } from './Behavior.ts'

const COMMIT = '6ecbdbc'
const SHA256 = '2cf54dbedc5d81f3b108596a24644279a3bbc94cc0980108ee51590c7461cc3b'

/** Reads raft.tla from a clone. Throws if the file is missing or is not the expected version. */
export const readRaftTla = (clone: string): SourceText => {
  const file = join(clone, 'raft.tla')
  const advice = `Clone https://github.com/ongardie/raft.tla and check out ${COMMIT}.`
  if (!existsSync(file)) throw new Error(`${file}: no such file. ${advice}`)
  const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n')
  if (createHash('sha256').update(text).digest('hex') !== SHA256)
    throw new Error(`${file}: not the expected version. ${advice}`)
  return { file, text }
}

/** The commands that clients submit. */
export const COMMANDS = ['a', 'b', 'c']

/** The parameters of each action in raft.tla's Next. */
const PARAMETERS = {
  Restart: 'i',
  Timeout: 'i',
  RequestVote: 'i, j',
  BecomeLeader: 'i',
  ClientRequest: 'i, v',
  AdvanceCommitIndex: 'i',
  AppendEntries: 'i, j',
  Receive: 'm',
  DuplicateMessage: 'm',
  DropMessage: 'm',
}

/**
 * The root module. An action of raft.tla leaves the history variable allLogs for Next to set, so
 * each action is conjoined with Next. This also guarantees that every step is a step of raft.tla.
 */
const ROOT = [
  '---- MODULE Steps ----',
  'EXTENDS raft',
  ...Object.entries(PARAMETERS).map(
    ([name, parameters]) => `${name}Step(${parameters}) == ${name}(${parameters}) /\\ Next`,
  ),
  'InFlight == DOMAIN messages',
  'Copies(m) == IF m \\in InFlight THEN messages[m] ELSE 0',
  "Sent == {m \\in InFlight' : messages'[m] > Copies(m)}",
  `VariablesOf(i) == [
    role |-> state[i], currentTerm |-> currentTerm[i], votedFor |-> votedFor[i],
    log |-> log[i], commitIndex |-> commitIndex[i],
    votesGranted |-> votesGranted[i], votesResponded |-> votesResponded[i],
    nextIndex |-> nextIndex[i], matchIndex |-> matchIndex[i]]`,
  '====',
].join('\n')

const MODEL_VALUES = [
  'Follower',
  'Candidate',
  'Leader',
  'Nil',
  'RequestVoteRequest',
  'RequestVoteResponse',
  'AppendEntriesRequest',
  'AppendEntriesResponse',
]

/** Compiles raft.tla for a cluster of the given servers. */
export const compileRaftTla = (
  grammar: Grammar,
  raft: SourceText,
  servers: readonly ServerId[],
): CompiledSpec => {
  const modules: Record<string, SourceText> = { raft, Steps: { file: 'Steps.tla', text: ROOT } }
  const config = [
    'SPECIFICATION Spec',
    `CONSTANT Server = {${servers.join(', ')}}`,
    `CONSTANT Value = {${COMMANDS.join(', ')}}`,
    ...MODEL_VALUES.map((name) => `CONSTANT ${name} = ${name}`),
  ]
  const compiled = compile({
    grammar,
    root: 'Steps',
    read: (name) => modules[name],
    config: { file: 'Steps.cfg', text: config.join('\n') },
  })
  if (isLeft(compiled)) throw new Error(`${raft.file}: ${compiled.left.message}`)
  return compiled.right
}

/** Renames a message's fields, and omits mlog, which exists only for raft.tla's proof. */
export const messageOf = (m: Value): CanonicalMessage =>
  Object.fromEntries(
    Object.entries(toJson(m) as Record<string, unknown>)
      .filter(([field]) => field !== 'mlog')
      .map(([field, value]) => [field === 'mcommitIndex' ? 'leaderCommit' : field.slice(1), value]),
  ) as CanonicalMessage

const stateOf = (i: ServerId, variables: Value): CanonicalState => {
  const all: unknown = toJson(variables)
  const { votesGranted, votesResponded, nextIndex, matchIndex, ...common } =
    all as Required<CanonicalState>
  const ofPeers = (indexes: PerPeer<Index>) =>
    Object.fromEntries(Object.entries(indexes).filter(([j]) => j !== i))
  if (common.role === 'Follower') return common
  if (common.role === 'Candidate')
    return {
      ...common,
      votesGranted: votesGranted.toSorted(),
      votesResponded: votesResponded.toSorted(),
    }
  return { ...common, nextIndex: ofPeers(nextIndex), matchIndex: ofPeers(matchIndex) }
}

/** A behavior of raft.tla in progress. */
export interface CanonicalRun {
  /** Takes an action and returns the messages that it sent, or null if the action is disabled. */
  readonly take: (
    action: keyof typeof PARAMETERS,
    ...args: readonly (string | Value)[]
  ) => readonly Value[] | null
  /** Returns the number of copies of a message that are in flight. */
  readonly copies: (m: Value) => number
  readonly stateOf: (i: ServerId) => CanonicalState
}

/** Starts a behavior in the initial state. Frees the values of the model's previous behavior. */
export const startRun = (model: CompiledSpec): CanonicalRun => {
  const { modelValue, sweep } = model.interner
  sweep([])
  let [state] = model.initialStates() as [State]
  return {
    take: (action, ...args) => {
      const values = args.map((arg) => (typeof arg === 'string' ? modelValue(arg) : arg))
      // Given its arguments, an action of raft.tla has at most one distinct successor.
      const [next] = model.action(`${action}Step`).run(values, state)
      if (next === undefined) return null
      const sent = model.evaluate('Sent', [], state, next) as SetValue
      state = next
      return sent.items
    },
    copies: (m) => model.evaluate('Copies', [m], state) as number,
    stateOf: (i) => stateOf(i, model.evaluate('VariablesOf', [modelValue(i)], state)),
  }
}
