/** `npm run verify -- recovery` checks that clusters make progress again after faults. */
import { parseArgs } from 'node:util'
import { parseIntegerOption, printLine, reportError } from '../../../scripts/running/CommandLine.ts'
import { buildPorcupine } from '../../../scripts/running/Porcupine.ts'
import { describeModel, LARGE_MODELS, MEDIUM_MODELS, SMALL_MODELS } from './elections/Models.ts'
import { searchModel } from './elections/Search.ts'
import { livenessMutants, UNDETECTABLE } from './majority/livenessMutants.ts'
import { detectMutant, searchSeed, STATES_PER_SEED } from './majority/Search.ts'
import { runTrial } from './Trial.ts'

const DEFAULT_SEEDS = { runtime: 1250, majority: 6000, mutants: 600, elections: 0 }

const USAGE = `npm run verify -- recovery [runtime | majority | mutants | elections]... [--seeds N] [--first SEED]

Check that clusters make progress again after faults. With no names, runs all checks.

  runtime    Simulate clusters with the Node runtime's settings on slow links and disks. Each cluster
             must recover from random faults, and Porcupine must find its client history linearizable.
             All seeds lower snapshotEvery. Every fifth seed also lowers maxLogBytes and
             maxUnsyncedWrites. Requires Go. (${DEFAULT_SEEDS.runtime} seeds)
  majority   Run the core with random options and faults. From ${STATES_PER_SEED} states per seed, a quorum must make
             progress while the other servers stay down. (${DEFAULT_SEEDS.majority} seeds)
  mutants    Require that the majority check detects planted liveness bugs. (up to ${DEFAULT_SEEDS.mutants} seeds each)
  elections  Enumerate the logs that membership changes can produce in small clusters. Every quorum must
             be able to elect a leader. (no seeds)

  --seeds N      the number of consecutive seeds for each check
  --first SEED   the first seed (default: 1)

Exit code: 0 if all checks pass, 1 if any fail, 2 if the checks could not run.
`

const addCounts = (
  totals: Map<string, number>,
  counts: Iterable<readonly [string, number]>,
): void => {
  for (const [name, n] of counts) totals.set(name, (totals.get(name) ?? 0) + n)
}

const printTotals = (totals: ReadonlyMap<string, number>): void => {
  for (const name of [...totals.keys()].sort())
    printLine(`${String(totals.get(name)).padStart(9)} ${name}`)
}

const checkRuntime = async (seeds: readonly number[]): Promise<boolean> => {
  const checkHistory = await buildPorcupine()
  const totals = new Map<string, number>()
  let recovered = 0
  let linearizable = 0
  for (const seed of seeds) {
    const { failure, history, counts } = runTrial(seed)
    if (failure === null) recovered++
    else printLine(`✗ seed ${seed}: ${failure}`)
    const hasResults = history.some((operation) => operation.return !== null)
    const verdict = hasResults ? await checkHistory(history) : 'inconclusive'
    if (verdict === 'linearizable') linearizable++
    else printLine(`✗ seed ${seed}: the history is ${verdict}`)
    addCounts(totals, counts)
  }
  printTotals(totals)
  const runs = seeds.length
  printLine(`${recovered} of ${runs} recovered, ${linearizable} of ${runs} linearizable`)
  return recovered === runs && linearizable === runs
}

const checkMajority = (seeds: readonly number[]): boolean => {
  const totals = new Map<string, number>()
  let passed = 0
  for (const seed of seeds) {
    const { stuck, counts } = searchSeed(seed)
    if (stuck === null) passed++
    else printLine([`✗ seed ${seed}: ${stuck.goal}`, ...stuck.details].join('\n    '))
    addCounts(totals, counts)
  }
  printTotals(totals)
  printLine(`a quorum always made progress in ${passed} of ${seeds.length} seeds`)
  return passed === seeds.length
}

const checkMutants = (seeds: readonly number[]): boolean => {
  let passed = true
  for (const mutant of livenessMutants) {
    const { name } = mutant
    const found = detectMutant(mutant, seeds)
    const reason = UNDETECTABLE.get(name)
    if (found !== undefined) printLine(`✓ ${name}: in seed ${found.seed}, ${found.goal}`)
    else if (reason !== undefined) printLine(`- ${name}: not detected, because ${reason}`)
    else {
      printLine(`✗ ${name}: not detected (${mutant.describe})`)
      passed = false
    }
  }
  return passed
}

const checkElections = (): boolean => {
  let passed = true
  for (const model of [...SMALL_MODELS, ...MEDIUM_MODELS, ...LARGE_MODELS]) {
    const { states, deadEnd } = searchModel(model)
    if (deadEnd === null) printLine(`✓ ${describeModel(model)}: ${states} states`)
    else {
      printLine([`✗ ${describeModel(model)}: no live server can win`, ...deadEnd].join('\n    '))
      passed = false
    }
  }
  return passed
}

const CHECKS = [
  ['runtime', checkRuntime],
  ['majority', checkMajority],
  ['mutants', checkMutants],
  ['elections', checkElections],
] as const

/** Runs the selected checks and returns the exit code described in USAGE. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        seeds: { type: 'string' },
        first: { type: 'string', default: '1' },
        help: { type: 'boolean', short: 'h' },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const names = Object.keys(DEFAULT_SEEDS)
    const unknown = positionals.find((name) => !names.includes(name))
    if (unknown !== undefined)
      throw new Error(`unknown check ${unknown}; expected one of ${names.join(', ')}`)
    const first = parseIntegerOption('first', values.first, 0)
    let exitCode = 0
    for (const [name, check] of CHECKS) {
      if (positionals.length > 0 && !positionals.includes(name)) continue
      const length =
        values.seeds === undefined
          ? DEFAULT_SEEDS[name]
          : parseIntegerOption('seeds', values.seeds, 1)
      printLine(`${name}:`)
      if (!(await check(Array.from({ length }, (_, k) => first + k)))) exitCode = 1
    }
    return exitCode
  } catch (error) {
    return reportError(error)
  }
}
