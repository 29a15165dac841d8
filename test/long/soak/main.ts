/**
 * `npm run verify -- soak` simulates many seeds with faults and clients. For each seed, it checks
 * the trace for safety and strict conformance, and the client history for linearizability.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { plural } from '../../../src/report/Format.ts'
import { readHistory } from '../../oracles/HistoryFile.ts'
import { hasGo, buildPorcupine } from '../../../scripts/running/Porcupine.ts'
import { printLine, reportError, parseIntegerOption } from '../../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory, run } from '../../../scripts/running/Process.ts'
import { simulateArguments } from './Soak.ts'

const USAGE = `npm run verify -- soak [--seeds N] [--first N] [--steps N]

Simulate clusters with faults, snapshots, membership changes, and clients, and check each trace.
If Go is installed, also check each client history for linearizability with Porcupine.

  --seeds N   number of seeds (default: 100)
  --first N   first seed (default: 1)
  --steps N   steps per seed (default: 5000)

Exit code: 0 if every seed passes, 1 if any seed fails, 2 if the test could not run.
`

const PROGRAM = join('build', 'src', 'cli', 'bin.js')

type HistoryChecker = Awaited<ReturnType<typeof buildPorcupine>> | null

/** Simulates and checks one seed. Returns a description of the failure, or null if it passes. */
const checkSeed = async (
  seed: number,
  steps: number,
  checkHistory: HistoryChecker,
  directory: string,
) => {
  const trace = join(directory, 'run.ndjson')
  const history = join(directory, 'run.history.ndjson')
  const files = ['--out', trace, '--history', history]
  const simulated = await run(process.execPath, [
    PROGRAM,
    'simulate',
    ...simulateArguments(seed, steps),
    ...files,
  ])
  if (simulated.status !== 0) return `simulate: ${simulated.output}`
  const checked = await run(process.execPath, [PROGRAM, 'check', '--strict', trace])
  if (checked.status !== 0) return `check: ${checked.output}`
  // Parse the history even without Porcupine, so that a run with no completed operation fails.
  const operations = readHistory(history, readFileSync(history, 'utf8'))
  const verdict = checkHistory === null ? 'linearizable' : await checkHistory(operations)
  return verdict === 'linearizable' ? null : `Porcupine: ${verdict}`
}

/**
 * Like `checkSeed`, but returns any exception as a failure description, so that the remaining seeds
 * still run.
 */
const runSeed = async (
  seed: number,
  steps: number,
  checkHistory: HistoryChecker,
): Promise<string | null> => {
  try {
    return await withTemporaryDirectory((directory) =>
      checkSeed(seed, steps, checkHistory, directory),
    )
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

/** Returns the shell commands that reproduce a seed's run. */
const rerunCommand = (seed: number, steps: number): string =>
  [
    `raft-conformance simulate ${simulateArguments(seed, steps).join(' ')} --out run.ndjson --history run.history.ndjson`,
    'raft-conformance check --strict run.ndjson',
    'npm run verify -- oracles run.history.ndjson',
  ].join(' && ')

/**
 * Runs `seeds` consecutive seeds, starting at `first`. Returns 0 if all pass, and 1 otherwise.
 *
 * @param checkHistory the linearizability checker, or null to skip that check with a warning
 * @param print receives each line of output
 */
export const soak = async (
  first: number,
  seeds: number,
  steps: number,
  checkHistory: HistoryChecker,
  print = printLine,
): Promise<number> => {
  if (checkHistory === null)
    print('Go is not installed, so histories are NOT checked for linearizability')
  let failed = 0
  for (let seed = first; seed < first + seeds; seed++) {
    const problem = await runSeed(seed, steps, checkHistory)
    if (problem === null) {
      print(`✓ seed ${String(seed)}`)
      continue
    }
    failed += 1
    print(`✗ seed ${String(seed)}: ${problem}\n  rerun: ${rerunCommand(seed, steps)}`)
  }
  print(
    `${plural(seeds - failed, 'seed')} passed, ${String(failed)} failed (${plural(steps, 'step')} per seed)`,
  )
  return failed === 0 ? 0 : 1
}

/** Runs the soak test and returns the exit code described in USAGE. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        help: { type: 'boolean', short: 'h' },
        seeds: { type: 'string', default: '100' },
        first: { type: 'string', default: '1' },
        steps: { type: 'string', default: '5000' },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const { seeds, first, steps } = values
    const numbers = [
      parseIntegerOption('first', first, 0),
      parseIntegerOption('seeds', seeds, 1),
      parseIntegerOption('steps', steps, 1),
    ] as const
    return await soak(...numbers, (await hasGo()) ? await buildPorcupine() : null)
  } catch (error) {
    return reportError(error)
  }
}
