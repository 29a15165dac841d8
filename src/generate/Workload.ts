/**
 * Chooses the arguments of membership changes and session requests. The random schedule tries every
 * instance at a fixed rate, so it would spend most of a run on the many possible sets of voters, and on
 * requests from clients that never registered.
 */
import { type RandomSchedule, randomSchedule } from '../conform/RandomSchedule.ts'
import type { ConformSetup } from '../conform/setUp.ts'
import type { Label } from '../raft/Actions.ts'
import { isRegistration, isSessionRequest, latestConfiguration, slice } from '../raft/Log.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import { newRng, type Rng } from '../sim/Rng.ts'
import { MAX_SEQUENCE_NUM } from './Model.ts'

/** The schedule sees only this many voter sets and clients, so its rates do not grow with the model. */
const SCHEDULED_CHOICES = 4

/** The probability that a session request has an arbitrary client and sequence number. */
const ARBITRARY_REQUEST = 0.1

/** The probability that a client repeats a request instead of sending its next one. */
const RETRY = 0.5

/** The probability that a membership change adds, removes or replaces just one voter. */
const SMALL_CHANGE = 0.5

type SessionRequest = Extract<Label, { readonly action: 'SessionRequest' }>

/** Returns a retry or the next request of a client that the leader knows, or else registers a client. */
const clientAction = (proposed: SessionRequest, leader: Server, rng: Rng): Label => {
  const { log, snapshot } = leader
  const { sessions } = snapshot.machine
  const first = snapshot.lastIncludedIndex + 1
  const entries = slice(log, first, log.length)
  const c = rng.oneOf([
    ...sessions.map(({ clientId }) => clientId),
    ...entries.flatMap((entry, k) => (isRegistration(entry) ? [first + k] : [])),
  ])
  if (c === undefined) return { action: 'RegisterClient', i: leader.id }
  const sent = [
    // A snapshot has the number of a client's latest request, but not its command.
    ...sessions.map((session) => ({ ...session, value: proposed.v })),
    ...entries.filter(isSessionRequest),
  ].filter(({ clientId, sequenceNum }) => clientId === c && sequenceNum > 0)
  const next = Math.max(0, ...sent.map(({ sequenceNum }) => sequenceNum)) + 1
  const retried = next > MAX_SEQUENCE_NUM || rng.happens(RETRY) ? rng.oneOf(sent) : undefined
  return { ...proposed, c, n: retried?.sequenceNum ?? next, v: retried?.value ?? proposed.v }
}

/** Returns a nonempty set. All sizes are equally likely, or a large cluster would seldom use every server. */
const randomVoters = (servers: readonly ServerId[], rng: Rng): readonly ServerId[] => {
  const voters = [...servers]
  const size = 1 + rng.below(servers.length)
  while (voters.length > size) voters.splice(rng.below(voters.length), 1)
  return voters
}

/** Returns the new voters. Seven servers have 127 sets, so the usual changes would be rare by chance alone. */
const nextVoters = (
  servers: readonly ServerId[],
  leader: Server,
  rng: Rng,
): readonly ServerId[] => {
  if (!rng.happens(SMALL_CHANGE)) return randomVoters(servers, rng)
  const { voters } = latestConfiguration(leader.log, leader.snapshot.configuration)
  const added = rng.oneOf(servers.filter((id) => !voters.includes(id)))
  const removed = rng.oneOf(voters)
  const changes = [[added], [removed], [added, removed]]
    .filter((changed) => !changed.includes(undefined))
    .map((changed) => servers.filter((id) => voters.includes(id) !== changed.includes(id)))
  return rng.oneOf(changes.filter((set) => set.length > 0)) ?? voters
}

const withScheduledChoices = (setup: ConformSetup): ConformSetup => {
  const { sides, domains } = setup
  const voterSets = domains.voterSets.slice(0, SCHEDULED_CHOICES)
  const fixed = sides.bindings.fixed.filter((id) => {
    const { label } = sides.bindings.instance(id)
    if (label.action === 'ChangeConfiguration') return voterSets.includes(label.newVoters)
    return label.action !== 'SessionRequest' || label.c <= SCHEDULED_CHOICES
  })
  return { ...setup, sides: { ...sides, bindings: { ...sides.bindings, fixed } } }
}

/** Returns the random schedule of one run, with new arguments for the requests that it proposes. */
export const scheduleWithWorkload = (setup: ConformSetup, seed: number): RandomSchedule => {
  const { bindings } = setup.sides
  const schedule = randomSchedule(withScheduledChoices(setup), seed)
  const rng = newRng(seed + 2)
  const withNewArguments = (id: number, servers: readonly Server[]): number => {
    const { label, serverIndex } = bindings.instance(id)
    const server = servers[serverIndex]
    if (server?.role._tag !== 'Leader') return id
    if (label.action === 'ChangeConfiguration')
      return bindings.numberOf({
        ...label,
        newVoters: nextVoters(setup.domains.servers, server, rng),
      })
    return label.action === 'SessionRequest' && !rng.happens(ARBITRARY_REQUEST)
      ? bindings.numberOf(clientAction(label, server, rng))
      : id
  }
  return (step, servers, messages) =>
    schedule(step, servers, messages).map((id) => withNewArguments(id, servers))
}
