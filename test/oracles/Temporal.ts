/** Differential testing of liveness checking against TLC, on random specifications and formulas. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseTlcOutput } from '../../src/cli/explore/TlcOutput.ts'
import { verdictOf } from '../../src/report/Exploration.ts'
import type { Ending } from '../../src/tla/Tla.ts'
import { exploreModules } from '../tla/exploreModules.ts'
import { CONFIG, generateCases } from '../tla/temporal/Generated.ts'
import type { Case } from '../tla/temporal/Generated.ts'
import { printLine } from '../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory, run } from '../../scripts/running/Process.ts'
import type { OracleComparison, Task } from './Task.ts'

const BATCHES = 4
const BATCH_SIZE = 500
const MAX_SKIPPED = 10

const tlcEndings = (jar: string, cases: readonly Case[]): Promise<readonly Ending[]> =>
  withTemporaryDirectory(async (root) => {
    const directories = cases.map(({ text }, k) => {
      const directory = join(root, String(k))
      mkdirSync(directory)
      writeFileSync(join(directory, 'M.tla'), text)
      writeFileSync(join(directory, 'M.cfg'), CONFIG)
      return directory
    })
    const java = [
      '-XX:+UseSerialGC',
      '-XX:+DisableExplicitGC',
      '-XX:TieredStopAtLevel=1',
      `-Djava.io.tmpdir=${root}`,
      '-cp',
      jar,
    ]
    const { output } = await run('java', [...java, 'test/oracles/ManyModels.java', ...directories])
    const outputs = output.split('END OF MODEL')
    return cases.map((_, k) => parseTlcOutput(outputs[k] ?? '', 'M').ending)
  })

/** Returns the number of states in a lasso-shaped counterexample, or NaN if there is none. */
const lassoLength = (ending: Ending): number =>
  ending._tag === 'Violated' && 'loop' in ending.violation ? ending.violation.trace.length : NaN

/**
 * Returns the reason to disregard TLC's result, or undefined if there is none. TLC 2.18 cannot
 * handle a few of the formulas. Also, if the left side of a negated `~>` is a temporal formula, TLC
 * may report a counterexample that actually satisfies the property.
 */
const reasonToSkip = ({ isFairViolation }: Case, tlc: Ending): string | undefined => {
  if (tlc._tag === 'EvaluationError' && tlc.diagnostic.code === 'TLC2214')
    return 'TLC cannot handle the formula'
  if (tlc._tag !== 'Violated' || !('loop' in tlc.violation)) return undefined
  const { trace, loop } = tlc.violation
  const states = trace.map(({ variables }) => Number(variables[0]?.[1]))
  return isFairViolation({ states, loop: loop.to }) ? undefined : "TLC's counterexample is invalid"
}

const compareBatch = async (jar: string, seed: number): Promise<readonly OracleComparison[]> => {
  const cases = await generateCases(seed, BATCH_SIZE)
  const endings = await tlcEndings(jar, cases)
  const compared = cases.flatMap((testCase, k) => {
    const { text, kinds } = testCase
    const subject = `formula ${k} of seed ${seed}`
    const [ours, tlc] = [exploreModules({ M: text }, CONFIG).outcome.ending, endings[k] as Ending]
    const agrees = verdictOf(ours) === verdictOf(tlc) && verdictOf(ours) !== 'unusable'
    const reason = agrees ? undefined : reasonToSkip(testCase, tlc)
    if (reason !== undefined) {
      printLine(`  skipped ${subject}: ${reason}`)
      return []
    }
    return {
      subject,
      agrees,
      result: agrees ? verdictOf(ours) : `${JSON.stringify({ ours, tlc })}\n${text}`,
      kinds: kinds.map((kind) => `temporal: ${kind}`),
      sign: Math.sign(lassoLength(ours) - lassoLength(tlc)),
    }
  })
  if (compared.length < BATCH_SIZE - MAX_SKIPPED)
    throw new Error(
      `TLC gave a usable result for only ${compared.length} of ${BATCH_SIZE} formulas of seed ${seed}`,
    )
  const count = (wanted: number): number => compared.filter(({ sign }) => sign === wanted).length
  printLine(
    `  counterexamples: ${count(-1)} shorter than TLC's, ${count(0)} equally long, ${count(1)} longer`,
  )
  return compared
}

/**
 * Returns tasks that compare verdicts on batches of formulas. Counterexample lengths are only
 * reported, because neither model checker guarantees the shortest lasso.
 */
export const temporalTasks = (jar: string): readonly Task[] =>
  Array.from({ length: BATCHES }, (_, seed) => ({
    name: `generated temporal formulas, batch ${seed + 1}`,
    run: () => compareBatch(jar, seed),
  }))
