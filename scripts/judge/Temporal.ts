/** Temporal formulas over specifications that are drawn at random: our verdict and TLC's. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseTlcOutput } from '../../src/cli/explore/TlcOutput.ts'
import { verdictOf } from '../../src/report/Exploration.ts'
import type { Ending } from '../../src/tla/Tla.ts'
import { explored } from '../../test/tla/explored.ts'
import { CONFIG, drawCases } from '../../test/tla/temporal/Generated.ts'
import type { Case } from '../../test/tla/temporal/Generated.ts'
import { say } from '../running/CommandLine.ts'
import { inTemporaryFolder, run } from '../running/Process.ts'
import type { Judgement, Task } from './Task.ts'

const PARTS = 4
const AT_ONCE = 500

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
    const { output } = await run('java', [...java, 'scripts/judge/ManyModels.java', ...folders])
    const outputs = output.split('END OF MODEL')
    return cases.map((_, k) => parseTlcOutput(outputs[k] ?? '', 'M').ending)
  })

/** NaN where there is no lasso. */
const lassoLength = (ending: Ending): number =>
  ending._tag === 'Violated' && 'loop' in ending.violation ? ending.violation.trace.length : NaN

const judgePart = async (jar: string, seed: number): Promise<readonly Judgement[]> => {
  const cases = drawCases(seed, AT_ONCE)
  const endings = await endingsOfTlc(jar, cases)
  const judged = cases.map(({ text, kinds }, k) => {
    const [ours, tlc] = [explored({ M: text }, CONFIG).outcome.ending, endings[k] as Ending]
    const agrees = verdictOf(ours) === verdictOf(tlc) && verdictOf(ours) !== 'unusable'
    return {
      subject: `formula ${k} of seed ${seed}`,
      agrees,
      answer: agrees ? verdictOf(ours) : `${JSON.stringify({ ours, tlc })}\n${text}`,
      kinds: kinds.map((kind) => `temporal: ${kind}`),
      sign: Math.sign(lassoLength(ours) - lassoLength(tlc)),
    }
  })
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
