/** The actions of the specification at one server, right or with a fault. */
import { atomsOf, namesInTraces } from '../../src/mapping/Atoms.ts'
import { createRaftMachine, wholeRaft } from '../../src/check/RaftMachine.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { alphaArguments } from '../../src/conform/transitions/Bindings.ts'
import {
  partOf,
  projectionOf,
  serverNames,
  serverValues,
  type State,
} from '../../src/mapping/Projection.ts'
import type { ActionName } from '../../src/raft/Actions.ts'
import { diskOf } from '../../src/raft/Disk.ts'
import { entryAt } from '../../src/raft/Log.ts'
import type { Constants, Server } from '../../src/raft/Server.ts'
import type { Value } from '../../src/tla/Tla.ts'
import { variablesOf } from '../../src/trace/observe.ts'
import { type Fault, withFaults } from './Conditions.ts'
import type { Actor, Attempt, Setting } from './Step.ts'

const faulty = withFaults(await raftSpecification(wholeRaft))
const names = faulty.specification.variables.map(({ name }) => name)
const [MESSAGES, FAULT, OPTIONS] = ['messages', 'fault', 'Options'].map((name) =>
  names.indexOf(name),
) as [number, number, number]

export const { faultsOf } = faulty

const remembered = <K extends object, V>(make: (key: K) => V): ((key: K) => V) => {
  const known = new WeakMap<K, V>()
  return (key) => {
    const value = known.get(key) ?? make(key)
    known.set(key, value)
    return value
  }
}

const engineOf = ({ servers, initialVoters, maxSessions }: Constants) => {
  const machine = createRaftMachine(faulty.specification, { servers, initialVoters, maxSessions })
  const { interner } = machine
  const atoms = { ...atomsOf(machine.specification, interner), ...namesInTraces(interner) }
  const projection = projectionOf(atoms, interner)
  /** An action looks at its own server alone, so the others are given the same state. */
  const stateOf = remembered((server: Server): readonly Value[] => {
    const own: Partial<State> = projection.alphaServer(server)
    return names.map((name) =>
      interner.fn(
        atoms.serverSet,
        servers.map(() => own[name as keyof State] ?? 0),
      ),
    )
  })
  return { machine, atoms, projection, stateOf }
}

const engines = new Map<string, ReturnType<typeof engineOf>>()

const engineFor = remembered(({ constants, options }: Setting) => {
  const key = JSON.stringify([constants.servers, constants.initialVoters])
  const engine = engines.get(key) ?? engineOf(constants)
  engines.set(key, engine)
  const { set, string } = engine.machine.interner
  return { ...engine, options: set(options.map(string)) }
})

/** The next state, if any, by the number of a fault; 0: without one. */
const nextBy = (setting: Setting, { server, label }: Attempt) => {
  const { machine, atoms, projection, stateOf, options } = engineFor(setting)
  const state = [...stateOf(server)]
  state[MESSAGES] = projection.alphaNetwork('m' in label ? [{ message: label.m, copies: 1 }] : [])
  state[OPTIONS] = options
  const args = alphaArguments(label, atoms, 'm' in label && projection.alphaMessage(label.m))
  const { run } = machine.action(label.action)
  return (fault: number) => {
    state[FAULT] = fault
    return run(args, state)[0]
  }
}

/**
 * Whether a fault changes what comes of one action: far quicker to tell than whether it changes a step.
 *
 * @throws TlaError where the fault leads to what has no value, such as an entry behind the log
 */
export const isFeltAt = (setting: Setting, attempt: Attempt): ((fault: Fault) => boolean) => {
  const next = nextBy(setting, attempt)
  const right = next(0)
  return ({ number }) => {
    const wrong = next(number)
    return right && wrong
      ? right.some((value, k) => k !== FAULT && value !== wrong[k])
      : right !== wrong
  }
}

/** The specification, with a fault in these of its actions. */
export const specificationWith =
  (fault: number, actions: readonly ActionName[]): Actor =>
  (setting, from, label) => {
    const { action } = label
    const next = nextBy(setting, { server: from.server, label })(
      actions.includes(action) ? fault : 0,
    )
    if (next === undefined) return undefined
    const { atoms, projection } = engineFor(setting)
    const { id } = from.server
    const own = (name: string) =>
      partOf(next[names.indexOf(name)] as Value, atoms.serverIds.indexOf(id))
    const server = projection.gammaServer(id, serverValues(own, serverNames))
    const network = projection.gammaNetwork(next[MESSAGES] as Value)
    const index = server.lastApplied
    return {
      server,
      disk: diskOf(setting.constants, server),
      sent: network.map(({ message }) => message).filter(({ source }) => source === id),
      applied: action === 'ApplyEntry' ? [{ index, entry: entryAt(server.log, index) }] : [],
      served: ['ServeRead', 'ServeLeaseRead'].includes(action)
        ? [variablesOf(setting.constants, server).readRound]
        : [],
    }
  }

export const specification = specificationWith(0, [])
