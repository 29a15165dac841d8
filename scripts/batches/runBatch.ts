import { registerHooks, type ResolveHookSync } from 'node:module'
import { deferredHooks, deferredTests } from './DeferredAva.ts'

/** Resolves `import 'ava'` to `DeferredAva`. */
const redirectAva: ResolveHookSync = (specifier, context, next) =>
  next(specifier === 'ava' ? new URL('DeferredAva.js', import.meta.url).href : specifier, context)

/** Returns "raft › Log › " for raft/Log.test.js. Omits the name of the batch, which ava adds. */
const titlePrefix = (batch: string, file: string): string =>
  file
    .replace(/\.test\.js$/, '')
    .split('/')
    .filter((name, k) => k > 0 || name !== batch)
    .map((name) => `${name} › `)
    .join('')

/**
 * Loads test files into this ava worker, and runs their tests one after another. Throws if a file
 * fails to load or declares no test.
 *
 * @param files paths relative to `root`
 */
export const runBatch = async (
  root: URL,
  batch: string,
  files: readonly string[],
): Promise<void> => {
  registerHooks({ resolve: redirectAva })
  const loaded = []
  for (const file of files) {
    await import(new URL(file, root).href)
    if (deferredTests.length === 0) throw new Error(`${file} declares no test`)
    loaded.push({ prefix: titlePrefix(batch, file), tests: deferredTests.splice(0) })
  }
  // A later declaration would never run, so make it throw.
  Object.freeze(deferredTests)
  for (const declare of Object.freeze(deferredHooks)) declare()
  for (const { prefix, tests } of loaded) for (const declare of tests) declare(prefix)
}
