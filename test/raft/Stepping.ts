/** Test helpers that run `step` on deeply frozen inputs. */
import type { Label, Rules } from '../../src/raft/Actions.ts'
import type { Event } from '../../src/raft/Event.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { defaultPolicy, type Policy } from '../../src/raft/Policy.ts'
import { step } from '../../src/raft/step.ts'
import { deepFreeze } from './deepFreeze.ts'
import { fromPlain, type PlainServer, threeServers, toPlain } from './Fixtures.ts'

export const on = (
  server: PlainServer,
  event: Event,
  constants: Constants = threeServers(),
  policy: Policy = defaultPolicy,
  rules: Rules = {},
) => {
  const outcome = step(
    deepFreeze(constants),
    deepFreeze(fromPlain(server, constants)),
    deepFreeze(event),
    policy,
    rules,
  )
  return { ...outcome, server: toPlain(outcome.server) }
}

export const receive = (message: Message): Event => ({
  _tag: 'Receive',
  message,
})

/** Returns the names of the actions that a step took, in order. */
export const actions = ({ labels }: { readonly labels: readonly Label[] }): readonly string[] =>
  labels.map(({ action }) => action)
