#!/usr/bin/env node
/** The program. Nothing imports this module: importing it would run it. */
import { loadBundle, type Program } from './bundled.ts'
import { setV8Flags } from './v8Flags.ts'

const args = process.argv.slice(2)

/** Stacks and coverage speak of modules, and the threads of `conform` load them. */
const needsModules =
  args.includes('--debug') || Boolean(process.env['NODE_V8_COVERAGE']) || args[0] === 'conform'

const { main, nodeIo }: Program = needsModules
  ? { ...(await import('./program.ts')), ...(await import('./io/nodeIo.ts')) }
  : loadBundle()

setV8Flags()
process.exitCode = await main(args, nodeIo())
