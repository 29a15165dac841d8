/**
 * Finds candidate test cases with seeded random walks of small clusters, which guarantees that
 * every case is reachable.
 */
import { instancesOf, isPossible } from '../../src/mapping/Correspondence.ts'
import { type ActionName, actions, type Label } from '../../src/raft/Actions.ts'
import { termAt } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Server } from '../../src/raft/Server.ts'
import { type Rng, newRng } from '../../src/sim/Rng.ts'
import { ACTIONS, isSend } from '../../src/trace/RaftTrace.ts'
import { agrees, serializeState } from './Serialize.ts'
import {
  core,
  type ReachableState,
  stateAfter,
  type Setting,
  type VectorCase,
  stepOf,
} from './Step.ts'

const STEPS = 150
const MAX_TERMS = 5
const MAX_ENTRIES = 6

/**
 * Returns the actions that are inputs other than messages, such as timeouts and client requests.
 */
const externalActions = ({ constants, internal }: Setting): readonly ActionName[] =>
  ACTIONS.filter(
    (action) =>
      isPossible(action, constants.options) &&
      !internal.includes(action) &&
      !actions[action].parameters.includes('m'),
  )

const instances = new Map<string, readonly Label[]>()

/**
 * Returns the instances of an action on a server. A command's name encodes its index and term, so
 * `b3` is the second entry of the log and has term 3.
 */
const inputsOf = (
  { constants: { servers } }: Setting,
  { id, log, currentTerm }: Server,
  action: ActionName,
) => {
  const key = [servers.length, id, log.length, currentTerm, action].join()
  const known =
    instances.get(key) ??
    instancesOf(action, {
      servers,
      commands: [`${(10 + log.length).toString(36)}${currentTerm}`],
      voterSets: [['s1'], ['s1', 's2'], ['s1', 's3'], ['s2', 's3'], ['s1', 's2', 's3']].filter(
        (set) => set.every((one) => servers.includes(one)),
      ),
      clientIds: [1, 2],
      sequenceNums: [1, 2],
      maxLog: Math.min(log.length, 2),
    }).filter((label) => 'i' in label && label.i === id)
  instances.set(key, known)
  return known
}

const receiving = (m: Message): Label => ({ action: `Handle${m.type}`, m })

const isTimeout = (action: ActionName): boolean =>
  action === 'Timeout' || action === 'BecomePreCandidate'

/** Returns an action's relative weight. Crashes are rare, so that entries have time to commit. */
const weightOf = (action: ActionName, forLeader: boolean): number => {
  if (action === 'Restart' || action === 'QuorumContactLapsed') return 1
  if (action === 'CompleteWrite' || action === 'ApplyEntry') return 20
  if (action === 'TakeSnapshot') return 8
  const isElectionAction = isTimeout(action) || /Vote|LeaderContact/.test(action)
  if (isElectionAction === forLeader) return 0
  return isSend(action) ? 100 : forLeader ? 8 : 30
}

const isLeader = ({ role }: Server): boolean => role._tag === 'Leader'

/** Returns a function that randomly chooses the next input, other than a message, for one walk. */
const inputChooser = (setting: Setting, rng: Rng) => {
  // Swarm testing: each walk omits some actions, so that it explores the others more deeply.
  const inputActions = externalActions(setting).filter(
    (action) =>
      isSend(action) ||
      isTimeout(action) ||
      /LeaderContact|Apply|Snapshot/.test(action) ||
      rng.happens(0.8),
  )
  const [leaderActions, otherActions] = [true, false].map((forLeader) =>
    inputActions.flatMap((action) => Array<ActionName>(weightOf(action, forLeader)).fill(action)),
  )
  return (states: readonly Server[], partitioned?: string): Label | undefined => {
    const leader = rng.oneOf(states.filter(isLeader).filter(({ id }) => id !== partitioned))
    const server = leader && rng.happens(0.85) ? leader : rng.oneOf(states)
    const action = rng.oneOf((server?.role._tag === 'Leader' ? leaderActions : otherActions) ?? [])
    if (server === undefined || action === undefined) return undefined
    // Usually skip unnecessary timeouts, which use up terms, and sends from a partitioned server.
    const isIdle = isSend(action)
      ? server.id === partitioned
      : isTimeout(action) &&
        (server.id === partitioned ||
          leader !== undefined ||
          states.some(({ id, role }) => id !== partitioned && role._tag !== 'Follower'))
    return isIdle && rng.happens(0.9) ? undefined : rng.oneOf(inputsOf(setting, server, action))
  }
}

interface ClusterFork {
  /**
   * The server whose log had just changed when this state was saved. Partitioning it lets another
   * server's older, conflicting entry overwrite its entry, as in Figure 8.
   */
  readonly writer: string
  readonly reached: ReadonlyMap<string, ReachableState>
  /** Every message sent so far, keyed by its JSON text. */
  readonly sent: ReadonlyMap<string, Message>
}

/** Returns true if two logs have different terms at the last index of the shorter log. */
const conflicts = (a: Server, b: Server): boolean => {
  const index = Math.min(a.log.length, b.log.length)
  const isKnown = [a, b].every(({ snapshot }) => index >= snapshot.lastIncludedIndex)
  return isKnown && termAt(a.log, index) !== termAt(b.log, index)
}

/**
 * Returns true if a server would stay within the limits after `more` additional entries and terms.
 */
const hasRoom = ({ log, currentTerm }: Server, more: number): boolean =>
  log.length + more <= MAX_ENTRIES && currentTerm + more <= MAX_TERMS

const isFork = (writer: Server, all: readonly Server[]): boolean =>
  hasRoom(writer, 2) && all.some((other) => conflicts(writer, other))

/**
 * Performs one random walk. Yields each server state that the walk visits, together with the
 * messages sent while or before the server was in that state.
 *
 * @param forks saved cluster states with conflicting logs. Such states are rare, so half of the
 *   walks resume from one.
 */
function* walk(
  setting: Setting,
  rng: Rng,
  forks: ClusterFork[],
  isAllowed: (input: Label) => boolean,
): Generator<readonly [ReachableState, ClusterFork['sent']]> {
  const { servers } = setting.constants
  const chooseInput = inputChooser(setting, rng)
  const fork = rng.happens(0.5) ? rng.oneOf(forks) : undefined
  const reached = new Map(
    fork?.reached ?? servers.map((id) => [id, stateAfter(core, setting, id, [])]),
  )
  const sent = new Map(fork?.sent)
  const inFlight: Message[] = []
  const period = 10 + rng.below(30)
  const states = () => [...reached.values()].map(({ before }) => before)
  let partitioned = fork && rng.oneOf([fork.writer, fork.writer, ...servers])
  const choose = (): Label | undefined => {
    const m = rng.happens(0.02) ? rng.oneOf([...sent.values()]) : inFlight.shift()
    if (m)
      return m.source === partitioned || m.dest === partitioned || rng.happens(0.1)
        ? undefined
        : receiving(m)
    const input = chooseInput(states(), partitioned)
    return input && isAllowed(input) ? input : undefined
  }
  for (let steps = 0, tries = 0; steps < STEPS && tries < 10 * STEPS; tries++) {
    const input = choose()
    const state = input && reached.get('m' in input ? input.m.dest : input.i)
    if (input === undefined || state === undefined) continue
    const { server, actions: taken, sent: newMessages } = stepOf(core, setting, state.before, input)
    if (taken.length === 0 || !hasRoom(server, 0)) continue
    if (++steps % period === 0)
      partitioned = rng.oneOf([
        undefined,
        ...servers,
        ...states()
          .filter(isLeader)
          .map(({ id }) => id),
      ])
    for (const m of newMessages) sent.set(JSON.stringify(m), m)
    inFlight.push(...newMessages)
    if (agrees(server, state.before)) continue
    yield [state, sent]
    reached.set(server.id, {
      setting,
      run: [...state.run, input],
      before: server,
      previous: taken.at(-1),
    })
    if (server.log !== state.before.log && isFork(server, states()))
      forks.push({ writer: server.id, reached: new Map(reached), sent: new Map(sent) })
  }
  for (const state of reached.values()) yield [state, sent]
}

const textOf = (setting: Setting, server: Server): string =>
  JSON.stringify(serializeState(setting, server))

/**
 * Minimizes a run by greedily removing inputs, as long as the run's final state and last action
 * stay the same.
 */
export const minimizeRun = (state: ReachableState): readonly Label[] => {
  const { setting, before, previous, run } = state
  for (const k of [...run.keys()].reverse()) {
    const other = stateAfter(core, setting, before.id, run.toSpliced(k, 1))
    if (other.previous === previous && textOf(setting, other.before) === textOf(setting, before))
      return minimizeRun(other)
  }
  return run
}

const sizeOf = ({ run, before }: ReachableState): number =>
  run.length + 2 * before.log.length + before.currentTerm

/**
 * Runs random walks and returns one test case per visited state and possible input, simplest first.
 *
 * @param isAllowed restricts the inputs, other than messages, that the walks take
 */
export const candidateCases = (
  setting: Setting,
  seed: number,
  walks: number,
  isAllowed: (input: Label) => boolean = () => true,
): readonly VectorCase[] => {
  const rng = newRng(seed)
  const forks: ClusterFork[] = []
  const visited = new Map<string, { state: ReachableState; readonly inbox: Map<string, Message> }>()
  for (let k = 0; k < walks; k++)
    for (const [state, sent] of walk(setting, rng, forks, isAllowed)) {
      const key = [state.before.id, state.previous, textOf(setting, state.before)].join()
      const known = visited.get(key) ?? { state, inbox: new Map<string, Message>() }
      visited.set(key, known)
      if (state.run.length < known.state.run.length) known.state = state
      for (const [text, m] of sent) if (m.dest === state.before.id) known.inbox.set(text, m)
    }
  const inputActions = externalActions(setting)
  return [...visited.values()]
    .sort((a, b) => sizeOf(a.state) - sizeOf(b.state))
    .flatMap(({ state: { run, before, previous }, inbox }) =>
      [
        ...inputActions.flatMap((action) => inputsOf(setting, before, action)),
        ...[...inbox]
          .sort(([a, m], [b, n]) => a.length - b.length || m.term - n.term)
          .map(([, m]) => receiving(m)),
      ].map((input) => ({ setting, run, before, previous, input })),
    )
}
