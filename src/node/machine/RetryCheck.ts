/**
 * Checks a command that an earlier leader appended, before its retry succeeds. If that leader found a mistake,
 * it stopped, and the client retried. This server applied the command without a check, and its session saved
 * the response, so the retry would report success for a write that was lost.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import type { RequestFailure } from '../../host/Host.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { EncodedMachine } from '../../raft/EncodedMachine.ts'
import { type Entry, isSessionRequest, slice } from '../../raft/Log.ts'
import type { Index, Term } from '../../raft/Scalars.ts'
import type { Server } from '../../raft/Server.ts'
import { applied, initialMachine } from '../../raft/StateMachine.ts'
import { type Driver, stop } from '../Driver.ts'
import { applyError } from './MachineCheck.ts'
import { runInTurns, type SteppedSearch } from './Steps.ts'

type Result<A> = E.Either<RequestFailure, A>

/** Returns the result of a request in a session, unless it is the retry of a faulty command. */
export type RetryCheck = <A>(
  request: { readonly clientId: Index; readonly sequenceNum: number },
  result: Result<A>,
) => Result<A> | Promise<Result<A>>

/** The commands of earlier terms that a leader has applied. */
interface Inherited {
  readonly term: Term
  /** The highest sequence number of each session. Only that command's retry can succeed. */
  readonly latest: ReadonlyMap<Index, number>
  /** The mistake in each session's latest command, if it has one. The first retry starts the search. */
  mistakes?: Promise<ReadonlyMap<Index, Error>>
}

/** Returns the applied entries of earlier terms that follow the snapshot. */
const inheritedEntries = ({ log, snapshot, lastApplied, currentTerm }: Server): readonly Entry[] =>
  slice(log, snapshot.lastIncludedIndex + 1, lastApplied).filter(({ term }) => term < currentTerm)

const inheritedBy = (server: Server): Inherited => {
  const latest = new Map<Index, number>()
  for (const { clientId, sequenceNum } of inheritedEntries(server).filter(isSessionRequest))
    latest.set(clientId, Math.max(sequenceNum, latest.get(clientId) ?? 0))
  return { term: server.currentTerm, latest }
}

/** Applies the inherited entries again, and passes the index and the client of each command to check. */
function* replay(
  constants: Constants,
  server: Server,
  latest: Inherited['latest'],
  applyAt: (index: Index, clientId: Index) => EncodedMachine['apply'],
): SteppedSearch {
  let index = server.snapshot.lastIncludedIndex
  let state = index === 0 ? initialMachine(constants) : server.snapshot.machine
  for (const entry of inheritedEntries(server)) {
    index++
    const isLatest = isSessionRequest(entry) && latest.get(entry.clientId) === entry.sequenceNum
    const apply = isLatest ? applyAt(index, entry.clientId) : constants.machine.apply
    state = applied(
      { ...constants, machine: { ...constants.machine, apply } },
      state,
      entry,
      index,
    ).machine
    yield
  }
  return undefined
}

export const createRetryCheck = (
  driver: Driver,
  applyChecked: EncodedMachine['apply'],
): RetryCheck => {
  const { constants } = driver.settings
  const findMistakes = async ({ latest }: Inherited): Promise<ReadonlyMap<Index, Error>> => {
    const mistakes = new Map<Index, Error>()
    // A mistake counts only if its client retries, or an old one would stop every later leader.
    const search = replay(
      constants,
      driver.host.server,
      latest,
      (index, clientId) => (state, command) => {
        try {
          return applyChecked(state, command)
        } catch (cause) {
          mistakes.set(clientId, applyError(index, cause))
          return constants.machine.apply(state, command)
        }
      },
    )
    await runInTurns(search, () => driver.isStopped).catch((error: unknown) =>
      stop(driver, E.toError(error)),
    )
    return mistakes
  }
  let inherited: Inherited | undefined
  return ({ clientId, sequenceNum }, result) => {
    if (E.isLeft(result)) return result
    const { server } = driver.host
    if (inherited?.term !== server.currentTerm) inherited = inheritedBy(server)
    if (inherited.latest.get(clientId) !== sequenceNum) return result
    inherited.mistakes ??= findMistakes(inherited)
    return inherited.mistakes.then((mistakes) => {
      const mistake = mistakes.get(clientId)
      if (mistake !== undefined) stop(driver, mistake)
      return driver.isStopped ? E.left({ _tag: 'OutcomeUnknown', leader: O.none }) : result
    })
  }
}
