/**
 * `npm run verify -- library-growth [NAME...]`
 *
 * Measures the CPU time of `check` on the per-server logs of runs without faults. Fails if three
 * times as long a run costs more than four times as much, not counting start-up.
 */
import { join } from 'node:path'
import process from 'node:process'
import { runOrThrow } from '../../../scripts/running/Process.ts'
import { CLI, measure } from '../../../test/benchmarks/commands/Measure.ts'
import {
  BUILD_ROOT,
  compileGo,
  emptyDirectory,
  withRecorder,
} from '../../../test/integrations/recorders/suites/Tools.ts'
import { buildRecorded } from '../microraft/Build.ts'
import { cargoBuild, SOURCES } from '../runner/Tools.ts'

/** Returns the command that records a run, with a write before every second heartbeat until all are done. */
type Driver = (heartbeats: number, writes: number) => readonly string[]

const DRIVERS: Readonly<Record<string, () => Promise<Driver>>> = {
  etcd: async () => {
    const directory = await withRecorder(join(SOURCES, 'etcd'), 'etcd-trace-log', '--recorder=etcd')
    const program = await compileGo(directory, 'program', 'simulation', '-tags=with_tla')
    return (heartbeats, writes) => [
      program,
      '-trace-log',
      '-options=FilePerServer,Bootstrap',
      `-heartbeats=${heartbeats}`,
      `-writes=${writes}`,
    ]
  },
  'raft-rs': async () => {
    const program = await cargoBuild('raft-rs', 'kills')
    return (heartbeats, writes) => [program, 'steady', `${heartbeats}`, `${writes}`]
  },
  microraft: async () => {
    const program = await buildRecorded('Steady')
    return (heartbeats, writes) => [...program, `${heartbeats}`, `${writes}`]
  },
}

/** At etcd's default of ten heartbeats a second, this is 90 s, and a light load is five writes a second. */
const HEARTBEATS = 900
const WRITES = { idle: 20, light: 3 * HEARTBEATS }
const MAX_GROWTH = 4

/** Records a run, and returns the CPU seconds that `check` takes. Throws unless the run passes. */
const cpuSecondsOf = async (name: string, command: readonly string[]): Promise<number> => {
  const directory = emptyDirectory(join(BUILD_ROOT, 'growth', name))
  await runOrThrow('env', [`RAFT_TRACE=${directory}`, ...command])
  const { code, output, cpuSeconds } = await measure([CLI, 'check', directory])
  if (code !== 0) throw new Error(`${directory}: exit code ${code}, expected 0:\n${output}`)
  return cpuSeconds
}

export const main = async (args: readonly string[]): Promise<number> => {
  const names = Object.keys(DRIVERS)
  let code = 0
  for (const name of args.length > 0 ? args : names) {
    const driver = await DRIVERS[name]?.()
    if (!driver) throw new Error(`the library is ${name}, expected one of ${names.join(', ')}`)
    const startUp = await cpuSecondsOf(`${name}-start`, driver(1, 1))
    for (const [load, writes] of Object.entries(WRITES)) {
      const short = await cpuSecondsOf(`${name}-${load}-short`, driver(HEARTBEATS, writes))
      const long = await cpuSecondsOf(`${name}-${load}-long`, driver(3 * HEARTBEATS, writes))
      const growth = (long - startUp) / (short - startUp)
      process.stdout.write(
        `${name}, ${load}: ${short.toFixed(1)} s for ${HEARTBEATS} heartbeats, ${long.toFixed(1)} s for ${3 * HEARTBEATS}; ` +
          `${growth.toFixed(2)} times as much after ${startUp.toFixed(1)} s of start-up (limit ${MAX_GROWTH})\n`,
      )
      if (growth > MAX_GROWTH) code = 1
    }
  }
  return code
}
