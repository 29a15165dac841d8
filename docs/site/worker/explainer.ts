/** Evaluates an action of the specification in the state of a playground cluster. */
import { createSpecCache, fullRaft } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { alphaArguments } from '../../../src/conform/transitions/Bindings.ts'
import { atomsOf, namesInTraces } from '../../../src/mapping/Atoms.ts'
import { projectionOf, type SpecVariables } from '../../../src/mapping/Projection.ts'
import { loadSpecification } from '../../../src/tla/Embedding.ts'
import type { ModuleText, Specification } from '../../../src/tla/Tla.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'
import type { AttemptedAction } from '../playground/AttemptedAction.ts'
import { type ActionExplanation, explainAction } from './ActionExplanation.ts'

const BASIC_CONFIG = 'SPECIFICATION Spec CONSTANTS Server = {} Value = {} Nil = Nil'

const loadBasicRaft = (syntax: string): Specification =>
  loadSpecification({
    read: (name) => (name === 'Raft' ? (JSON.parse(syntax) as ModuleText) : undefined),
    root: 'Raft',
    config: { file: 'Raft.cfg', text: BASIC_CONFIG },
  })

/**
 * Returns a function that explains an action. Like the lessons, it uses basic Raft for a cluster
 * without options. Any other cluster needs the full specification.
 *
 * @param basicSyntax the parsed module of basic Raft, as the JSON text that the build writes
 */
export const createExplainer = (basicSyntax: string) => {
  const basicRaftFor = createSpecCache(loadBasicRaft(basicSyntax))
  return async ({ constants, cluster, action }: AttemptedAction): Promise<ActionExplanation> => {
    const options = OPTIONS.filter((name) => constants.options[name])
    const settings = { ...constants, options }
    const full = createSpecCache(await raftSpecification(fullRaft))(settings)
    const allVote = constants.initialVoters.length === constants.servers.length
    const basic = options.length === 0 && allVote ? basicRaftFor(settings) : undefined
    const spec = basic?.specification.definitions.has(action.action) === true ? basic : full
    const { specification, interner } = spec
    // Use the trace checker's name mapping, which accepts any string as a client command.
    const atoms = { ...atomsOf(full.specification, interner), ...namesInTraces(interner) }
    const projection = projectionOf(atoms, interner)
    const variables = projection.alpha(cluster)
    const message = 'm' in action ? projection.alphaMessage(action.m) : false
    return explainAction({
      spec,
      action: action.action,
      args: alphaArguments(action, atoms, message),
      state: specification.variables.map(({ name }) => variables[name as keyof SpecVariables]),
    })
  }
}
