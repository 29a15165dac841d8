/**
 * What the build does after the compiler: lays the grammar of TLA+ beside the program, so that who
 * installs this package needs neither the grammar's package nor its build scripts, and parses the
 * specification once and for all, which takes a hundred times as long as reading what comes out.
 */
import { createHash } from 'node:crypto'
import { copyFileSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readGrammar } from '../../src/cli/spec/grammar.ts'
import { parseModule } from '../../src/tla/Embedding.ts'

const PACKAGE = 'node_modules/@tlaplus/tree-sitter-tlaplus'
const WASM = 'tree-sitter-tlaplus.wasm'
const SHA256 = '40e066a8cf25a4415dbb5340bb401c80aa96837d05ee2710b00ae951b046b22c'

const actual = createHash('sha256')
  .update(readFileSync(join(PACKAGE, WASM)))
  .digest('hex')
if (actual !== SHA256)
  throw new Error(`${join(PACKAGE, WASM)} has sha256 ${actual}, expected ${SHA256}`)
mkdirSync('build/grammar', { recursive: true })
for (const name of [WASM, 'LICENSE']) copyFileSync(join(PACKAGE, name), join('build/grammar', name))

/** Half of all the text, and no trace is held to them. */
const OF_MODELS = ['Promises.tla', 'Safety.tla', 'TraceRaft.tla']

const grammar = await readGrammar()
const modules = readdirSync('spec')
  .filter((name) => name.endsWith('.tla') && !OF_MODELS.includes(name))
  .map((name) => ({ file: `spec/${name}`, text: readFileSync(join('spec', name), 'utf8') }))
  .map((source) => ({ ...source, syntax: parseModule(grammar, source) }))
mkdirSync('build/spec', { recursive: true })
writeFileSync('build/spec/syntax.json', JSON.stringify(modules))
