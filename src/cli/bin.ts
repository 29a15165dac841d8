#!/usr/bin/env node
/** The entry point of the command-line tool. Importing this module runs the program. */
import { existsSync } from 'node:fs'
import { loadBundle, type Program } from './Bundled.ts'
import { setV8Flags } from './V8Flags.ts'

const args = process.argv.slice(2)

const isSource = import.meta.url.endsWith('.ts')

/** True in a checkout of the repository. An installed package can tell without any I/O. */
const isCheckout =
  !import.meta.url.endsWith('/node_modules/raft-conformance/build/src/cli/bin.js') &&
  (isSource || existsSync(new URL('../../../src/cli/bin.ts', import.meta.url)))

if (isCheckout) {
  const { staleBuild } = await import('./staleBuild.ts')
  const message = staleBuild(isSource ? 'spec' : 'bundle')
  if (message !== null) {
    const { EXIT_INVALID_INPUT } = await import('./ExitCode.ts')
    console.error(message)
    process.exit(EXIT_INVALID_INPUT)
  }
}

/**
 * True if the unbundled modules must be loaded. Stack traces and coverage reports should refer to
 * the original modules, and the worker threads of `conform` import them.
 */
const needsModules =
  isSource ||
  args.includes('--debug') ||
  Boolean(process.env['NODE_V8_COVERAGE']) ||
  args[0] === 'conform'

const { main, nodeIo, exitOnWriteErrors }: Program = needsModules
  ? { ...(await import('./program.ts')), ...(await import('./io/nodeIo.ts')) }
  : loadBundle()

setV8Flags()
exitOnWriteErrors()
process.exitCode = await main(args, nodeIo())
