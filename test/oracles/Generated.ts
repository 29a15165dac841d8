/**
 * Differential testing on randomly generated specifications. The built-in model checker, with and
 * without memoization, must report the same state counts as TLC.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { checkGenerated, constrained } from '../tla/generated/Results.ts'
import type { GeneratedResult, GeneratedCounts } from '../tla/generated/Results.ts'
import { choices, joined, specification } from '../tla/generated/Specifications.ts'
import type { Choices } from '../tla/generated/Specifications.ts'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { tlcResult } from './Explorations.ts'
import type { OracleComparison, Task } from './Task.ts'

const SPECIFICATIONS = 3000
/** The number of specifications combined into one module, to amortize TLC's startup time. */
const BATCH_SIZE = 100

interface Case {
  readonly subject: string
  readonly choices: Choices
  readonly result: GeneratedResult
}

const show = ({ generated, distinct, depth }: GeneratedCounts): string =>
  `${String(generated)} generated, ${String(distinct)} distinct, depth ${String(depth)}`

/** Returns the counts to expect when several specifications are combined into one module. */
const total = (all: readonly GeneratedCounts[]): GeneratedCounts =>
  all.reduce((sum, { generated, distinct, depth }) => ({
    generated: sum.generated + generated,
    distinct: sum.distinct + distinct,
    depth: Math.max(sum.depth, depth),
  }))

const runBatchOnTlc = (jar: string, cases: readonly Case[]): Promise<string> =>
  withTemporaryDirectory(async (directory) => {
    const job = { spec: join(directory, 'Generated.tla'), config: join(directory, 'Generated.cfg') }
    writeFileSync(job.spec, joined(cases.map((each) => each.choices)))
    writeFileSync(job.config, constrained)
    const result = await tlcResult(jar, { ...job, libraries: [] })
    return result.verdict === 'holds' ? show(result) : result.verdict
  })

const agreement = ({ subject, result }: Case): OracleComparison => ({
  subject,
  agrees: true,
  result: result.isSafe ? 'holds' : 'is violated',
  kinds: (result.counts.distinct > 1 ? ['multiple states', ...result.constructs] : []).map(
    (kind) => `generated: ${kind}`,
  ),
})

/**
 * Compares a batch's total state counts with TLC's. On a mismatch, bisects the batch to find the
 * specifications whose counts differ.
 */
const compareCases = async (
  jar: string,
  cases: readonly Case[],
): Promise<readonly OracleComparison[]> => {
  const [first] = cases
  if (first === undefined) return []
  const ours = show(total(cases.map(({ result }) => result.counts)))
  const tlc = await runBatchOnTlc(jar, cases)
  if (ours === tlc) return cases.map(agreement)
  if (cases.length === 1) {
    const result = `built-in: ${ours}; TLC: ${tlc}\n${specification(first.choices)}`
    return [{ subject: first.subject, agrees: false, result }]
  }
  const half = Math.ceil(cases.length / 2)
  return [
    ...(await compareCases(jar, cases.slice(0, half))),
    ...(await compareCases(jar, cases.slice(half))),
  ]
}

const compareBatch = async (jar: string, seed: number): Promise<readonly OracleComparison[]> => {
  const cases: Case[] = []
  const failures: OracleComparison[] = []
  const samples = await fc.sample(choices, { seed, numRuns: BATCH_SIZE })
  for (const [k, sample] of samples.entries()) {
    const subject = `specification ${String(k)} of seed ${String(seed)}`
    const result = await checkGenerated(sample)
    if (result._tag === 'Left') failures.push({ subject, agrees: false, result: result.left })
    else cases.push({ subject, choices: sample, result: result.right })
  }
  return [...failures, ...(await compareCases(jar, cases))]
}

/**
 * Returns one task per batch of specifications. Each specification's invariant serves as a state
 * constraint, so the counts also depend on how the invariant is evaluated.
 */
export const generatedTasks = (jar: string): readonly Task[] =>
  Array.from({ length: SPECIFICATIONS / BATCH_SIZE }, (_, seed) => ({
    name: `generated specifications, batch ${String(seed + 1)}`,
    run: () => compareBatch(jar, seed),
  }))
