/**
 * `npm run verify -- mutants [NAME... | --every N] [--update]` runs mutation testing on all
 * mutants, the named ones, or every Nth one. It prints the result, depth, and duration of each
 * check in a fixed order. `--update` records the model that killed each mutant, so that later runs
 * try that model first. With N > 1, `--every` skips what the slow tests cover: trace validation,
 * and model checking for mutants whose counterexamples appear in the documentation.
 */
import { readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { Tinypool } from 'tinypool'
import { duration, plural } from '../../src/report/Format.ts'
import { type Check, checks } from './checks.ts'
import { killedBy, writeKilledBy } from './killedBy.ts'
import type { TimedResult } from './Worker.ts'
import { pages } from '../../scripts/pages.ts'
import { runBlockCommands } from '../../scripts/pages/Page.ts'
import { printLine, parseIntegerOption } from '../../scripts/running/CommandLine.ts'
import { runnableUrl } from '../../src/cli/io/PackagePaths.ts'

const WORKERS = 2

type CheckResult = Check & TimedResult

const showResult = ({ by, result }: CheckResult): string => {
  if (result._tag === 'Killed') {
    const unit = by === 'check' ? 'line' : 'depth'
    const depth = `${unit.padEnd(5)} ${String(result.depth).padStart(3)}`
    return `killed by ${by.padEnd(7)}  ${result.model.padEnd(18)}  ${depth}`
  }
  return (by === 'check' ? 'missed by check' : `SURVIVED ${by}`).padEnd(48)
}

/**
 * Formats one result. Column widths are fixed so that each line can be printed when it is ready.
 */
const lineOf = (completed: CheckResult, width: number): string => {
  const { mutant, of, result, milliseconds } = completed
  const time = duration(milliseconds).padStart(8)
  return `${mutant.padEnd(width)}  ${of.padEnd(13)}  ${showResult(completed)}  ${time}  ${result.detail}`.trimEnd()
}

const runAll = async (indices: readonly number[]): Promise<readonly CheckResult[]> => {
  const width = Math.max(...checks.map(({ mutant }) => mutant.length))
  const pool = new Tinypool({
    filename: runnableUrl('test/mutants/Worker.ts').href,
    name: 'runCheck',
    minThreads: WORKERS,
    maxThreads: WORKERS,
  })
  const running = indices.map((index) => pool.run(index) as Promise<TimedResult>)
  // Destroying the pool rejects the pending checks. Left unhandled, they would hide the first error.
  void Promise.allSettled(running)
  const completed: CheckResult[] = []
  try {
    for (const [k, index] of indices.entries()) {
      const check = checks[index]
      const ended = await running[k]
      if (check === undefined || ended === undefined) continue
      const one = { ...check, ...ended }
      printLine(lineOf(one, width))
      completed.push(one)
    }
  } finally {
    await pool.destroy()
  }
  return completed
}

const isKilled = ({ result }: CheckResult): boolean => result._tag === 'Killed'

const modelsOf = (
  completed: readonly CheckResult[],
  isOfRules: boolean,
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    completed.flatMap(({ mutant, of, by, result }) =>
      by === 'conform' && result._tag === 'Killed' && (of !== 'specification') === isOfRules
        ? [[mutant, result.model]]
        : [],
    ),
  )

const names = [...new Set(checks.map(({ mutant }) => mutant))]

/**
 * Returns the mutants whose counterexamples appear in the documentation. The slow tests already
 * model check these mutants.
 */
const mutantsShownInPages = (): readonly string[] =>
  pages()
    .flatMap((page) => runBlockCommands(readFileSync(page, 'utf8')))
    .flatMap((command) => /^npm run demo -- break (\w+)/.exec(command)?.[1] ?? [])

/**
 * Runs mutation testing. Returns exit code 1 if no check ran or a mutant survived, or else 0. A
 * mutant that only trace validation (`check`) misses does not count as a survivor.
 */
export const main = async (args: readonly string[]): Promise<number> => {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: {
      update: { type: 'boolean', default: false },
      every: { type: 'string', default: '1' },
    },
    allowPositionals: true,
  })
  const every = parseIntegerOption('every', values.every, 1)
  const isFullRun = positionals.length === 0 && every === 1
  const wanted = positionals.length > 0 ? positionals : names.filter((_, k) => k % every === 0)
  const explored = mutantsShownInPages()
  // Trace validation may miss a mutant, so it cannot fail this run. test/check/verdicts guards it instead.
  const isInSlowTests = ({ mutant, by }: Check): boolean =>
    by === 'check' || (by === 'explore' && explored.includes(mutant))
  const isWanted = (check: Check): boolean =>
    wanted.includes(check.mutant) && !(every > 1 && isInSlowTests(check))
  const completed = await runAll(checks.flatMap((check, index) => (isWanted(check) ? [index] : [])))
  const traceChecks = completed.filter(({ by }) => by === 'check')
  const requiredChecks = completed.filter(({ by }) => by !== 'check')
  const survivors = requiredChecks.filter((one) => !isKilled(one))
  const mutantCount = new Set(completed.map(({ mutant, of }) => `${mutant} ${of}`)).size
  const seen =
    traceChecks.length === 0
      ? ''
      : ` Trace validation detected ${String(traceChecks.filter(isKilled).length)} of ${plural(traceChecks.length, 'core mutant')}.`
  printLine(
    `\n${plural(mutantCount, 'mutant')}, ${plural(requiredChecks.length, 'check')}: ${String(requiredChecks.length - survivors.length)} killed, ${String(survivors.length)} survived.${seen}`,
  )
  if (values.update)
    writeKilledBy({
      rules: { ...(!isFullRun && killedBy.rules), ...modelsOf(completed, true) },
      specification: { ...(!isFullRun && killedBy.specification), ...modelsOf(completed, false) },
    })
  return survivors.length === 0 && requiredChecks.length > 0 ? 0 : 1
}
