/** Decides whether the core can replay a trace, which takes the form that `generate` writes. */
import * as E from 'fp-ts/lib/Either.js'
import { bind } from '../../mapping/Correspondence.ts'
import { actions, type Label } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Message } from '../../raft/Message.ts'
import { findOptionConflict } from '../../raft/OptionConflicts.ts'
import { constantsOf } from '../../raft/Server.ts'
import { isServerId } from '../../raft/Validation.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import {
  coreArguments,
  isGenerated,
  SPECIFICATION,
  type TraceHeader,
  type TraceLine,
} from '../../trace/RaftTrace.ts'
import { messageFields } from '../../trace/Variables.ts'

const findHeaderProblem = (header: TraceHeader): string | undefined => {
  if (!isGenerated(header))
    return `the header's "implementation" is not ${SPECIFICATION}, so this is not a trace of the specification`
  if (header.complete?.includes('changes') !== true)
    return 'the header does not declare "complete":["changes"]'
  if (header.initial !== undefined || header.inFlight === 'unknown')
    return 'the trace does not start in the initial state'
  if (header.mayLoseLines === true || header.logMayLoseTail === true)
    return 'the header says that lines may be missing'
  if (!header.servers.every(isServerId))
    return 'a server ID is not 1 to 255 printable ASCII characters without spaces'
  return findOptionConflict(header.options ?? [])
}

/** Returns the constants for a replay, or the reason that the header rules one out. */
export const constantsFor = (header: TraceHeader): E.Either<string, Constants> => {
  const problem = findHeaderProblem(header)
  return problem === undefined ? E.right(constantsOf(header.servers, header)) : E.left(problem)
}

const UNSUPPORTED_KEYS = [
  'group',
  'shortened',
  'interrupted',
  'diskLost',
  'earlierDigests',
  'rejectedChanges',
] as const

const isComplete = (message: ObservedMessage): boolean =>
  message.type !== undefined &&
  ['source', 'dest', 'term', ...Object.keys(messageFields[message.type])].every(
    (name) => name in message,
  )

const findLineProblem = ({ servers }: Constants, line: TraceLine): string | undefined => {
  const { server, args = {}, action } = line
  const unsupported = UNSUPPORTED_KEYS.find((key) => line[key] !== undefined)
  if (unsupported !== undefined) return `the line has "${unsupported}"`
  if (line.sent === undefined) return 'the line has no "sent"'
  if (!line.sent.every(isComplete)) return 'a message in "sent" lacks a field'
  if (action === 'ApplyEntry' && line.digest === undefined)
    return 'the line applies an entry, but has no "digest"'
  const named = [server, args.j ?? server, ...(args.newVoters ?? [])]
  const stranger = named.find((id) => !servers.includes(id))
  if (stranger !== undefined) return `${stranger} is not one of the header's servers`
  if (args.newVoters?.length === 0) return 'args.newVoters is empty'
  if (action === 'SessionRequest' && (args.c === 0 || args.n === 0))
    return 'args.c or args.n is 0, but both start at 1'
  return undefined
}

/**
 * Returns the action of a line, or the reason that the line does not determine one.
 *
 * @param findSent returns the message that an earlier line has sent, if it equals the logged one
 */
export const labelFor = (
  constants: Constants,
  line: TraceLine,
  findSent: (logged: ObservedMessage) => Message | undefined,
): E.Either<string, Label> => {
  const { server: i, action, args, message } = line
  if (action === undefined) return E.left('the line does not name exactly one "action"')
  const problem = findLineProblem(constants, line)
  if (problem !== undefined) return E.left(problem)
  const m = message && findSent(message)
  if (message !== undefined && m?.dest !== i)
    return E.left(`no earlier line sends this "message" to ${i}`)
  const label = bind(action, { ...coreArguments(args), i, ...(m && { m }) })
  const needed = actions[action].parameters
    .filter((name) => name !== 'i')
    .map((name) => (name === 'm' ? '"message"' : `args.${name}`))
  return E.fromNullable(`${action} needs ${needed.join(', ')}`)(label)
}
