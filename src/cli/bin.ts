#!/usr/bin/env node
/** The entry point of the command-line tool. Importing this module runs the program. */
import { loadBundle, type Program } from './Bundled.ts'
import { setV8Flags } from './V8Flags.ts'

const args = process.argv.slice(2)

/**
 * True if the unbundled modules must be loaded. Stack traces and coverage reports should refer to
 * the original modules, and the worker threads of `conform` import them.
 */
const needsModules =
  args.includes('--debug') || Boolean(process.env['NODE_V8_COVERAGE']) || args[0] === 'conform'

const { main, nodeIo }: Program = needsModules
  ? { ...(await import('./program.ts')), ...(await import('./io/nodeIo.ts')) }
  : loadBundle()

setV8Flags()
process.exitCode = await main(args, nodeIo())
