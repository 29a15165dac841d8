/** Derives one mutant of `spec/Principles.tla` for each guard, in which that guard always holds. */
import { RAFT } from '../../scripts/proof/Signatures.ts'
import { load, type ModuleSource } from '../../scripts/proof/Translation.ts'
import { type Expr, sourceText } from '../../src/tla/Embedding.ts'
import type { ProofMutant } from './Mutants.ts'

/**
 * The guards that the proof does not use, other than those marked "Reads". Each one keeps a step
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
  MayStand: ['role[i] # "Leader"'],
}

/** Returns the conjuncts that do not mention the next state, looking into each implication. */
const guardsIn = (node: Expr): readonly Expr[] => {
  if (node.kind === 'Let') return guardsIn(node.body)
  if (node.kind === 'And') return node.items.flatMap(guardsIn)
  const conclusion = node.kind === 'Builtin' && node.operator === '=>' ? node.args[1] : undefined
  if (conclusion?.kind === 'And') return guardsIn(conclusion)
  return node.level < 2 ? [node] : []
}

const isConjunction = (node: Expr): boolean =>
  node.kind === 'And' || (node.kind === 'Let' && isConjunction(node.body))

/** Returns the mutants, each named after its definition and the guard's position: `Resign.1`. */
export const guardMutants = (source: ModuleSource): readonly ProofMutant[] => {
  const specification = load(source, RAFT)
  const lines = source.read('Principles')?.text.split('\n') ?? []
  return [...specification.definitions.values()]
    .filter(({ module, body }) => module === 'Principles' && isConjunction(body))
    .flatMap(({ name, body }) =>
      guardsIn(body).map(({ span }, k) => {
        const guard = sourceText(specification, span)
        const line = lines[span.line - 1] ?? ''
        // The passage starts with the module, so it occurs only once.
        const before = [...lines.slice(0, span.line - 1), line.slice(0, span.column - 1)].join('\n')
        return {
          name: `${name}.${k + 1}`,
          module: 'Principles.tla',
          passage: before + guard,
          // The guard keeps its column and its words, so the other conjuncts keep their names.
          replacement: `${before}TRUE \\/ (\n${' '.repeat(span.column - 1)}${guard})`,
          isHarmless: line.endsWith('\\* Reads') || NOT_FOR_SAFETY[name]?.includes(guard) === true,
        }
      }),
    )
}
