import { loadSpecification, standardModules } from '../tla/Embedding.ts'
import type { ModuleText, Specification } from '../tla/Tla.ts'
import { checkedRaft, type RaftModel } from './RaftMachine.ts'

const load = async ({ root, configuration }: RaftModel): Promise<Specification> => {
  const { default: parsed } = await import('#specification', { with: { type: 'json' } })
  const modules = new Map((parsed as readonly ModuleText[]).map((module) => [module.file, module]))
  return loadSpecification({
    // What is there for a TLC that lacks it would win over the engine's own, which is faster.
    read: (name) => (standardModules.has(name) ? undefined : modules.get(`spec/${name}.tla`)),
    root,
    config: { file: `${root}.cfg`, text: configuration },
  })
}

const loaded = new Map<RaftModel, Promise<Specification>>()

/**
 * The specification that traces are held to, as the build has parsed it (`scripts/build`). Its
 * constants are still to be given by a trace's header.
 *
 * @param model another one than `check` has
 */
export const raftSpecification = (model: RaftModel = checkedRaft): Promise<Specification> => {
  const known = loaded.get(model) ?? load(model)
  loaded.set(model, known)
  return known
}
