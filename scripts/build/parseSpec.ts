/**
 * The build step after compilation. Copies the TLA+ grammar into build/, so that users need neither
 * the grammar's package nor its install scripts. Also parses the specification and saves the syntax
 * trees, because loading them is much faster than parsing on every run.
 */
import { createHash } from 'node:crypto'
import { copyFileSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { parseModule } from '../../src/tla/Embedding.ts'

const PACKAGE = 'node_modules/@tlaplus/tree-sitter-tlaplus'
const WASM = 'tree-sitter-tlaplus.wasm'
const SHA256 = '40e066a8cf25a4415dbb5340bb401c80aa96837d05ee2710b00ae951b046b22c'

const actual = createHash('sha256')
  .update(readFileSync(join(PACKAGE, WASM)))
  .digest('hex')
if (actual !== SHA256)
  throw new Error(`${join(PACKAGE, WASM)} has SHA-256 checksum ${actual}, expected ${SHA256}`)
mkdirSync('build/grammar', { recursive: true })
for (const name of [WASM, 'LICENSE']) copyFileSync(join(PACKAGE, name), join('build/grammar', name))

/** Large modules that the trace checker never loads, and that are therefore not parsed here. */
const NOT_PREPARSED = ['SafetyRules.tla', 'Safety.tla', 'TraceRaft.tla']

const grammar = await readGrammar()
const parse = (file: string) => {
  const source = { file, text: readFileSync(file, 'utf8') }
  return { ...source, syntax: parseModule(grammar, source) }
}
const modules = readdirSync('spec')
  .filter((name) => name.endsWith('.tla') && !NOT_PREPARSED.includes(name))
  .map((name) => parse(`spec/${name}`))
mkdirSync('build/spec', { recursive: true })
// One character outside ASCII would make Node decode and parse the whole file more slowly.
const escape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
writeFileSync('build/spec/syntax.json', JSON.stringify(modules).replace(/[^ -~]/g, escape))
