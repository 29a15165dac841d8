/**
 * Serializes the counterexample of a specification mutant in the format that
 * `docs/site/playground/Counterexample.ts` plays back.
 */
import deepEqual from 'deep-eql'
import {
  bindAction,
  type CounterexampleHeader,
  runInCore,
  applyStep,
  type CounterexampleStep,
  type BuggyStep,
} from '../../../docs/site/playground/Counterexample.ts'
import { atomsOf } from '../../../src/mapping/Atoms.ts'
import {
  type BoundName,
  consumes,
  hasRule,
  parametersOf,
} from '../../../src/mapping/Correspondence.ts'
import {
  partOf,
  projectionOf,
  serverValues,
  serverVariables,
  type SpecVariables,
} from '../../../src/mapping/Projection.ts'
import { mappingOf } from '../../../src/mapping/ReadValue.ts'
import type { Label as Rule } from '../../../src/raft/Actions.ts'
import { toEntries } from '../../../src/raft/Log.ts'
import { newCluster, type Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { items, labelOf, type SequenceValue, show } from '../../../src/tla/Embedding.ts'
import type { ActionLabel, CompiledSpec, Value } from '../../../src/tla/Tla.ts'
import { sentIn } from '../../../src/trace/Observe.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'
import { exploreMutant } from '../Kill.ts'
import type { SpecMutant } from '../SpecMutant.ts'
import { changes } from './ShowCounterexample.ts'

export const COUNTEREXAMPLES = 'docs/site/counterexamples'

const projectionFor = ({ specification, interner }: CompiledSpec) => {
  const atoms = atomsOf(specification, interner)
  return { atoms, ...projectionOf(atoms, interner) }
}

type ModelProjection = ReturnType<typeof projectionFor>

/**
 * Returns all in-flight messages, including duplicates. The `messages` variable maps each message
 * to its number of copies or, on ordered links, to the messages queued after it.
 */
const messagesIn = ({ messages }: SpecVariables): readonly Value[] => {
  const { domain, images } = mappingOf(messages)
  return domain.flatMap((message, k) => {
    const copiesOrQueue = images[k]
    return typeof copiesOrQueue === 'number'
      ? Array<Value>(copiesOrQueue).fill(message)
      : [message, ...items(copiesOrQueue as SequenceValue)]
  })
}

const serializeAction = (
  { atoms, alphaMessage }: ModelProjection,
  cluster: Cluster,
  label: ActionLabel,
): CounterexampleStep => {
  const action = label.name as BoundName
  const read = {
    i: atoms.server.gamma,
    j: atoms.server.gamma,
    newVoters: atoms.servers.gamma,
    v: atoms.command.gamma,
    c: Number,
    n: Number,
    N: Number,
    m: (value: Value) => cluster.inFlight.map(alphaMessage).indexOf(value),
  }
  const given = parametersOf(action).map(
    (name, k) => [name, read[name](label.args[k] as Value)] as const,
  )
  return { action, ...Object.fromEntries(given) }
}

/**
 * Compares a step of the mutated specification with the same step of the core. Returns the
 * specification's result and the variables that differ, or undefined if the two agree.
 */
const differenceFromCore = (
  projection: ModelProjection,
  cluster: Cluster,
  rule: Rule,
  next: SpecVariables,
): BuggyStep | undefined => {
  const { atoms, alphaMessage, gammaMessage, alphaServer, gammaServer } = projection
  const { node, step } = runInCore(cluster, rule)
  const { id } = node.server
  const values = serverValues((perServer) => partOf(perServer, atoms.serverIds.indexOf(id)), next)
  const taken = 'm' in rule && consumes(rule.action) ? [alphaMessage(rule.m)] : []
  const sent = cluster.inFlight
    .map(alphaMessage)
    .reduce((all, old) => all.toSpliced(all.indexOf(old), 1), [...taken, ...messagesIn(next)])
    .map(gammaMessage)
  const right = alphaServer((step ?? node).server)
  const differs = serverVariables.flatMap((name) =>
    changes(name, show(right[name]), show(values[name])),
  )
  if (step && differs.length === 0 && deepEqual(sentIn(step.effects), sent)) return undefined
  const { log, stored, ...rest } = gammaServer(id, values)
  return { differs, sent, server: { ...rest, log: toEntries(log), stored: stored.map(toEntries) } }
}

/** Finds the mutant's counterexample and returns it as NDJSON: a header, then one line per step. */
export const serializeCounterexample = async (
  mutant: SpecMutant,
  breaks: NonNullable<SpecMutant['breaks']>,
): Promise<string> => {
  const { machine, states } = await exploreMutant(mutant, breaks)
  const projection = projectionFor(machine)
  const { constants } = projection.atoms
  const { servers, initialVoters, maxSessions } = constants
  const heading: CounterexampleHeader = {
    bug: mutant.describe,
    breaks: breaks.property,
    servers,
    initialVoters,
    maxSessions,
    options: OPTIONS.filter((name) => constants.options[name]),
  }
  let cluster = newCluster(constants)
  const steps = states.slice(1).map((state, k) => {
    const label = labelOf(machine, states[k] ?? [], state)
    if (label === undefined)
      throw new Error(`${mutant.name}: no action leads to state ${k + 2} of the counterexample`)
    const named = machine.specification.variables.map(({ name }, at) => [name, state[at]])
    const written = serializeAction(projection, cluster, label)
    const action = bindAction(cluster, written)
    const wrong =
      hasRule(action) &&
      differenceFromCore(projection, cluster, action, Object.fromEntries(named) as SpecVariables)
    const line = wrong ? { ...written, wrong } : written
    cluster = applyStep(cluster, line).cluster
    return line
  })
  return [heading, ...steps].map((line) => `${JSON.stringify(line)}\n`).join('')
}
