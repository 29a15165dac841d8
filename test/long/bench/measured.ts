/** Runs one command line in this process, and tells what it took: `node measured.js check run.ndjson`. */
import process from 'node:process'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { setV8Flags } from '../../../src/cli/v8Flags.ts'

export interface Measured {
  readonly code: number
  readonly stdout: string
  readonly seconds: number
  /** Of the processor, all threads together. */
  readonly cpuSeconds: number
  /** The most memory that the process has held, in bytes. */
  readonly peakMemory: number
}

setV8Flags()
const pieces: string[] = []
const started = performance.now()
const code = await main(process.argv.slice(2), {
  ...nodeIo(),
  stdout: (lines) => Promise.resolve(void pieces.push(...lines)),
})
const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
const measured: Measured = {
  code,
  stdout: pieces.join(''),
  seconds: (performance.now() - started) / 1000,
  cpuSeconds: (userCPUTime + systemCPUTime) / 1_000_000,
  peakMemory: maxRSS * 1024,
}
process.stdout.write(JSON.stringify(measured))
