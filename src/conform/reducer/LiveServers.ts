/**
 * Follows a behavior of the specification with live servers, which are set up as a host would set them
 * up. They come from `configure`, know only the initial voters, replicate a typed state machine, and keep
 * their own state and journal from one action to the next.
 *
 * The comparison of the rules rebuilds each server from the specification's state instead. That is what
 * makes it fast, but it hides faults in `step`, the codecs, the storage, and everything else around the rules.
 */
import * as E from 'fp-ts/lib/Either.js'
import { toUndefined } from 'fp-ts/lib/Option.js'
import { type Label, runRule } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import { emptyDisk, initialServer } from '../../raft/Disk.ts'
import type { Effect } from '../../raft/Effect.ts'
import type { Step } from '../../raft/Rule.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import { type Disk, type Leader, type PerPeer, type Server, tracks } from '../../raft/Server.ts'
import { configurationOf } from '../../raft/ServerConfiguration.ts'
import { configure } from '../../raft/Settings.ts'
import { toPlainState } from '../../raft/toPlainState.ts'
import { sentIn } from '../../trace/Observe.ts'
import { numericConstantsOf } from '../../trace/NumericConstants.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { deepFreeze } from '../deepFreeze.ts'
import { differingData } from '../DifferingField.ts'
import { type CoreFault, faultOfThrown, firstFault } from '../Fault.ts'
import { application, makeTranslation, RESPONSE_BYTES, type Translation } from './Application.ts'
import { checkStep } from './checkStep.ts'
import { checkChunks, checkTransfer } from './checkTransfer.ts'
import type { CodecChecks } from './CodecChecks.ts'
import { eventsFor, otherInputs } from './Events.ts'
import {
  changesIn,
  checkDamageDetected,
  checkpointed,
  checkRecovery,
  replayed,
} from './Recovery.ts'

/** An action on which the specification and the core's rule agree. */
export interface AgreedAction {
  readonly label: Label
  /** The acting server's state in the specification. */
  readonly before: Server
  /** True if live servers have already passed this action in this state, so that it need not be checked. */
  readonly isChecked?: boolean
}

export interface LiveServers {
  /** Takes the next action of the behavior. Returns the first fault, after which the servers are unusable. */
  readonly follow: (action: AgreedAction) => CoreFault | undefined
  /** Tries events and stored changes that the behavior does not provide, without changing the server. */
  readonly probe: (id: ServerId) => CoreFault | undefined
}

interface LiveServer {
  readonly server: Server
  /** The result of replaying the server's journal, including its writes in progress. */
  readonly journal: Disk
}

interface LiveSetup {
  /** The constants of the specification, and those of the live servers. */
  readonly specified: Constants
  readonly constants: Constants
  readonly translate: Translation
  readonly codecs: CodecChecks
}

const isWrite = ({ _tag }: Effect): boolean => _tag === 'Persist' || _tag === 'Write'

/**
 * Returns the specification's leader with only the peers that the live one tracks. In the specification,
 * every server is known from the start.
 */
const withPeersOf = (live: Leader, leader: Leader): Leader => {
  const tracked = (perPeer: PerPeer<number>) =>
    Object.fromEntries(Object.entries(perPeer).filter(([j]) => tracks(live, j)))
  return {
    ...leader,
    nextIndex: tracked(leader.nextIndex),
    matchIndex: tracked(leader.matchIndex),
    snapshotOffset: tracked(leader.snapshotOffset),
    roundEnd: tracked(leader.roundEnd),
  }
}

/**
 * Gives each server that a live leader has just begun to track the specification's nextIndex, if the leader
 * has compacted the entries from there on. It then cannot tell where its term began, and starts later.
 */
const withCompactedGuesses = ({ role: was }: Server, after: Server, { role }: Server): Server => {
  if (was._tag !== 'Leader' || after.role._tag !== 'Leader' || role._tag !== 'Leader') return after
  const guesses = Object.entries(withPeersOf(after.role, role).nextIndex).filter(
    ([j, next]) => !tracks(was, j) && next <= after.snapshot.lastIncludedIndex,
  )
  const nextIndex = { ...after.role.nextIndex, ...Object.fromEntries(guesses) }
  return { ...after, role: { ...after.role, nextIndex } }
}

const DIFFERS =
  'a server that keeps its own state, knows only the initial voters and has a typed state machine differs from the specification'

const checkResult = (
  { specified, constants, translate }: LiveSetup,
  before: Server,
  expected: Step,
  { server, effects }: Step,
): CoreFault | undefined => {
  const { id, role } = expected.server
  const expectedState = {
    ...translate.plainState(expected.server),
    role:
      role._tag === 'Leader' && server.role._tag === 'Leader'
        ? withPeersOf(server.role, role)
        : role,
  }
  const field =
    differingData(id, expectedState, toPlainState(server)) ??
    differingData(
      `${id}.configuration`,
      configurationOf(specified, expected.server),
      configurationOf(constants, server),
    ) ??
    differingData(
      'effects',
      expected.effects.filter((e) => !isWrite(e)).map((e) => translate.effect(before, e)),
      effects.filter((e) => !isWrite(e)),
    )
  return field && { what: DIFFERS, field }
}

/** Takes an action on a live server. Returns the server afterward, or the first fault. */
const take = (
  setup: LiveSetup,
  live: LiveServer,
  action: AgreedAction,
): E.Either<CoreFault, LiveServer> => {
  const { specified, constants, translate, codecs } = setup
  const label = translate.label(action.before, action.label)
  const expected = toUndefined(runRule(specified, action.before, action.label))
  const result = toUndefined(runRule(constants, live.server, label))
  if (expected === undefined || result === undefined)
    return E.left({ what: `${DIFFERS}, because it does not enable the action` })
  const { effects } = result
  const server = withCompactedGuesses(live.server, result.server, expected.server)
  const changes = changesIn(effects)
  // A crash loses the writes in progress, so the journal starts over.
  const journalAfter = (): Disk =>
    label.action === 'Restart' ? checkpointed(constants, server) : replayed(live.journal, changes)
  if (action.isChecked === true) return E.right({ server, journal: journalAfter() })

  const fault =
    checkResult(setup, action.before, expected, { server, effects }) ??
    firstFault(eventsFor(label), (event) => checkStep(constants, live.server, { event })) ??
    firstFault(sentIn(effects), codecs.checkMessage) ??
    firstFault(changes, codecs.checkChange) ??
    (label.action === 'InstallSnapshot'
      ? checkTransfer(constants, codecs, live.server, label)
      : undefined)
  if (fault !== undefined) return E.left(fault)
  const journal = journalAfter()
  const lost = changes.length > 0 ? checkRecovery(constants, codecs, server, journal) : undefined
  return lost === undefined ? E.right({ server: deepFreeze(server), journal }) : E.left(lost)
}

const configureLike = (specified: Constants, savesResponses: boolean): Constants => {
  const configured = configure({
    initialVoters: specified.initialVoters.toReversed(),
    machine: application,
    options: new Set(OPTIONS.filter((name) => specified.options[name])),
    ...numericConstantsOf(specified),
    maxResponseBytes: savesResponses ? RESPONSE_BYTES : RESPONSE_BYTES - 1,
  })
  if (E.isLeft(configured)) throw new Error(`configure rejects valid settings: ${configured.left}`)
  return configured.right
}

const makeCluster = (specified: Constants, codecs: CodecChecks, savesResponses: boolean) => {
  const constants = configureLike(specified, savesResponses)
  const setup = { specified, constants, translate: makeTranslation(savesResponses), codecs }
  const servers = new Map<ServerId, LiveServer>()
  const liveServer = (id: ServerId): LiveServer =>
    servers.get(id) ?? { server: initialServer(constants, id), journal: emptyDisk(constants) }
  return {
    follow: (action) => {
      const { id } = action.before
      const taken = take(setup, liveServer(id), action)
      if (E.isLeft(taken)) return taken.left
      servers.set(id, taken.right)
      return undefined
    },
    probe: (id) => {
      const { server, journal } = liveServer(id)
      const inputs = otherInputs(constants, server)
      return (
        firstFault(inputs, (input) => checkStep(constants, server, input)) ??
        checkChunks(constants, server) ??
        checkDamageDetected(journal)
      )
    },
  } satisfies LiveServers
}

/**
 * Returns live servers in their initial state, for one behavior. With ClientSessions, each server runs
 * twice: with responses that just fit in a session, and with responses that are one byte too large.
 *
 * @param specified the behavior's constants, whose state machine must be the register
 */
export const makeLiveServers = (specified: Constants, codecs: CodecChecks): LiveServers => {
  const variants = specified.options.ClientSessions ? [true, false] : [true]
  let clusters: readonly LiveServers[] | undefined
  const inEach = (check: (cluster: LiveServers) => CoreFault | undefined) => {
    const fault = E.toUnion(
      E.tryCatch(() => {
        clusters ??= variants.map((saves) => makeCluster(specified, codecs, saves))
        return firstFault(clusters, check)
      }, faultOfThrown),
    )
    return fault && { ...fault, isAroundRules: true }
  }
  return {
    follow: (action) => inEach((cluster) => cluster.follow(action)),
    probe: (id) => inEach((cluster) => cluster.probe(id)),
  }
}
