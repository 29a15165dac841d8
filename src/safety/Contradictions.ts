/** Finds input that contradicts itself. The monitor must not conclude anything from such input. */
import type { ObservedState } from '../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { handledTypes, type LoggedMessage } from './MonitoredStep.ts'
import { sameVoters, showServers } from './Voters.ts'

/** A negative index is a deviation, and says nothing about the log. */
const ifPossible = (index = -1): number | undefined => (index < 0 ? undefined : index)

const inLog = ({ lastLogIndex, logLength, logTail, log }: ObservedState): string | undefined => {
  const tailEnd = logTail && logTail.from - 1 + logTail.entries.length
  const length = ifPossible(logLength)
  const last = ifPossible(lastLogIndex) ?? length ?? tailEnd
  if (last === undefined) return undefined
  if ((length ?? last) !== last || (tailEnd ?? last) !== last)
    return 'lastLogIndex, logLength and logTail disagree, expected the same last index in each; correct or omit one of them'
  return log !== undefined && log.length > last
    ? `state.log has ${log.length} entries, expected at most the last index, ${last}; correct or omit one of them`
    : undefined
}

/** Returns true if a response both fetches entries and accepts or rejects a request. */
const mixesResponseFields = (m: LoggedMessage): boolean =>
  m.lastLogIndex !== undefined && (m.success ?? m.matchIndex) !== undefined

const MIXED_RESPONSE =
  'a response has lastLogIndex together with success or matchIndex, expected lastLogIndex alone; omit lastLogIndex unless the follower fetches entries'

const inReceived = (line: TraceLine, message: LoggedMessage): string | undefined => {
  const { server } = line
  const { type, dest = server } = message
  if (dest !== server)
    return `message.dest is "${dest}", expected the line's server, ${server}; log a message on the server that receives it`
  if (mixesResponseFields(message)) return MIXED_RESPONSE
  const handled = handledTypes(namesOf(line))
  return type === undefined || handled.length === 0 || handled.includes(type)
    ? undefined
    : `message.type is ${type}, expected the type that ${handled.map((each) => `Handle${each}`).join(' or ')} handles; correct the action or the message`
}

const inSent = (server: string, sent: readonly LoggedMessage[]): string | undefined => {
  for (const m of sent) {
    if ((m.source ?? server) !== server)
      return `a sent message has another source than the line's server, ${server}; log a message on the server that sends it`
    if (mixesResponseFields(m)) return MIXED_RESPONSE
  }
  return undefined
}

/** Returns an error message if the fields of a line contradict each other. */
export const findContradiction = (line: TraceLine): string | undefined => {
  const { server, message, sent, state, diskLost, interrupted } = line
  if (diskLost === true && !namesOf(line).includes('Restart'))
    return 'diskLost is true, but the line is not a Restart; add "action":"Restart" or remove diskLost'
  if (interrupted === true && state !== undefined && namesOf(line).at(-1) !== 'Restart')
    return 'interrupted is true, but the line has a state and its last action is not a Restart; log the state on the Restart that follows'
  return (
    (message && inReceived(line, message)) ??
    (sent && inSent(server, sent)) ??
    (state && inLog(state))
  )
}

/** Returns true if a server's initial state in the header has no entries and no snapshot. */
export const startsEmpty = ({ log, logTail, snapshot }: ObservedState): boolean =>
  logTail === undefined && !log?.length && !snapshot?.lastIncludedIndex

/** Returns an error message if a server starts with an empty log but not with `initialVoters`. */
export const findHeaderContradiction = (header: TraceHeader): string | undefined => {
  const { servers, initialVoters = servers, initial = {} } = header
  for (const [id, state] of Object.entries(initial)) {
    const { voters = [] } = state.configuration ?? {}
    const matches = sameVoters({ voters, newVoters: [] }, { voters: initialVoters, newVoters: [] })
    if (startsEmpty(state) && voters.length > 0 && !matches)
      return `initial.${id} has an empty log and the voters ${showServers(voters)}, expected ${showServers(initialVoters)}; set "initialVoters" in the header`
  }
  return undefined
}
