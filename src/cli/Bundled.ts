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
 * The URL of the V8 code cache. On another Node.js version or platform, no such file exists, and
 * the program runs without a cache.
 */
export const CODE_CACHE = new URL(
  `${process.version}-${process.platform}-${process.arch}.v8`,
  BUNDLE,
)

/**
 * Evaluates the bundle and returns its exports. Also returns the compiled script, from which the
 * build creates the code cache.
 */
export const loadBundle = (): Program & { readonly script: Script } => {
  const script = new Script(readFileSync(BUNDLE, 'utf8'), {
    filename: BUNDLE.href,
    cachedData: existsSync(CODE_CACHE) ? readFileSync(CODE_CACHE) : undefined,
  })
  const link = script.runInThisContext() as (require: NodeJS.Require, url: URL) => Program
  return { ...link(createRequire(BUNDLE), BUNDLE), script }
}
