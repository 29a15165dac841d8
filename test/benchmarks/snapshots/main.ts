/** `npm run verify -- snapshots` */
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
import { withTableCluster } from '../../long/table/Cluster.ts'
import { compareChecking } from './compareChecking.ts'
import { compareFreezing } from './compareFreezing.ts'
import { measureLargeState } from './LargeState.ts'

const USAGE = `Usage: npm run verify -- snapshots [OPTIONS]

Measures three processes with the default settings. With a large state, they take up to
2,000 writes per second until each has 50,000 writes and two snapshots on disk. Then the
leader saves a backup, and a new server joins. A second backup spans a change of leader, and must
restore whole. Last, a follower restarts from the journal that its second snapshot replaced.
Exits with 1 if this checkout has an election or a failed write, or the server does not join.

Every run first measures the cost of freezing states, and that of checking commands.

  --megabytes N     The size of the large state, or 0 to omit that run (default: 100)
  --rounds N        The runs that measure throughput with an empty state (default: 5)
  --baseline DIR    Another built checkout to compare with`

const CLIENTS = 200
const WARM_UP_WRITES = 20_000
const MEASURED_WRITES = 60_000

type Figures = Awaited<ReturnType<typeof measureLargeState>>

const ROWS: Readonly<Record<string, (figures: Figures) => number | undefined>> = {
  Writes: ({ steady }) => steady.writes,
  'Time (ms)': ({ steady }) => steady.elapsedMs,
  'Snapshots written by every server': ({ steady }) => steady.snapshots,
  Elections: ({ steady }) => steady.elections,
  'Failed writes': ({ steady }) => steady.failedWrites,
  'Longest pause (ms)': ({ steady }) => steady.longestPauseMs,
  'Backup: time (ms)': ({ backup }) => backup?.elapsedMs,
  'Backup: elections': ({ backup }) => backup?.elections,
  'Backup: longest pause (ms)': ({ backup }) => backup?.longestPauseMs,
  'Join: servers added': ({ joining }) => Number(joining.hasJoined),
  'Join: time (ms)': ({ joining }) => joining.elapsedMs,
  'Join: elections': ({ joining }) => joining.elections,
  'Join: failed writes': ({ joining }) => joining.failedWrites,
  'Join: longest pause (ms)': ({ joining }) => joining.longestPauseMs,
  'Restart: journal (MB)': ({ restart }) => restart.journalBytes / 1e6,
  'Restart: time (ms)': ({ restart }) => restart.elapsedMs,
  'Restart: peak memory (MB)': ({ restart }) => restart.peakMemoryBytes / 1e6,
}

const printHeader = (title: string, baseline: string | undefined): void => {
  printLine('')
  printTableHeader(title, 'This checkout', ...(baseline === undefined ? [] : ['Baseline', 'Ratio']))
}

const printRow = (name: string, ours: number, theirs: number | undefined): void => {
  const cells = [name, count(Math.round(ours))]
  if (theirs !== undefined)
    cells.push(count(Math.round(theirs)), theirs === 0 ? '' : (ours / theirs).toFixed(2))
  printTableRow(...cells)
}

/** Returns true if this checkout kept serving, and added the new server. */
const compareLargeState = async (megabytes: number, baseline?: string): Promise<boolean> => {
  const ours = await measureLargeState('.', megabytes)
  let theirs: Figures | undefined
  try {
    if (baseline !== undefined) theirs = await measureLargeState(baseline, megabytes)
  } finally {
    // The state may be too large for the baseline.
    printHeader(`${megabytes} MB`, baseline)
    for (const [name, pick] of Object.entries(ROWS))
      printRow(name, pick(ours) ?? NaN, theirs && pick(theirs))
  }
  const { steady, backup = steady, joining } = ours
  return (
    joining.hasJoined &&
    [steady, backup, joining].every((load) => load.elections + load.failedWrites === 0)
  )
}

const writesPerSecond = (checkout: string): Promise<number> =>
  withTableCluster({ checkout }, 0, async (cluster) => {
    const saturate = (writes: number) =>
      cluster.call(cluster.leader(), { _tag: 'Saturate', writes, clients: CLIENTS })
    await saturate(WARM_UP_WRITES)
    const startMs = performance.now()
    await saturate(MEASURED_WRITES)
    return (1000 * MEASURED_WRITES) / (performance.now() - startMs)
  })

/** Alternates between the checkouts, because the speed of a shared machine drifts. */
const compareThroughput = async (rounds: number, baseline?: string): Promise<void> => {
  printHeader(`Writes per second, ${CLIENTS} clients`, baseline)
  const ratios: number[] = []
  for (let round = 1; round <= rounds; round++) {
    const ours = await writesPerSecond('.')
    const theirs = baseline === undefined ? undefined : await writesPerSecond(baseline)
    printRow(`Round ${round}`, ours, theirs)
    if (theirs !== undefined) ratios.push(ours / theirs)
  }
  const median = ratios.toSorted((a, b) => a - b)[Math.floor((rounds - 1) / 2)]
  if (median !== undefined) printTableRow('Median', '', '', median.toFixed(2))
}

export const main = async (args: readonly string[]): Promise<number> => {
  const { values } = parseArgs({
    args: [...args],
    options: {
      megabytes: { type: 'string', default: '100' },
      rounds: { type: 'string', default: '5' },
      baseline: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  })
  if (values.help === true) {
    printLine(USAGE)
    return 0
  }
  exitOnSignals()
  try {
    const megabytes = parseIntegerOption('megabytes', values.megabytes, 0)
    const rounds = parseIntegerOption('rounds', values.rounds, 0)
    compareFreezing()
    printLine('')
    compareChecking()
    const passed = megabytes === 0 || (await compareLargeState(megabytes, values.baseline))
    if (rounds > 0) await compareThroughput(rounds, values.baseline)
    return passed ? 0 : 1
  } catch (error) {
    return reportError(error)
  }
}
