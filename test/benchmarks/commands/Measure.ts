/** Measures one run of a Node program, from outside and including its startup. */
import process from 'node:process'
import { run } from '../../../scripts/running/Process.ts'

/** The command-line program, relative to a built checkout. */
export const CLI = 'build/src/cli/bin.js'

export interface Measurement {
  readonly code: number
  readonly output: string
  readonly seconds: number
  /** User and system CPU time of all threads. It excludes child processes, such as an adapter. */
  readonly cpuSeconds: number
  /** The peak resident set size, also without child processes. */
  readonly peakMemoryBytes: number
}

const PRELOAD = new URL('reportUsage.js', import.meta.url).href
const USAGE_LINE = /^resource usage: (.*)$/gm

/** Runs Node with `args`. Throws if the program dies without exiting, for example for lack of memory. */
export const measure = async (args: readonly string[]): Promise<Measurement> => {
  const started = performance.now()
  const { status, output } = await run(process.execPath, ['--import', PRELOAD, ...args])
  const seconds = (performance.now() - started) / 1000
  // The copies that `fuzz --jobs` starts print their usage too, but they exit first.
  const usage = [...output.matchAll(USAGE_LINE)].at(-1)?.[1]
  if (status === null || usage === undefined)
    throw new Error(`node ${args.join(' ')} was killed:\n${output.slice(-2000)}`)
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(usage) as NodeJS.ResourceUsage
  return {
    code: status,
    output: output.replace(USAGE_LINE, '').trimEnd(),
    seconds,
    cpuSeconds: (userCPUTime + systemCPUTime) / 1_000_000,
    peakMemoryBytes: maxRSS * 1024,
  }
}
