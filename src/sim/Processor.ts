/**
 * The processor time that a server on simulated hardware spends applying entries and writing snapshots.
 * As in the Node runtime, the server works in turns. A turn ends with a tick that finds nothing to do.
 */
import * as O from 'fp-ts/lib/Option.js'
import { mayApply, mustCatchUpFirst, nextTurn } from '../host/Applying.ts'
import type { HostSettings, Moment } from '../host/HostSettings.ts'
import { advance, type HostEffect, type HostInput, type HostOutcome } from '../host/HostState.ts'
import { rulesOf, withRules } from '../host/ReplacedRules.ts'
import { ApplyEntry } from '../raft/Commitment.ts'
import type { ProcessorCosts } from './Hardware.ts'
import type { SimulatedRequest, SimulatedServer } from './World.ts'

/** The outcome of an input, and the time that passes before its first effect. */
interface Computation {
  readonly outcome: HostOutcome<SimulatedRequest>
  readonly durationMs: number
}

const withApplyCost = (
  settings: HostSettings,
  node: SimulatedServer,
  applyMs: number,
): HostSettings => {
  if (applyMs === 0 && mayApply(node.applying)) return settings
  const rules = rulesOf(settings)
  const applyEntry = rules?.ApplyEntry ?? ApplyEntry
  return withRules(settings, {
    ...rules,
    ApplyEntry: (constants, server, label) => {
      if (!mayApply(node.applying)) return O.none
      const applied = applyEntry(constants, server, label)
      if (O.isSome(applied))
        node.applying = { ...node.applying, spentMs: node.applying.spentMs + applyMs }
      return applied
    },
  })
}

const storesSnapshot = (effect: HostEffect<unknown>): boolean =>
  effect._tag === 'Persist' && effect.changes.some(({ snapshot }) => snapshot !== undefined)

/** Ends a turn. Returns the duration of the background work that precedes the next one. */
const endTurn = (node: SimulatedServer, { snapshotSliceMs }: ProcessorCosts): number => {
  const sliceMs = Math.min(node.backgroundMs, snapshotSliceMs)
  node.applying = nextTurn(node.applying, node.host.server)
  node.backgroundMs -= sliceMs
  return sliceMs
}

/** Returns true if the server needs a tick to end its turn, even if its host has no task. */
export const mustEndTurn = ({ applying, backgroundMs }: SimulatedServer): boolean =>
  applying.spentMs > 0 || applying.behindMs > 0 || backgroundMs > 0

/** Passes an input to a server's host, and charges the server for the work. */
export const compute = (
  settings: HostSettings,
  costs: ProcessorCosts,
  node: SimulatedServer,
  input: HostInput<SimulatedRequest>,
  moment: Moment,
): Computation => {
  const { host, applying } = node
  if (input._tag === 'Receive' && mustCatchUpFirst(applying, host.server, input.message))
    return { outcome: { host, effects: [] }, durationMs: 0 }
  const outcome = advance(withApplyCost(settings, node, costs.applyMs), host, input, moment)
  if (input._tag === 'Tick' && outcome.host === host)
    return { outcome, durationMs: endTurn(node, costs) }
  const applyingMs = node.applying.spentMs - applying.spentMs
  if (!outcome.effects.some(storesSnapshot)) return { outcome, durationMs: applyingMs }
  // A follower cannot rebuild the leader's snapshot from its own log, so it writes it before it responds.
  const isInstalling = input._tag === 'Receive'
  node.backgroundMs = isInstalling ? 0 : costs.snapshotMs
  return { outcome, durationMs: applyingMs + (isInstalling ? costs.snapshotMs : 0) }
}
