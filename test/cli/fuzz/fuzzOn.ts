import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import type { Io } from '../../../src/cli/io/Io.ts'
import { main } from '../../../src/cli/program.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { coreAdapter, type CoreAdapterOptions, inMemoryAdapter } from '../../fuzz/coreAdapter.ts'
import { specIo } from '../specIo.ts'

/** An adapter as a function from a request line to a response line. */
export type Responder = (line: string) => string

/** Returns an adapter for the core without options. */
export const basic = (config: Partial<CoreAdapterOptions> = {}): Responder =>
  coreAdapter({ grain: 'step', options: [], ...config })

/** Returns an adapter that also reports its timers, and that crashes on a request that matches `unknown`. */
export const staged =
  (core: Responder, unknown?: RegExp): Responder =>
  (line) => {
    if (unknown?.test(line)) throw new Error(`unknown event: ${line}`)
    const response = core(line)
    const timer = response.includes('"role":"Leader"') ? 'heartbeat' : 'election'
    return response.replace('"sent":', `"timers":["${timer}"],$&`)
  }

/** Returns a state whose log shows only terms, so that `executed` cannot be compared with it. */
export const withoutCommands = (state: ObservedState): ObservedState => ({
  ...state,
  log: (state.log ?? []).map(({ term = 0 }) => ({ term })),
})

/** Returns the text of the first file that a command saved, as a file to replay. */
export const savedRun = (files: ReadonlyMap<string, string>) => ({
  'run.ndjson': [...files].find(([name]) => name.startsWith('fuzz-'))?.[1] ?? '',
})

/** Returns a file to replay. */
export const traceOf = (header: object, ...lines: readonly object[]) => ({
  'run.ndjson': [{ format: 'raft-trace', version: 1, ...header }, ...lines]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join(''),
})

/** Returns the line of a trace that delivers a message. */
export const receive = (type: string, source: string, dest: string, fields: object = {}) => ({
  server: dest,
  message: { type, source, dest, ...fields },
})

/** Runs `fuzz` in memory. The clock stands still, so `flags` must limit the search with `--runs`. */
export const fuzzOn = async (
  respond: Responder,
  flags: readonly string[],
  given: Readonly<Record<string, string>> = {},
  overrides: Partial<Io> = {},
) => {
  const inMemory = { spawnAdapter: () => inMemoryAdapter(respond) }
  const { io, stdout, stderr, files } = specIo(given, { ...inMemory, ...overrides })
  const code = await main(['fuzz', '--adapter', 'core', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr(), files, io }
}

/** Returns the command that starts the Raft in test/integrations/staged, whose README lists the `settings`. */
export const stagedCommand = (settings: string): string =>
  `${settings} python3 -B test/integrations/staged/adapter.py`

/** Runs `fuzz` on the Raft that `stagedCommand` starts. */
export const fuzzStaged = (
  settings: string,
  flags: readonly string[],
  files: Readonly<Record<string, string>> = {},
) =>
  fuzzOn(basic(), ['--init-timeout', '600', '--response-timeout', '600', ...flags], files, {
    spawnAdapter: (_command, maxLineLength) => spawnAdapter(stagedCommand(settings), maxLineLength),
  })

/** Returns the flags for a search of at most `runs` runs, without the gallery. */
export const searchOnly = (runs: number): readonly string[] => [
  '--only',
  'search',
  '--runs',
  String(runs),
]

/** Returns the flags for a search that ends with its first finding. */
export const firstIn = (runs: number): readonly string[] => [...searchOnly(runs), '--fail-fast']

/** The parts of the output of `fuzz --json` that tests and benchmarks read. */
export interface FuzzOutput {
  readonly verdict: string
  readonly why?: string
  readonly findings: readonly {
    readonly name: string
    readonly source: string
    readonly events: number
    readonly foundAfterMs: number
    readonly severity: string
    readonly after: readonly string[]
    readonly file: string
  }[]
  readonly search?: { readonly runs: number; readonly events: number }
}
