import { registerHooks, type ResolveHookSync } from 'node:module'
import { chargeTo } from '../running/Costs.ts'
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
 * @param onlySlow those of the files whose other tests the quick tier runs in full
 */
export const runBatch = async (
  root: URL,
  batch: string,
  files: readonly string[],
  onlySlow: readonly string[],
): Promise<void> => {
  registerHooks({ resolve: redirectAva })
  const loaded = []
  for (const file of files) {
    const { href } = new URL(file, root)
    const charge = (): void => chargeTo(href)
    charge()
    await import(href)
    const tests = deferredTests.splice(0).filter(({ isSlow }) => isSlow || !onlySlow.includes(file))
    if (tests.length === 0) throw new Error(`${file} declares no test`)
    loaded.push({ prefix: titlePrefix(batch, file), charge, tests })
  }
  // A later declaration would never run, so make it throw.
  Object.freeze(deferredTests)
  for (const declare of Object.freeze(deferredHooks)) declare()
  for (const { prefix, charge, tests } of loaded)
    for (const { declare } of tests) declare(prefix, charge)
}
