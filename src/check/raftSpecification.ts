import { loadSpecification, standardModules } from '../tla/Embedding.ts'
import type { ModuleText, Specification } from '../tla/Tla.ts'
import { checkedRaft, type RaftModel } from './RaftModel.ts'

const load = async ({ root, configuration }: RaftModel): Promise<Specification> => {
  const { default: parsed } = await import('#specification', { with: { type: 'json' } })
  const modules = new Map((parsed as readonly ModuleText[]).map((module) => [module.file, module]))
  return loadSpecification({
    // Skip the copies of standard modules that `spec/` ships for TLC. They would override the model
    // checker's faster built-in versions.
    read: (name) => (standardModules.has(name) ? undefined : modules.get(`spec/${name}.tla`)),
    root,
    config: { file: `${root}.cfg`, text: configuration },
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
