/**
 * The program as the build has bundled it (`scripts/build/bundle.ts`): one script, and what V8 has compiled of it.
 * To find, parse and compile some hundred modules takes longer than to check a short trace.
 */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { Script } from 'node:vm'
import type { nodeIo } from './io/nodeIo.ts'
import type { main } from './program.ts'

export interface Program {
  readonly main: typeof main
  readonly nodeIo: typeof nodeIo
}

export const BUNDLE = new URL('../../bundle/program.js', import.meta.url)

/** Any other Node does without it. */
export const COMPILED = new URL(`${process.version}-${process.platform}-${process.arch}.v8`, BUNDLE)

/** @returns the program, and its script, which tells what has been compiled so far */
export const loadBundle = (): Program & { readonly script: Script } => {
  const script = new Script(readFileSync(BUNDLE, 'utf8'), {
    filename: BUNDLE.href,
    cachedData: existsSync(COMPILED) ? readFileSync(COMPILED) : undefined,
  })
  const link = script.runInThisContext() as (require: NodeJS.Require, url: URL) => Program
  return { ...link(createRequire(BUNDLE), BUNDLE), script }
}
