/** A cluster of one server, in memory, for tests of state machines that need no types. */
import type { ExecutionContext } from 'ava'
import * as io from 'io-ts'
import { type Json, type NodeSettings, startNode, type StateMachine } from '../../src/node/Node.ts'
import { memoryNetwork, memoryStorage, onLeader } from './Helpers.ts'

const anything = io.unknown as io.Type<Json>

/** Returns a machine whose codecs accept any value. */
export const untypedMachine = <S>(
  initial: S,
  apply: (state: S, command: never) => { readonly state: unknown; readonly response: unknown },
): StateMachine<Json, Json, Json> => ({
  codecs: { state: anything, command: anything, response: anything },
  initial: initial as Json,
  apply: (state, command) => apply(state as S, command as never) as { state: Json; response: Json },
})

/** Starts a server from the changes in `stored`, and waits until it has applied them as the leader. */
export const startSoleVoter = async (
  t: ExecutionContext,
  machine: StateMachine<Json, Json, Json>,
  stored: unknown[] = [],
  settings: Partial<NodeSettings<Json, Json, Json>> = {},
) => {
  const warnings: string[] = []
  const node = await startNode({
    id: 's1',
    machine,
    storage: memoryStorage({ cluster: 'c', id: 's1', initialVoters: ['s1'] }, stored),
    transport: memoryNetwork().transport('s1'),
    electionTimeoutMs: 10,
    trace: '',
    warn: (warning) => warnings.push(warning),
    ...settings,
  })
  node.stopped.catch(() => undefined)
  t.teardown(() => node.stop().catch(() => undefined))
  const read = () => onLeader([node], node.read)
  await read()
  return { ...node, read, warnings }
}
