/** Derives mutants of `spec/Principles.tla` in which a guard always holds. */
import { RAFT } from '../../scripts/proof/Signatures.ts'
import { load, type ModuleSource } from '../../scripts/proof/Translation.ts'
import type { Expr } from '../../src/tla/Embedding.ts'
import type { ProofMutant } from './ProofMutant.ts'

/**
 * The guards that the proof does not use, other than those marked "Leases". Each one keeps a step
 * well formed, or keeps it within the meaning of its action.
 */
const NOT_FOR_SAFETY: Readonly<Record<string, readonly string[]>> = {
  SendEntries: ['m.source = leader.server'],
  SendSnapshot: ['m.source = leader.server'],
  SendElectionMessage: [
    'm.type \\in {"PreVoteRequest", "PreVoteResponse"} \\/ m.term <= currentTerm[i]',
  ],
  Respond: ['m.term <= currentTerm[i]'],
  SetProgress: ['role[i] = "Leader"', 'j \\in Peers(i)'],
}

interface Guard {
  /** The definition and the guard's position in it, as in `Resign.1`. */
  readonly name: string
  /** The text of the module before the guard. */
  readonly before: string
  /** The text of the guard, with its line breaks and comments. */
  readonly text: string
  readonly isUsed: boolean
}

const isConjunction = (node: Expr): boolean =>
  node.kind === 'And' || (node.kind === 'Let' && isConjunction(node.body))

const guardsOf = (source: ModuleSource, module: string): readonly Guard[] => {
  const specification = load(source, RAFT)
  const lines = module.split('\n')
  const textBefore = (line: number, column: number): string =>
    [...lines.slice(0, line - 1), lines[line - 1]?.slice(0, column - 1)].join('\n')
  const isForLeases = ({ span }: Expr): boolean =>
    lines[span.line - 1]?.endsWith('* Leases') === true
  /** Returns the conjuncts that do not mention the next state, including those after a `=>`. */
  const conjuncts = (node: Expr): readonly Expr[] => {
    if (node.kind === 'Let') return conjuncts(node.body)
    if (node.kind === 'And') return node.items.flatMap(conjuncts)
    const conclusion = node.kind === 'Builtin' && node.operator === '=>' ? node.args[1] : undefined
    if (conclusion?.kind === 'And') return conjuncts(conclusion)
    return node.level < 2 ? [node] : []
  }
  return [...specification.definitions.values()]
    .filter((definition) => definition.module === 'Principles' && isConjunction(definition.body))
    .flatMap(({ name, body }) =>
      conjuncts(body).map((node, k) => {
        const { line, column, endLine, endColumn } = node.span
        const before = textBefore(line, column)
        const text = textBefore(endLine, endColumn).slice(before.length).trimEnd()
        return {
          name: `${name}.${k + 1}`,
          before,
          text,
          isUsed: !isForLeases(node) && NOT_FOR_SAFETY[name]?.includes(text) !== true,
        }
      }),
    )
}

/** Makes a guard true. It keeps its column and its words, so other conjuncts keep their names. */
const withoutGuard = (module: string, { before, text }: Guard): string => {
  const indent = ' '.repeat(before.length - before.lastIndexOf('\n') - 1)
  return `${before}(TRUE \\/ (\n${indent}${text}))${module.slice(before.length + text.length)}`
}

/** Returns a harmless mutant without all unused guards, and one mutant for each other guard. */
export const guardMutants = (source: ModuleSource): readonly ProofMutant[] => {
  const passage = source.read('Principles')?.text ?? ''
  const guards = guardsOf(source, passage)
  const without = (name: string, removed: readonly Guard[]): ProofMutant => ({
    name,
    module: 'Principles.tla',
    passage,
    replacement: removed.reduceRight(withoutGuard, passage),
  })
  const unused = guards.filter(({ isUsed }) => !isUsed)
  return [
    { ...without('UnusedGuards', unused), isHarmless: true },
    ...guards.filter(({ isUsed }) => isUsed).map((guard) => without(guard.name, [guard])),
  ]
}
