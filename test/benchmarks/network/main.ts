/** `npm run verify -- network` runs the host and etcd-io/raft on the same virtual network. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import {
  parseIntegerOption,
  printLine,
  report,
  reportError,
} from '../../../scripts/running/CommandLine.ts'
import { defaultTuning } from '../../../src/host/Host.ts'
import { count } from '../../../src/report/Format.ts'
import { type Column, showTable } from '../../../src/report/Table.ts'
import type { Contestant } from './Contestant.ts'
import { etcdContestant } from './etcdContestant.ts'
import { hostContestant } from './hostContestant.ts'
import { type NetworkTrial, runTrial, type TrialMetrics, type TrialOutcome } from './Network.ts'

const KIB = 1024
const DEFAULT_WINDOW_KIB = defaultTuning.flowControl.maxBytesInFlight / KIB
const DEFAULT_REQUEST_KIB = defaultTuning.flowControl.maxRequestBytes / KIB
const MIN_PERCENT_OF_ETCD = 95
const MAX_WIRE_RATIO = 1.1
const SEEDS = [1, 2, 3, 4, 5]

const USAGE = `npm run verify -- network [--request KIB] [--window KIB] [--baseline DIR]

Run etcd-io/raft and the host, with and without Pipelining, on the same virtual network. Measure
throughput, latency, loss, reordering, and a read during a burst. The results do not depend on the
machine. Requires Go.

  --request KIB    size at which a request ends (default: ${DEFAULT_REQUEST_KIB})
  --window KIB     limit on the entries in flight to each follower (default: ${DEFAULT_WINDOW_KIB})
  --baseline DIR   also measure another built copy of this project, with its own default limits

Exit code: 0 if, with 1,000 clients on healthy links, the host reaches ${MIN_PERCENT_OF_ETCD}% of etcd's throughput and
sends at most ${MAX_WIRE_RATIO} bytes per entry byte, 1 if it does not, 2 if the benchmark could not run.
`

interface Setup {
  readonly contestants: Readonly<Record<string, Contestant>>
  readonly windowBytes: number
}

/** The outcomes of a trial for each contestant, with one outcome per seed. */
interface Row {
  readonly label: string
  readonly outcomes: Readonly<Record<string, readonly TrialOutcome[]>>
}

const linkOf = ({ windowBytes }: Setup, roundTripMs: number, mbitPerSecond = 1000) => ({
  latencyMs: roundTripMs / 2,
  bytesPerMs: mbitPerSecond * 125,
  // The TCP transport has the same limit.
  maxBacklogBytes: 2 * windowBytes + 1024 * KIB,
})

const measure = async (
  setup: Setup,
  label: string,
  trial: NetworkTrial,
  seeds = [1],
): Promise<Row> => {
  const outcomes: Record<string, TrialOutcome[]> = {}
  for (const [name, contestant] of Object.entries(setup.contestants)) {
    outcomes[name] = []
    for (const seed of seeds) outcomes[name].push(await runTrial(contestant, { ...trial, seed }))
  }
  return { label, outcomes }
}

/** Returns a contestant's mean over the seeds, or NaN if one of its trials ended early. */
const mean = ({ outcomes }: Row, name: string, metric: keyof TrialMetrics): number => {
  const values = (outcomes[name] ?? []).map((each) =>
    typeof each === 'string' ? NaN : each[metric],
  )
  return values.reduce((sum, value) => sum + value, 0) / values.length
}

const percentOfEtcd = (row: Row): number =>
  (100 * mean(row, 'host', 'commandsPerSecond')) / mean(row, 'etcd', 'commandsPerSecond')

const HEADINGS: Readonly<Record<keyof TrialMetrics, string>> = {
  commandsPerSecond: 'commands per second',
  wireRatio: 'bytes sent per entry byte',
  durationMs: 'duration in ms',
  latencyMs: 'mean latency in ms',
  lagMs: 'final follower lag in ms',
  readMs: 'read latency in ms',
}

const printTable = (setup: Setup, rows: readonly Row[], metric: keyof TrialMetrics): void => {
  const names = Object.keys(setup.contestants)
  const hasRatio = metric === 'commandsPerSecond'
  const format = metric === 'wireRatio' ? (value: number) => value.toFixed(2) : count
  const cell = (row: Row, name: string): string =>
    row.outcomes[name]?.find((each) => typeof each === 'string') ?? format(mean(row, name, metric))
  const columns = [HEADINGS[metric], ...names, ...(hasRatio ? ['host/etcd'] : [])].map(
    (heading, k): Column => ({ heading, align: k === 0 ? 'left' : 'right' }),
  )
  const cells = rows.map((row) => [
    row.label,
    ...names.map((name) => cell(row, name)),
    ...(hasRatio ? [`${percentOfEtcd(row).toFixed(1)}%`] : []),
  ])
  printLine([...showTable(columns, cells), ''].join('\n'))
}

const measureHealthyLinks = async (setup: Setup): Promise<readonly Row[]> => {
  printLine('Healthy links of 1 Gbit/s with 1,000 clients, by round trip and command size\n')
  const loads = [
    { commandBytes: 100, commands: 20_000 },
    { commandBytes: KIB, commands: 20_000 },
    { commandBytes: 16 * KIB, commands: 5000 },
  ]
  const rows: Row[] = []
  for (const roundTripMs of [1, 20, 100])
    for (const load of loads) {
      const trial = { ...load, link: linkOf(setup, roundTripMs), clients: 1000 }
      rows.push(await measure(setup, `${roundTripMs} ms, ${count(load.commandBytes)} B`, trial))
    }
  printTable(setup, rows, 'commandsPerSecond')
  printTable(setup, rows, 'wireRatio')
  return rows
}

const measureSteadyLoad = async (setup: Setup): Promise<void> => {
  printLine('Healthy links with 2,000 evenly spaced commands in one second\n')
  const load = { commands: 2000, intervalMs: 0.5 }
  const rows: Row[] = []
  for (const roundTripMs of [20, 100])
    for (const commandBytes of [100, KIB]) {
      const trial = { ...load, commandBytes, link: linkOf(setup, roundTripMs) }
      rows.push(await measure(setup, `${roundTripMs} ms, ${count(commandBytes)} B`, trial))
    }
  printTable(setup, rows, 'latencyMs')
  printTable(setup, rows, 'wireRatio')
}

const measureFaultyLinks = async (setup: Setup): Promise<void> => {
  printLine(`Loss and reordering with commands of 1,024 B, as means of ${SEEDS.length} seeds\n`)
  const faults = { '1% loss': { loss: 0.01 }, '10 ms jitter': { jitterMs: 10 } }
  const load = { clients: 1000, commands: 10_000, commandBytes: KIB }
  const rows: Row[] = []
  for (const [name, fault] of Object.entries(faults))
    for (const roundTripMs of [20, 100]) {
      const trial = { ...load, ...fault, link: linkOf(setup, roundTripMs) }
      rows.push(await measure(setup, `${roundTripMs} ms, ${name}`, trial, SEEDS))
    }
  printTable(setup, rows, 'commandsPerSecond')
  printTable(setup, rows, 'wireRatio')
  printTable(setup, rows, 'lagMs')
}

const measureBursts = async (setup: Setup): Promise<void> => {
  printLine('A burst of commands and a read 100 ms later, with a round trip of 20 ms\n')
  const bursts = [
    { commands: 3000, commandBytes: KIB },
    { commands: 20, commandBytes: 250_000 },
  ]
  const rows: Row[] = []
  for (const burst of bursts)
    for (const mbitPerSecond of [2, 5, 10, 20]) {
      const link = linkOf(setup, 20, mbitPerSecond)
      const trial = { ...burst, link, readAfterMs: 100 }
      const size = `${count(burst.commands)} × ${count(burst.commandBytes)} B`
      rows.push(await measure(setup, `${size}, ${mbitPerSecond} Mbit/s`, trial))
    }
  printTable(setup, rows, 'durationMs')
  printTable(setup, rows, 'readMs')
}

/** Prints each goal with the rows that miss it. Returns true if all rows meet both goals. */
const reportGoals = (healthy: readonly Row[]): boolean => {
  const misses = (isMet: (row: Row) => boolean) =>
    healthy.filter((row) => !isMet(row)).map(({ label }) => label)
  const isFast = report(
    `At least ${MIN_PERCENT_OF_ETCD}% of etcd's throughput with 1,000 clients on healthy links`,
    misses((row) => percentOfEtcd(row) >= MIN_PERCENT_OF_ETCD),
  )
  const isEfficient = report(
    `At most ${MAX_WIRE_RATIO} bytes per entry byte with 1,000 clients on healthy links`,
    misses((row) => mean(row, 'host', 'wireRatio') <= MAX_WIRE_RATIO),
  )
  return isFast && isEfficient
}

/** Runs the benchmark and returns the exit code described in USAGE. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        help: { type: 'boolean', short: 'h' },
        request: { type: 'string', default: String(DEFAULT_REQUEST_KIB) },
        window: { type: 'string', default: String(DEFAULT_WINDOW_KIB) },
        baseline: { type: 'string' },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const { baseline } = values
    const requestKib = parseIntegerOption('request', values.request, 1)
    const windowBytes = KIB * parseIntegerOption('window', values.window, requestKib)
    if (baseline !== undefined && !existsSync(resolve(baseline, 'build/src/host/Host.js')))
      return reportError(
        `--baseline ${baseline}: expected a built copy of this project; run "npm run build" there`,
      )
    const limits = {
      ...defaultTuning.flowControl,
      maxRequestBytes: KIB * requestKib,
      maxBytesInFlight: windowBytes,
    }
    const contestants = {
      etcd: await etcdContestant(limits),
      host: await hostContestant('.', true, limits),
      'no Pipelining': await hostContestant('.', false, limits),
      ...(baseline === undefined ? {} : { baseline: await hostContestant(baseline, true) }),
    }
    const setup = { contestants, windowBytes }
    const healthy = await measureHealthyLinks(setup)
    await measureSteadyLoad(setup)
    await measureFaultyLinks(setup)
    await measureBursts(setup)
    return reportGoals(healthy) ? 0 : 1
  } catch (error) {
    return reportError(error)
  }
}
