/** Checks the commands that clients wait for, and keeps the retry of a faulty command from succeeding. */
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import type { RequestFailure } from '../../host/Host.ts'
import { reply } from '../../host/Requests.ts'
import type { EncodedMachine } from '../../raft/EncodedMachine.ts'
import { type Entry, entryAt, isSessionRequest, slice } from '../../raft/Log.ts'
import type { Index, Term } from '../../raft/Scalars.ts'
import type { Server } from '../../raft/Server.ts'
import { applied, initialMachine } from '../../raft/StateMachine.ts'
import { type Driver, stop } from '../Driver.ts'
import { checkedApply, finishTurn } from './CommandCheck.ts'
import { applyError } from './MachineCheck.ts'
import { runInTurns, type SteppedSearch } from './Steps.ts'

type Apply = EncodedMachine['apply']
type Result<A> = E.Either<RequestFailure, A>

/** Returns the result of a command whose state is correct, but whose response would differ on another server. */
const withoutResponse = (message: string) => E.left({ _tag: 'ResponseNotSaved', message } as const)

/** Returns an `apply` that checks its command, if the server's next entry can complete a client's request. */
export const checkIfAwaited = (driver: Driver, server: Server): Apply | undefined => {
  const { checker, host } = driver
  const index = server.lastApplied + 1
  if (index < (host.pending.batches[0]?.firstIndex ?? Infinity)) {
    // A former leader would keep an old state in memory.
    if (server.role._tag !== 'Leader' && checker.turn === undefined)
      checker.copied = checker.views = undefined
    return undefined
  }
  return checkedApply(checker, index, server.commitIndex - server.lastApplied, (mistake) => {
    driver.warn(`at entry ${index}, ${mistake}`)
    const batch = host.pending.batches.findLast(({ firstIndex }) => firstIndex <= index)
    // Another leader may have replaced the entry. A request's first reply counts, and the host's comes later.
    const isOwn = batch?.term === entryAt(server.log, index).term
    const id = isOwn ? batch.ids[index - batch.firstIndex] : undefined
    if (id !== undefined) driver.replies.push(reply(id, withoutResponse(mistake)))
  })
}

/** Returns the result of a request in a session, unless it is the retry of a faulty command. */
export type RetryCheck = <A>(
  request: { readonly clientId: Index; readonly sequenceNum: number },
  result: Result<A>,
) => Result<A> | Promise<Result<A>>

/**
 * The commands of earlier terms that a leader has applied. It did so without a check, and their sessions saved the
 * responses, so a retry would report success for a command that the earlier leader found to be faulty.
 */
interface Inherited {
  readonly term: Term
  /** The highest sequence number of each session. Only that command's retry can succeed. */
  readonly latest: ReadonlyMap<Index, number>
  /** The mistake in each session's latest command: a string if it is in the response. The first retry starts the search. */
  mistakes?: Promise<ReadonlyMap<Index, Error | string>>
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

/** Applies the inherited entries again, and adds the mistakes in the sessions' latest commands to `mistakes`. */
function* replay(
  { host: { server }, checker: { settings, warn, machine } }: Driver,
  latest: Inherited['latest'],
  mistakes: Map<Index, Error | string>,
): SteppedSearch {
  const { constants } = settings
  const checker = { settings, warn, machine }
  let index = server.snapshot.lastIncludedIndex
  let state = index === 0 ? initialMachine(constants) : server.snapshot.machine
  const checkedFor =
    (clientId: Index): Apply =>
    (before, command) => {
      // A mistake counts only if its client retries, or an old one would stop every later leader.
      const note = (mistake: Error | string): void => void mistakes.set(clientId, mistake)
      const checked = E.tryCatch(
        () => checkedApply(checker, index, 0, note)(before, command),
        (cause) => note(applyError(index, cause)),
      )
      E.tryCatch(
        () => finishTurn(checker),
        (error) => note(E.toError(error)),
      )
      return E.isRight(checked) ? checked.right : constants.machine.apply(before, command)
    }
  for (const entry of inheritedEntries(server)) {
    const isLatest = isSessionRequest(entry) && latest.get(entry.clientId) === entry.sequenceNum
    const apply = isLatest ? checkedFor(entry.clientId) : constants.machine.apply
    const used = { ...constants, machine: { ...constants.machine, apply } }
    state = applied(used, state, entry, ++index).machine
    yield
  }
  return undefined
}

export const createRetryCheck = (driver: Driver): RetryCheck => {
  const findMistakes = async ({ latest }: Inherited) => {
    const mistakes = new Map<Index, Error | string>()
    await runInTurns(replay(driver, latest, mistakes), () => driver.isStopped).catch(
      (error: unknown) => stop(driver, E.toError(error)),
    )
    return mistakes
  }
  let inherited: Inherited | undefined
  /** The commands whose responses this server has withheld, by session. The least recently used comes first. */
  const withheld = new Map<
    Index,
    { readonly sequenceNum: number; readonly result: Result<never> }
  >()
  return ({ clientId, sequenceNum }, result) => {
    const known = withheld.get(clientId)
    const failure = known?.sequenceNum === sequenceNum ? known.result : result
    if (E.isLeft(failure) && 'message' in failure.left) {
      withheld.delete(clientId)
      withheld.set(clientId, { sequenceNum, result: failure })
      if (withheld.size > driver.settings.constants.maxSessions)
        withheld.delete(withheld.keys().next().value ?? 0)
    }
    if (E.isLeft(failure)) return failure
    const { server } = driver.host
    if (inherited?.term !== server.currentTerm) inherited = inheritedBy(server)
    if (inherited.latest.get(clientId) !== sequenceNum) return result
    inherited.mistakes ??= findMistakes(inherited)
    return inherited.mistakes.then((mistakes) => {
      const mistake = mistakes.get(clientId)
      if (mistake instanceof Error) stop(driver, mistake)
      if (driver.isStopped) return E.left({ _tag: 'OutcomeUnknown', leader: O.none })
      return typeof mistake === 'string' ? withoutResponse(mistake) : result
    })
  }
}
