/**
 * Translates the restart of an etcd server. `newRaft` logs InitState and ApplyConfChange before it
 * loads the term, the vote, and commitIndex. Only its last event, BecomeFollower, shows the state
 * that the server recovered.
 */
import type { EtcdEvent } from './EtcdEvent.ts'
import { add, endStep, type EtcdCluster, type EventHandler, type EtcdServer } from './EtcdSteps.ts'

const persistentKey = ({ state, log }: EtcdEvent): string =>
  [state.term, state.vote, state.commit, log].join(' ')

/**
 * Discards the steps after the server's last Ready if the crash undid them. The application
 * persists state and sends messages only when it handles a Ready, so no other server saw them.
 */
const discardLostSteps = (
  { discarded }: EtcdCluster,
  server: EtcdServer,
  recovered: EtcdEvent,
): void => {
  const { ready, beforeCrash } = server
  if (ready === undefined || beforeCrash === undefined) return
  const key = persistentKey(recovered)
  if (key !== persistentKey(ready.event) || key === persistentKey(beforeCrash.event)) return
  for (const draft of server.sinceReady) discarded.add(draft)
}

/** Handles the InitState event of a server that has run before. */
export const beginRestart: EventHandler = (_, server, { number }) => {
  server.beforeCrash ??= { number, event: server.previous }
}

/** Handles the other events of `newRaft`, and emits the Restart line at the last one. */
export const continueRestart: EventHandler = (cluster, server, now) => {
  const { event } = now
  const { beforeCrash } = server
  if (beforeCrash === undefined || event.name !== 'BecomeFollower') return
  discardLostSteps(cluster, server, event)
  delete server.beforeCrash
  server.lastLeaderTerm = 0
  server.concededTerm = 0
  // An application that restarts from a snapshot applies the later membership changes again.
  const voters = event.conf[0].join()
  server.replayed = server.appliedVoters.slice(server.appliedVoters.lastIndexOf(voters) + 1)
  add(cluster, server, beforeCrash.number, ['Restart'])
  endReady(cluster, server, now)
}

/** Ends a step at a point where the server's state is handed to, or read from, its storage. */
export const endReady: EventHandler = (cluster, server, now) => {
  endStep(cluster, server, now)
  server.ready = now
  server.sinceReady = []
}

/**
 * Records that a server switched to `voters`. Returns false if the server had applied this change
 * before it restarted. The specification keeps the applied configuration across a restart.
 */
export const recordVoters = (server: EtcdServer, voters: readonly string[]): boolean => {
  const key = voters.join()
  const at = server.replayed.indexOf(key)
  server.replayed = at < 0 ? [] : server.replayed.slice(at + 1)
  if (at < 0 && server.appliedVoters.at(-1) !== key) server.appliedVoters.push(key)
  return at < 0
}
