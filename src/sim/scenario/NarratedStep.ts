/** The input of the functions that describe a step in English. */
import type { Effect } from '../../raft/Effect.ts'
import type { Label } from '../../raft/Actions.ts'
import type { Message } from '../../raft/Message.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Server } from '../../raft/Server.ts'

/** A step to narrate. If the server crashed, this is only the part that took effect. */
export interface NarratedStep {
  readonly constants: Constants
  readonly before: Server
  readonly after: Server
  readonly effects: readonly Effect[]
  readonly labels: readonly Label[]
  /** The messages that were actually sent, which a crash can cut short. */
  readonly sent: readonly Message[]
}
