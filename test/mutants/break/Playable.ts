/** Writes down the run that a mutant of the specification leads to, for `docs/site/playground/Counterexample.ts`. */
import { isDeepStrictEqual } from 'node:util'
import {
  boundIn,
  type Heading,
  inRaft,
  take,
  type Written,
  type Wrong,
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
  type State,
} from '../../../src/mapping/Projection.ts'
import { mappingOf } from '../../../src/mapping/readValue.ts'
import type { Label as Rule } from '../../../src/raft/Actions.ts'
import { toEntries } from '../../../src/raft/Log.ts'
import { newStage, type Cluster } from '../../../src/sim/scenario/Stage.ts'
import { items, labelOf, type SequenceValue, show } from '../../../src/tla/Embedding.ts'
import type { Label, CompiledSpec, Value } from '../../../src/tla/Tla.ts'
import { sentIn } from '../../../src/trace/observe.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'
import { exploreMutant } from '../kill.ts'
import type { SpecMutant } from '../SpecMutant.ts'
import { changes } from './ShortRun.ts'

export const COUNTEREXAMPLES = 'docs/site/counterexamples'

const readingOf = ({ specification, interner }: CompiledSpec) => {
  const atoms = atomsOf(specification, interner)
  return { atoms, ...projectionOf(atoms, interner) }
}

type Reading = ReturnType<typeof readingOf>

/** Beside each message stands the number of its copies; on links that keep the order, those behind it. */
const messagesIn = ({ messages }: State): readonly Value[] => {
  const { domain, images } = mappingOf(messages)
  return domain.flatMap((message, k) => {
    const beside = images[k]
    return typeof beside === 'number'
      ? Array<Value>(beside).fill(message)
      : [message, ...items(beside as SequenceValue)]
  })
}

const writtenOf = ({ atoms, alphaMessage }: Reading, stage: Cluster, label: Label): Written => {
  const action = label.name as BoundName
  const read = {
    ...{ i: atoms.server.gamma, j: atoms.server.gamma, newVoters: atoms.servers.gamma },
    ...{ v: atoms.command.gamma, c: Number, n: Number, N: Number },
    m: (value: Value) => stage.onTheWay.map(alphaMessage).indexOf(value),
  }
  const given = parametersOf(action).map(
    (name, k) => [name, read[name](label.args[k] as Value)] as const,
  )
  return { action, ...Object.fromEntries(given) }
}

/** @returns undefined: the core comes to the same state */
const wrongIn = (reading: Reading, stage: Cluster, rule: Rule, next: State): Wrong | undefined => {
  const { atoms, alphaMessage, gammaMessage, alphaServer, gammaServer } = reading
  const { machine, step } = inRaft(stage, rule)
  const { id } = machine.server
  const values = serverValues((whole) => partOf(whole, atoms.serverIds.indexOf(id)), next)
  const taken = 'm' in rule && consumes(rule.action) ? [alphaMessage(rule.m)] : []
  const sent = stage.onTheWay
    .map(alphaMessage)
    .reduce((all, old) => all.toSpliced(all.indexOf(old), 1), [...taken, ...messagesIn(next)])
    .map(gammaMessage)
  const right = alphaServer((step ?? machine).server)
  const differs = serverVariables.flatMap((name) =>
    changes(name, show(right[name]), show(values[name])),
  )
  if (step && differs.length === 0 && isDeepStrictEqual(sentIn(step.effects), sent))
    return undefined
  const { log, stored, ...rest } = gammaServer(id, values)
  return { differs, sent, server: { ...rest, log: toEntries(log), stored: stored.map(toEntries) } }
}

/** @returns the text of its file */
export const playable = async (
  mutant: SpecMutant,
  breaks: NonNullable<SpecMutant['breaks']>,
): Promise<string> => {
  const { machine, states } = await exploreMutant(mutant, breaks)
  const reading = readingOf(machine)
  const { constants } = reading.atoms
  const { servers, initialVoters, maxSessions } = constants
  const heading: Heading = {
    ...{ bug: mutant.describe, breaks: breaks.property, servers, initialVoters, maxSessions },
    options: OPTIONS.filter((name) => constants.options[name]),
  }
  let stage = newStage(constants)
  const steps = states.slice(1).map((state, k) => {
    const label = labelOf(machine, states[k] ?? [], state)
    if (label === undefined) throw new Error(`${mutant.name}: no action leads to state ${k + 2}`)
    const named = machine.specification.variables.map(({ name }, at) => [name, state[at]])
    const written = writtenOf(reading, stage, label)
    const action = boundIn(stage, written)
    const wrong =
      hasRule(action) && wrongIn(reading, stage, action, Object.fromEntries(named) as State)
    const line = wrong ? { ...written, wrong } : written
    stage = take(stage, line).stage
    return line
  })
  return [heading, ...steps].map((line) => `${JSON.stringify(line)}\n`).join('')
}
