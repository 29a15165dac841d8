/** `npm run verify -- recovery` simulates the host with the settings of the Node runtime. */
import { parseArgs } from 'node:util'
import { parseIntegerOption, printLine, reportError } from '../../../scripts/running/CommandLine.ts'
import { buildPorcupine } from '../../../scripts/running/Porcupine.ts'
import { runTrial } from './Trial.ts'

const USAGE = `npm run verify -- recovery [--seeds N] [--first SEED]

Simulate clusters with the Node runtime's settings on slow links and disks. Each cluster must recover
from random faults, and Porcupine must find its client history linearizable. Requires Go.
All seeds lower snapshotEvery. Every fifth seed also lowers maxLogBytes and maxUnsyncedWrites.

  --seeds N      the number of consecutive seeds to run (default: 1250)
  --first SEED   the first seed (default: 1)

Exit code: 0 if all seeds pass, 1 if any fail, 2 if the checks could not run.
`

const runSeeds = async (first: number, seeds: number): Promise<number> => {
  const checkHistory = await buildPorcupine()
  const totals = new Map<string, number>()
  let recovered = 0
  let linearizable = 0
  for (let seed = first; seed < first + seeds; seed++) {
    const { failure, history, counts } = runTrial(seed)
    if (failure === null) recovered++
    else printLine(`✗ seed ${seed}: ${failure}`)
    const hasResults = history.some((operation) => operation.return !== null)
    const verdict = hasResults ? await checkHistory(history) : 'inconclusive'
    if (verdict === 'linearizable') linearizable++
    else printLine(`✗ seed ${seed}: the history is ${verdict}`)
    for (const [name, n] of counts) totals.set(name, (totals.get(name) ?? 0) + n)
  }
  for (const name of [...totals.keys()].sort())
    printLine(`${String(totals.get(name)).padStart(9)} ${name}`)
  printLine(`${recovered} of ${seeds} recovered, ${linearizable} of ${seeds} linearizable`)
  return recovered === seeds && linearizable === seeds ? 0 : 1
}

/** Runs the selected seeds and returns the exit code described in USAGE. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        seeds: { type: 'string', default: '1250' },
        first: { type: 'string', default: '1' },
        help: { type: 'boolean', short: 'h' },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const first = parseIntegerOption('first', values.first, 0)
    return await runSeeds(first, parseIntegerOption('seeds', values.seeds, 1))
  } catch (error) {
    return reportError(error)
  }
}
