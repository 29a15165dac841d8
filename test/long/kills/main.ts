/**
 * `npm run verify -- kills [--kills 200]`
 *
 * Kills servers in each phase of writing a snapshot. Each round has a new cluster and one kill per phase.
 * Killing all servers at once counts as one kill.
 */
import { parseArgs } from 'node:util'
import {
  exitOnSignals,
  parseIntegerOption,
  printLine,
  printTableHeader,
  printTableRow,
  reportError,
} from '../../../scripts/running/CommandLine.ts'
import { count } from '../../../src/report/Format.ts'
import { PHASES } from '../table/Phases.ts'
import { type PlannedKill, planRound, runKills, VICTIMS } from './Kills.ts'

const runRounds = async (total: number): Promise<void> => {
  const performed: PlannedKill[] = []
  let writes = 0
  for (let round = 0; performed.length < total; round++) {
    const kills = planRound(round).slice(0, total - performed.length)
    writes += await runKills(kills)
    performed.push(...kills)
    printLine(`✓ ${performed.length} kills, ${count(writes)} acknowledged writes`)
  }
  printLine('')
  printTableHeader('Kills', ...VICTIMS)
  for (const phase of PHASES) {
    const kills = performed.filter((kill) => kill.phase === phase)
    const counts = VICTIMS.map((victim) => kills.filter((kill) => kill.victim === victim).length)
    printTableRow(phase, ...counts.map(String))
  }
  printLine('\nNo write was lost or repeated, and the traces pass check --strict.')
}

export const main = async (args: readonly string[]): Promise<number> => {
  const { values } = parseArgs({
    args: [...args],
    options: { kills: { type: 'string', default: '200' } },
  })
  exitOnSignals()
  try {
    await runRounds(parseIntegerOption('kills', values.kills, PHASES.length))
    return 0
  } catch (error) {
    return reportError(error)
  }
}
