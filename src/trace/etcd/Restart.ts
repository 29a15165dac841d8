/**
 * Finds the restarts in one server's events, and the steps that each crash undid.
 *
 * etcd logs a step before it is persisted. The application persists state and sends messages only
 * when it handles a Ready, so a crash undoes the steps after the last Ready. If the application had
 * not finished persisting that Ready, the crash also undoes the steps that the Ready contains.
 */
import type { EtcdEvent, NumberedEvent } from './Event.ts'

export interface SurvivingEvents {
  /** The events that no crash undid. Each start is one InitState event with the recovered state. */
  readonly events: readonly NumberedEvent[]
  /** True if a crash undid a Ready of a leader, which may have sent that Ready's messages. */
  readonly mayOmitSends: boolean
}

const isCheckpoint = ({ event }: NumberedEvent): boolean =>
  event.name === 'Ready' || event.name === 'InitState'

/** Returns true if the server is told that its own vote or entries have been persisted. */
const confirmsWrite = ({ event: { name, msg } }: NumberedEvent): boolean =>
  name.startsWith('Receive') && msg !== undefined && msg.from === msg.to

/**
 * Returns the position of the checkpoint that a restarted server recovered. Returns undefined if no
 * crash explains the recovered state, which the Restart line then shows.
 */
const recoveredPosition = (
  events: readonly NumberedEvent[],
  recovered: EtcdEvent,
): number | undefined => {
  const last = events.findLastIndex(isCheckpoint)
  const isPersisted = events[last]?.event.name !== 'Ready' || events.slice(last).some(confirmsWrite)
  const earlier = isPersisted ? [] : [events.findLastIndex((it, k) => k < last && isCheckpoint(it))]
  const matches = [last, ...earlier].filter((k) => {
    const { state, log } = events[k]?.event ?? {}
    const { term, vote } = recovered.state
    return state?.term === term && state.vote === vote && log === recovered.log
  })
  // An application need not persist a Ready that changes only commitIndex.
  return matches.find((k) => events[k]?.event.state.commit === recovered.state.commit) ?? matches[0]
}

/**
 * Returns a server's events without those that a crash undid. `newRaft` logs InitState and
 * ApplyConfChange before it loads the term, the vote, and commitIndex, so the recovered state comes
 * from its last event, BecomeFollower.
 */
export const survivingEvents = (logged: readonly NumberedEvent[]): SurvivingEvents => {
  const events: NumberedEvent[] = []
  let mayOmitSends = false
  let startLine: number | undefined
  for (const now of logged) {
    const { event, number } = now
    // An unknown event was InitState if the next one is from `newRaft`, which has not loaded the term.
    const isUnloaded = event.state.term === 0 && (events.at(-1)?.event.state.term ?? 0) > 0
    if (event.name === 'InitState') startLine = number
    else if (
      event.name === 'ApplyConfChange' &&
      (startLine !== undefined || (isUnloaded && now.skipped))
    )
      startLine ??= number
    else if (event.name === 'BecomeFollower' && startLine !== undefined) {
      const at = recoveredPosition(events, event)
      // If nothing has survived, the server starts for the first time and may bootstrap again.
      const undone = at === undefined ? [] : events.splice(at === 0 ? 0 : at + 1)
      mayOmitSends ||= undone.some((it) => isCheckpoint(it) && it.event.role === 'StateLeader')
      events.push({ number: startLine, event: { ...event, name: 'InitState' } })
      startLine = undefined
    } else {
      // `newRaft` logs no other event, so the server is running.
      events.push(now)
      startLine = undefined
    }
  }
  return { events, mayOmitSends }
}
