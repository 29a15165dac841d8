/** Temporal formulas over specifications that are drawn at random: our verdict and TLC's. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseTlcOutput } from '../../src/cli/explore/TlcOutput.ts'
import { verdictOf } from '../../src/report/Exploration.ts'
import type { Ending } from '../../src/tla/Tla.ts'
import { explored } from '../tla/explored.ts'
import { CONFIG, drawCases } from '../tla/temporal/Generated.ts'
import type { Case } from '../tla/temporal/Generated.ts'
import { say } from '../../scripts/running/CommandLine.ts'
import { inTemporaryFolder, run } from '../../scripts/running/Process.ts'
import type { Judgement, Task } from './Task.ts'

const PARTS = 4
const AT_ONCE = 500
const MOST_UNJUDGED = 10

const endingsOfTlc = (jar: string, cases: readonly Case[]): Promise<readonly Ending[]> =>
  inTemporaryFolder(async (root) => {
    const folders = cases.map(({ text }, k) => {
      const folder = join(root, String(k))
      mkdirSync(folder)
      writeFileSync(join(folder, 'M.tla'), text)
      writeFileSync(join(folder, 'M.cfg'), CONFIG)
      return folder
    })
    const java = [
      '-XX:+UseSerialGC',
      '-XX:+DisableExplicitGC',
      '-XX:TieredStopAtLevel=1',
      `-Djava.io.tmpdir=${root}`,
      '-cp',
      jar,
    ]
    const { output } = await run('java', [...java, 'test/oracles/ManyModels.java', ...folders])
    const outputs = output.split('END OF MODEL')
    return cases.map((_, k) => parseTlcOutput(outputs[k] ?? '', 'M').ending)
  })

/** NaN where there is no lasso. */
const lassoLength = (ending: Ending): number =>
  ending._tag === 'Violated' && 'loop' in ending.violation ? ending.violation.trace.length : NaN

/**
 * TLC 2.18 refuses a few of the formulas, and where a temporal formula stands on the left of a
 * negated `~>` it may give a lasso that, by the definitions, satisfies the property.
 */
const faultOfTlc = ({ isAgainst }: Case, tlc: Ending): string | undefined => {
  if (tlc._tag === 'EvaluationError' && tlc.diagnostic.code === 'TLC2214') return 'TLC refuses it'
  if (tlc._tag !== 'Violated' || !('loop' in tlc.violation)) return undefined
  const { trace, loop } = tlc.violation
  const states = trace.map(({ variables }) => Number(variables[0]?.[1]))
  return isAgainst({ states, loop: loop.to }) ? undefined : "TLC's lasso is no counterexample"
}

const judgePart = async (jar: string, seed: number): Promise<readonly Judgement[]> => {
  const cases = drawCases(seed, AT_ONCE)
  const endings = await endingsOfTlc(jar, cases)
  const judged = cases.flatMap((drawn, k) => {
    const { text, kinds } = drawn
    const subject = `formula ${k} of seed ${seed}`
    const [ours, tlc] = [explored({ M: text }, CONFIG).outcome.ending, endings[k] as Ending]
    const agrees = verdictOf(ours) === verdictOf(tlc) && verdictOf(ours) !== 'unusable'
    const fault = agrees ? undefined : faultOfTlc(drawn, tlc)
    if (fault !== undefined) {
      say(`  not judged: ${subject}: ${fault}`)
      return []
    }
    return {
      subject,
      agrees,
      answer: agrees ? verdictOf(ours) : `${JSON.stringify({ ours, tlc })}\n${text}`,
      kinds: kinds.map((kind) => `temporal: ${kind}`),
      sign: Math.sign(lassoLength(ours) - lassoLength(tlc)),
    }
  })
  if (judged.length < AT_ONCE - MOST_UNJUDGED)
    throw new Error(`TLC judged only ${judged.length} formulas of seed ${seed}`)
  const count = (wanted: number): number => judged.filter(({ sign }) => sign === wanted).length
  say(`  lassos: ${count(-1)} shorter than TLC's, ${count(0)} as long, ${count(1)} longer`)
  return judged
}

/** The same verdicts. Neither engine promises the shortest lasso: their lengths are only told. */
export const temporalTasks = (jar: string): readonly Task[] =>
  Array.from({ length: PARTS }, (_, seed) => ({
    name: `generated temporal formulas, part ${seed + 1}`,
    run: () => judgePart(jar, seed),
  }))
