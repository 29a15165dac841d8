/**
 * Loads the single-file bundle and the V8 code cache that `scripts/build/bundle.ts` produces. The
 * bundle shortens startup, because loading hundreds of separate modules takes longer than checking
 * a short trace.
 */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { Script } from 'node:vm'
import type { exitOnWriteErrors, nodeIo } from './io/nodeIo.ts'
import type { main, workerMain } from './program.ts'

export interface Program {
  readonly main: typeof main
  readonly workerMain: typeof workerMain
  readonly nodeIo: typeof nodeIo
  readonly exitOnWriteErrors: typeof exitOnWriteErrors
}

export const BUNDLE = new URL('../../bundle/program.js', import.meta.url)

/**
 * Returns the URL of a V8 code cache. On another Node.js version or platform, no such file exists, and
 * the program runs without a cache. Workers have their own, because they start after `setV8Flags`.
 */
export const codeCacheOf = (thread: 'main' | 'worker'): URL =>
  new URL(`${thread}-${process.version}-${process.platform}-${process.arch}.v8`, BUNDLE)

/**
 * Evaluates the bundle and returns its exports. Also returns the compiled script, from which the
 * build creates the code cache.
 */
export const loadBundle = (
  thread: 'main' | 'worker' = 'main',
): Program & { readonly script: Script } => {
  const cache = codeCacheOf(thread)
  const script = new Script(readFileSync(BUNDLE, 'utf8'), {
    filename: BUNDLE.href,
    cachedData: existsSync(cache) ? readFileSync(cache) : undefined,
  })
  const link = script.runInThisContext() as (require: NodeJS.Require, url: URL) => Program
  return { ...link(createRequire(BUNDLE), BUNDLE), script }
}
