import { main } from '../../../src/cli/program.ts'
import { inMemoryAdapter, coreAdapter, type CoreAdapterOptions } from '../../adapter/coreAdapter.ts'
import { specIo } from '../specIo.ts'

/** Runs `replay --adapter` in memory, with the function `respond` as the adapter. */
export const replayOn = async (
  respond: (line: string) => string,
  flags: readonly string[] = [],
  given: Readonly<Record<string, string>> = {},
) => {
  const { io, stdout, stderr, files } = specIo(given, {
    spawnAdapter: () => inMemoryAdapter(respond),
  })
  const code = await main(['replay', '--adapter', 'core', '--walks', '3', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr(), files, io }
}

export const replay = (adapter: CoreAdapterOptions, ...flags: readonly string[]) =>
  replayOn(coreAdapter(adapter), flags)
