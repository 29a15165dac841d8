/**
 * `node callLibrary.js CHECKOUT FUNCTION FILE` calls a library function of a built checkout as a
 * user's program would, and exits with the code that the corresponding command has.
 */
import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { basename, resolve } from 'node:path'
import process from 'node:process'
import { pathToFileURL } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import type * as Check from '../../../src/report/checkTrace.ts'
import type * as Tla from '../../../src/tla/Tla.ts'

const [checkout = '.', name, file = ''] = process.argv.slice(2)

const locate = createRequire(resolve(checkout, 'package.json')).resolve
const load = (entry: string): Promise<unknown> => import(pathToFileURL(locate(entry)).href)

const checkTrace = async (): Promise<number> => {
  const library = (await load('raft-conformance/check')) as typeof Check
  const { verdict } = await library.checkTrace(await readFile(file, 'utf8'))
  return { passed: 0, failed: 1, unusable: 2, inconclusive: 3 }[verdict]
}

/** Explores a model `X.cfg`, whose only module is `X.tla`. */
const explore = async (): Promise<number> => {
  const library = (await load('raft-conformance/tla')) as typeof Tla
  const grammar = await library.loadGrammar({
    runtime: await readFile(locate('web-tree-sitter/web-tree-sitter.wasm')),
    tlaplus: await readFile(locate('raft-conformance/tree-sitter-tlaplus.wasm')),
  })
  const [root, moduleFile] = [basename(file, '.cfg'), file.replace(/cfg$/, 'tla')]
  const source = { file: moduleFile, text: await readFile(moduleFile, 'utf8') }
  const compiled = library.compile({
    grammar,
    root,
    read: (module) => (module === root ? source : undefined),
    config: { file, text: await readFile(file, 'utf8') },
  })
  const explored = E.flatMap(compiled, (spec) => library.explore(spec))
  if (E.isLeft(explored)) return 2
  return explored.right.outcome.ending._tag === 'Violated' ? 1 : 0
}

process.exitCode = await (name === 'explore' ? explore() : checkTrace())
