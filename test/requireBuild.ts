import { staleBuild } from '../src/cli/staleBuild.ts'

/** Throws if a directory of `build` is stale. A fresh bundle implies that `src` is compiled. */
export const requireBuild = (output: 'bundle' | 'spec'): void => {
  const message = staleBuild(output)
  if (message !== null) throw new Error(message)
}
