/** Evaluates the specification's actions in the state of one server of the core. */
import { atomsOf, namesInTraces } from '../mapping/Atoms.ts'
import {
  partOf,
  projectionOf,
  serverNames,
  serverValues,
  type SpecVariables,
} from '../mapping/Projection.ts'
import type { Label } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import type { CompiledSpec, Value } from '../tla/Tla.ts'
import { alphaArguments } from './Bindings.ts'

/** Returns the conversions for a specification whose constants are those of the server's cluster. */
export const singleServerModel = (machine: CompiledSpec) => {
  const { interner, specification } = machine
  const atoms = { ...atomsOf(specification, interner), ...namesInTraces(interner) }
  const projection = projectionOf(atoms, interner)
  const names = specification.variables.map(({ name }) => name)
  const states = new WeakMap<Server, readonly Value[]>()

  /** Builds a TLA+ state by copying one server's state to all servers. Actions read only their own. */
  const stateOf = (server: Server): readonly Value[] => {
    const own: Partial<SpecVariables> = projection.alphaServer(server)
    return names.map((name) =>
      interner.fn(
        atoms.serverSet,
        atoms.serverIds.map(() => own[name as keyof SpecVariables] ?? 0),
      ),
    )
  }

  /** Returns the TLA+ state and arguments of an action. The network holds only the action's message. */
  const instanceOf = (server: Server, label: Label) => {
    const shared = states.get(server) ?? stateOf(server)
    states.set(server, shared)
    const network = projection.alphaNetwork('m' in label ? [{ message: label.m, copies: 1 }] : [])
    return {
      state: shared.with(names.indexOf('messages'), network),
      args: alphaArguments(label, atoms, 'm' in label && projection.alphaMessage(label.m)),
    }
  }

  /** Returns server `id` in the state after one of its actions, and the messages that it has sent. */
  const resultIn = (state: readonly Value[], id: ServerId) => {
    const valueOf = (name: string) => state[names.indexOf(name)] as Value
    const own = (name: string) => partOf(valueOf(name), atoms.serverIds.indexOf(id))
    const network = projection.gammaNetwork(valueOf('messages'))
    return {
      server: projection.gammaServer(id, serverValues(own, serverNames)),
      sent: network.map(({ message }) => message).filter(({ source }) => source === id),
    }
  }
  return { machine, instanceOf, resultIn }
}
