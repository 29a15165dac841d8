/** Finds input that contradicts itself. The monitor must not conclude anything from such input. */
import type { ObservedState } from '../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { handlersOf, type LoggedMessage } from './MonitoredStep.ts'
import { sameVoters, showServers } from './Voters.ts'

const inLog = ({ lastLogIndex, logLength, logTail, log }: ObservedState): string | undefined => {
  const tailEnd = logTail && logTail.from - 1 + logTail.entries.length
  const last = lastLogIndex ?? logLength ?? tailEnd
  if (last === undefined) return undefined
  if ((logLength ?? last) !== last || (tailEnd ?? last) !== last)
    return 'lastLogIndex, logLength and logTail disagree, expected the same last index in each; correct or omit one of them'
  return log !== undefined && log.length > last
    ? `state.log has ${log.length} entries, expected at most the last index, ${last}; correct or omit one of them`
    : undefined
}

const inMessages = (line: TraceLine): string | undefined => {
  const { server, sent = [] } = line
  const { type, dest = server }: LoggedMessage = line.message ?? {}
  if (dest !== server)
    return `message.dest is "${dest}", expected the line's server, ${server}; log a message on the server that receives it`
  if (sent.some(({ source = server }) => source !== server))
    return `a sent message has another source than the line's server, ${server}; log a message on the server that sends it`
  const handlers = handlersOf(line)
  return type === undefined || handlers.length === 0 || handlers.includes(`Handle${type}`)
    ? undefined
    : `message.type is ${type}, expected the type that ${handlers.join(' or ')} handles; correct the action or the message`
}

/** Returns an error message if the fields of a line contradict each other. */
export const findContradiction = (line: TraceLine): string | undefined =>
  line.diskLost === true && !namesOf(line).includes('Restart')
    ? 'diskLost is true, but the line is not a Restart; add "action":"Restart" or remove diskLost'
    : (inMessages(line) ?? (line.state && inLog(line.state)))

/** Returns an error message if a server starts with an empty log but not with `initialVoters`. */
export const findHeaderContradiction = (header: TraceHeader): string | undefined => {
  const { servers, initialVoters = servers, initial = {} } = header
  for (const [id, { configuration, log, logTail, snapshot }] of Object.entries(initial)) {
    const { voters = [] } = configuration ?? {}
    const isEmpty = logTail === undefined && !log?.length && !snapshot?.lastIncludedIndex
    const matches = sameVoters({ voters, newVoters: [] }, { voters: initialVoters, newVoters: [] })
    if (isEmpty && voters.length > 0 && !matches)
      return `initial.${id} has an empty log and the voters ${showServers(voters)}, expected ${showServers(initialVoters)}; set "initialVoters" in the header`
  }
  return undefined
}
