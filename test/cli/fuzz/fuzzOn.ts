import type { Io } from '../../../src/cli/io/Io.ts'
import { main } from '../../../src/cli/program.ts'
import { inMemoryAdapter } from '../../adapter/coreAdapter.ts'
import { specIo } from '../specIo.ts'

/** An adapter as a function from a request line to a response line. */
export type Responder = (line: string) => string

/** Runs `fuzz` in memory. The clock stands still, so `flags` must limit the search with `--runs`. */
export const fuzzOn = async (
  respond: Responder,
  flags: readonly string[],
  given: Readonly<Record<string, string>> = {},
  overrides: Partial<Io> = {},
) => {
  const spawnAdapter = () => inMemoryAdapter(respond)
  const { io, stdout, stderr, files } = specIo(given, { spawnAdapter, ...overrides })
  const code = await main(['fuzz', '--adapter', 'core', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr(), files, io }
}

/** Returns the flags for a search of at most `runs` runs, without the other phases. */
export const searchOnly = (runs: number): readonly string[] => [
  '--only',
  'search',
  '--runs',
  String(runs),
]

/** The parts of the output of `fuzz --json` that tests and benchmarks read. */
export interface FuzzOutput {
  readonly verdict: string
  readonly finding?: {
    readonly name: string
    readonly source: string
    readonly events: number
    readonly foundAfterMs: number
  }
  readonly search?: { readonly runs: number; readonly events: number }
}
