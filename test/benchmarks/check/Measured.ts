/**
 * Runs a CLI command in this process and prints its output and resource usage as JSON. Example:
 * `node Measured.js check run.ndjson`.
 */
import process from 'node:process'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { setV8Flags } from '../../../src/cli/V8Flags.ts'

export interface Measured {
  readonly code: number
  readonly stdout: string
  readonly seconds: number
  /** User and system CPU time, summed over all threads. */
  readonly cpuSeconds: number
  /** The peak resident set size. */
  readonly peakMemoryBytes: number
}

setV8Flags()
const chunks: string[] = []
const started = performance.now()
const code = await main(process.argv.slice(2), {
  ...nodeIo(),
  stdout: (lines) => Promise.resolve(void chunks.push(...lines)),
})
const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
const measured: Measured = {
  code,
  stdout: chunks.join(''),
  seconds: (performance.now() - started) / 1000,
  cpuSeconds: (userCPUTime + systemCPUTime) / 1_000_000,
  peakMemoryBytes: maxRSS * 1024,
}
process.stdout.write(JSON.stringify(measured))
