/** Compares the versions of Raft that the lessons quote with the sources that they come from. */
import { readFileSync } from 'node:fs'
import { runInThisContext } from 'node:vm'
import * as O from 'fp-ts/lib/Option.js'
import ts from 'typescript'
import { actionsBetween } from '../../docs/site/playground/AttemptedAction.ts'
import { readUnits, type SyntaxNode } from '../../scripts/generate/fold/Tree.ts'
import { hasRule } from '../../src/mapping/Correspondence.ts'
import { type Rules, runRule } from '../../src/raft/Actions.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { play } from '../../src/sim/scenario/Run.ts'
import type { Grammar } from '../../src/tla/Tla.ts'

const shapeOf = ({ type, tokens, children }: SyntaxNode): string =>
  children.length === 0 ? tokens : `(${type} ${children.map(shapeOf).join(' ')})`

/** Returns the syntax tree of a TLA+ definition, without its layout. */
export const syntaxOf = (grammar: Grammar, definition: string): readonly string[] =>
  readUnits(grammar, 'M.tla', `---- MODULE M ----\n${definition}\n====`).map(({ node }) =>
    shapeOf(node),
  )

/** Compiles a specialized core, whose only import is `Option`. */
const rulesIn = (source: string): Rules => {
  const code = ts.transpile(source, {
    module: ts.ModuleKind.CommonJS,
    target: ts.ScriptTarget.ES2025,
  })
  const load = runInThisContext(`(exports, require) => { ${code}; return exports }`) as (
    exports: object,
    require: () => unknown,
  ) => Rules
  return load({}, () => O)
}

/** Returns the results of a specialized core and of the full core for each step of a scenario. */
export const stepsOfBoth = (source: string, options: readonly string[], scenario: string) => {
  const run = play(readFileSync(`traces/scenarios/${scenario}.scenario`, 'utf8'))
  if (run._tag === 'Left') throw new Error(run.left.message)
  const constants = { ...run.right[0].cluster.constants, options: optionsNamed(options) }
  const rules = rulesIn(source)
  return run.right
    .slice(1)
    .flatMap((moment, k) => actionsBetween(run.right[k] ?? moment, moment))
    .flatMap(({ action, cluster }) => {
      if (!hasRule(action)) return []
      const server = cluster.servers['m' in action ? action.m.dest : action.i]
      if (server === undefined || !Object.hasOwn(rules, action.action)) return []
      return {
        action: action.action,
        specialized: runRule(constants, server, action, rules),
        full: runRule(constants, server, action),
      }
    })
}
