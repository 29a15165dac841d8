/**
 * Generates the golden traces: short behaviors of the specification, each of which shows what its name
 * says. They are made by the `generate` command, which records its command line in each header.
 */
import type { Io } from '../../src/cli/io/Io.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main } from '../../src/cli/program.ts'
import { argumentsOf, GOLDEN_TRACES } from './GoldenTraces.ts'

/** Runs `generate` and returns its standard output. Throws if the command fails. */
const generate = async (io: Io, args: readonly string[]): Promise<string> => {
  const trace: string[] = []
  const messages: string[] = []
  const code = await main(['generate', ...args], {
    ...io,
    stdout: (lines) => Promise.resolve(void trace.push(...lines)),
    stderr: (lines) => void messages.push(...lines),
  })
  if (code !== 0) throw new Error(`generate ${args.join(' ')} failed:\n${messages.join('\n')}`)
  return `${trace.join('\n')}\n`
}

/** Returns the content of every golden trace, keyed by its path in `traces/golden`. */
export const golden = async (): Promise<ReadonlyMap<string, string>> => {
  const io = nodeIo()
  const texts = new Map<string, string>()
  for (const [name, trace] of Object.entries(GOLDEN_TRACES))
    texts.set(`${name}.ndjson`, await generate(io, argumentsOf(trace)))
  return texts
}
