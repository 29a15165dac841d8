/** Evaluates an action of the specification in the state of a playground cluster. */
import { createSpecCache, fullRaft } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { alphaArguments } from '../../../src/conform/Bindings.ts'
import { atomsOf, namesInTraces } from '../../../src/mapping/Atoms.ts'
import { projectionOf, type SpecVariables } from '../../../src/mapping/Projection.ts'
import { loadSpecification } from '../../../src/tla/Embedding.ts'
import type { Specification } from '../../../src/tla/Tla.ts'
import type { AttemptedAction } from '../playground/AttemptedAction.ts'
import { type ActionExplanation, explainAction } from './ActionExplanation.ts'
import { optionNamesOf, type SpecializedRaft } from './SpecializedRaft.ts'

interface LoadedRaft {
  readonly specification: Specification
  readonly core: string
}

const loadRaft = ({ module, core }: SpecializedRaft): LoadedRaft => ({
  core,
  specification: loadSpecification({
    read: (name) => (name === 'Raft' ? module : undefined),
    root: 'Raft',
    config: { file: 'Raft.cfg', text: fullRaft.configuration },
  }),
})

/**
 * Returns false if specialization removed something that the attempt needs: an action of a disabled
 * option, or the nonvoters of a cluster without membership changes.
 */
const canExplain = (
  { specification }: LoadedRaft,
  { action, constants }: AttemptedAction,
): boolean =>
  specification.definitions.has(action.action) &&
  (constants.initialVoters.length === constants.servers.length ||
    specification.constants.some(({ name }) => name === 'InitialVoters'))

/**
 * Returns a function that explains an action. Like the lessons, it uses Raft specialized to the
 * cluster's options. It falls back to the full specification.
 *
 * @param raftWith resolves to Raft with exactly these options, or to undefined if there is none
 */
export const createExplainer = (
  raftWith: (options: readonly string[]) => Promise<SpecializedRaft | undefined>,
) => {
  const cache = new Map<string, Promise<LoadedRaft | undefined>>()
  const load = (options: readonly string[]): Promise<LoadedRaft | undefined> => {
    const key = options.join()
    const loaded = cache.get(key) ?? raftWith(options).then((raft) => raft && loadRaft(raft))
    cache.set(key, loaded)
    return loaded
  }
  return async (attempt: AttemptedAction): Promise<ActionExplanation> => {
    const { constants, cluster, action } = attempt
    const options = optionNamesOf(constants)
    const settings = { ...constants, options }
    const [raft, unspecialized] = await Promise.all([load(options), raftSpecification(fullRaft)])
    const full = createSpecCache(unspecialized)(settings)
    const isSpecialized = raft !== undefined && canExplain(raft, attempt)
    const spec = isSpecialized ? createSpecCache(raft.specification)(settings) : full
    const { specification, interner } = spec
    // Use the trace checker's name mapping, which accepts any string as a client command.
    const atoms = { ...atomsOf(full.specification, interner), ...namesInTraces(interner) }
    const projection = projectionOf(atoms, interner)
    const variables = projection.alpha(cluster)
    const message = 'm' in action ? projection.alphaMessage(action.m) : false
    const explanation = explainAction({
      spec,
      action: action.action,
      args: alphaArguments(action, atoms, message),
      state: specification.variables.map(({ name }) => variables[name as keyof SpecVariables]),
    })
    return { ...explanation, ...(isSpecialized && { specialized: { options, core: raft.core } }) }
  }
}
