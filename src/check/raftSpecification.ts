import { MODEL_CONSTANTS_FILE } from '../mapping/ModelConstants.ts'
import { loadSpecification } from '../tla/Embedding.ts'
import type { ModuleText, Specification } from '../tla/Tla.ts'
import { checkedRaft, type RaftModel } from './RaftModel.ts'

const load = async ({ root, configuration }: RaftModel): Promise<Specification> => {
  const { default: parsed } = await import('#specification', { with: { type: 'json' } })
  const modules = new Map((parsed as readonly ModuleText[]).map((module) => [module.file, module]))
  return loadSpecification({
    read: (name) => modules.get(`spec/${name}.tla`),
    root,
    config: { file: MODEL_CONSTANTS_FILE, text: configuration },
  })
}

const loaded = new Map<RaftModel, Promise<Specification>>()

/**
 * Returns the Raft specification, loaded once per model from the syntax trees that `scripts/build`
 * generates. Use `compileRaftSpec` to set its constants from a trace header.
 */
export const raftSpecification = (model: RaftModel = checkedRaft): Promise<Specification> => {
  const known = loaded.get(model) ?? load(model)
  loaded.set(model, known)
  return known
}
