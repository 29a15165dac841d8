/**
 * `npm run verify -- soak`: many seeds, each simulated with faults, clients and whatever its options bring,
 * then checked, and its history judged. What fails is told with the commands that show it again.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { readHistory } from '../../oracles/HistoryFile.ts'
import { hasGo, porcupine } from '../../oracles/Porcupine.ts'
import { say, unusable, wholeNumber } from '../../../scripts/running/CommandLine.ts'
import { inTemporaryFolder, run } from '../../../scripts/running/Process.ts'
import { argumentsOf } from './Soak.ts'

const USAGE = `npm run verify -- soak [--seeds N] [-- --first N] [-- --steps N]

Simulates clusters with faults, snapshots, changes of membership and clients, checks each trace,
and has Porcupine judge what the clients saw (with Go installed; without, it says so).

  --seeds N   how many seeds (100)
  --first N   the first of them (1)
  --steps N   steps of each run (5000)

Exit code 0 if all is well, 1 if a seed fails, 2 if nothing could be run.
`

const PROGRAM = join('build', 'src', 'cli', 'bin.js')

type Judge = Awaited<ReturnType<typeof porcupine>> | null

/** What is wrong with a seed; null: nothing. */
const judged = async (seed: number, steps: number, judge: Judge, folder: string) => {
  const trace = join(folder, 'run.ndjson')
  const history = join(folder, 'run.history.ndjson')
  const files = ['--out', trace, '--history', history]
  const simulated = await run(process.execPath, [
    ...[PROGRAM, 'simulate', ...argumentsOf(seed, steps), ...files],
  ])
  if (simulated.status !== 0) return `simulate: ${simulated.output}`
  const checked = await run(process.execPath, [PROGRAM, 'check', trace])
  if (checked.status !== 0) return `check: ${checked.output}`
  // Read without a judge as well: a history that tells nothing is a failure everywhere.
  const operations = readHistory(history, readFileSync(history, 'utf8'))
  const verdict = judge === null ? 'linearizable' : await judge(operations)
  return verdict === 'linearizable' ? null : `Porcupine: ${verdict}`
}

/** Whatever goes wrong with a seed is told of that seed, and the next one is tried. */
const problemOf = async (seed: number, steps: number, judge: Judge): Promise<string | null> => {
  try {
    return await inTemporaryFolder((folder) => judged(seed, steps, judge, folder))
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

/** The commands that show a failure again. */
const again = (seed: number, steps: number): string =>
  [
    `raft-conformance simulate ${argumentsOf(seed, steps).join(' ')} --out run.ndjson --history run.history.ndjson`,
    'raft-conformance check run.ndjson',
    'npm run verify -- oracles run.history.ndjson',
  ].join(' && ')

/**
 * @param judge of histories; null: none, which is said
 * @param tell takes each line of what is found
 * @returns the exit code
 */
export const soak = async (
  first: number,
  seeds: number,
  steps: number,
  judge: Judge,
  tell = say,
): Promise<number> => {
  if (judge === null) tell('there is no Go here: histories are NOT judged')
  let failed = 0
  for (let seed = first; seed < first + seeds; seed++) {
    const problem = await problemOf(seed, steps, judge)
    if (problem === null) {
      tell(`✓ seed ${String(seed)}`)
      continue
    }
    failed += 1
    tell(`✗ seed ${String(seed)}: ${problem}\n  again: ${again(seed, steps)}`)
  }
  tell(`${String(seeds - failed)} seeds of ${String(steps)} steps passed, ${String(failed)} failed`)
  return failed === 0 ? 0 : 1
}

/** @returns the exit code */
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
      say(USAGE)
      return 0
    }
    const { seeds, first, steps } = values
    const numbers = [
      wholeNumber('first', first, 0),
      wholeNumber('seeds', seeds, 1),
      wholeNumber('steps', steps, 1),
    ] as const
    return await soak(...numbers, (await hasGo()) ? await porcupine() : null)
  } catch (error) {
    return unusable(error)
  }
}
