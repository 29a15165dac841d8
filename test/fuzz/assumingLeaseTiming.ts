import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import type { AdapterEvent } from './coreAdapter.ts'

/**
 * Wraps the core's adapter so that it throws if a server times out while LeaseMayDependOn holds for it. Such
 * a run need not end in a stale read, so the verdict alone would rarely show it.
 */
export const assumingLeaseTiming = (respond: (line: string) => string) => {
  const states = new Map<string, ObservedState>()
  let messages: readonly ObservedMessage[] = []
  const leaseMayDependOn = (j: string): boolean =>
    messages.some(({ type, source, dest = '', term, readRound }) => {
      const leader = states.get(dest)
      return (
        type === 'AppendEntriesResponse' &&
        source === j &&
        leader?.leaseWindow === 'Open' &&
        term === leader.currentTerm &&
        readRound === leader.readRound
      )
    })
  return (line: string): string => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent }
    const response = respond(line)
    const { state, sent = [] } = JSON.parse(response) as {
      state?: ObservedState
      sent?: ObservedMessage[]
    }
    if (event === undefined) {
      states.clear()
      messages = []
    } else if (state !== undefined) {
      const { server, action } = event
      const timesOut = ['LeaderContactLapsed', 'Timeout', 'BecomePreCandidate'].includes(action)
      if (timesOut && leaseMayDependOn(server))
        throw new Error(`${server} took ${action} while a lease depended on it`)
      states.set(server, state)
      messages = messages.concat(sent)
    }
    return response
  }
}
