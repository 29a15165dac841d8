import type { ScenarioLoader } from '../Address.ts'

/** Loads the list of files on demand too, because the tour and most links need none of them. */
export const loadScenario: ScenarioLoader = async (name) =>
  (await import('./ScenarioFiles.ts')).loaders.get(name)?.()
