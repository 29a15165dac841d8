/** Runs the model checker from JavaScript on a specification that is given as a string. */
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { compile, explore, loadGrammar } from 'raft-conformance/tla'

const readBytes = (file) => readFile(fileURLToPath(import.meta.resolve(file)))
const grammar = await loadGrammar({
  runtime: await readBytes('web-tree-sitter/web-tree-sitter.wasm'),
  tlaplus: await readBytes('raft-conformance/tree-sitter-tlaplus.wasm'),
})

const text = `
---- MODULE Counter ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Next == n < 3 /\\ n' = n + 1
Small == n < 3
====`

const compiled = compile({
  grammar,
  root: 'Counter',
  read: (module) => (module === 'Counter' ? { file: 'Counter.tla', text } : undefined),
  config: { file: 'Counter.cfg', text: 'INIT Init NEXT Next INVARIANT Small' },
})
if (compiled._tag === 'Left') throw new Error(compiled.left.message)

const explored = explore(compiled.right)
if (explored._tag === 'Left') throw new Error(explored.left.message)

const { generated, distinct, depth, ending } = explored.right.outcome
console.log(`${generated} generated, ${distinct} distinct, depth ${depth}`)
if (ending._tag === 'Violated')
  for (const { variables } of ending.violation.trace) console.log(variables.join(' '))
