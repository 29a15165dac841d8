import { main } from '../../../src/cli/program.ts'
import { conversationWith, coreAdapter, type CoreAdapter } from '../../adapter/coreAdapter.ts'
import { specIo } from '../specIo.ts'

/** Replays on what answers each line, with some files beside the specification. */
export const replayOn = async (
  answer: (line: string) => string,
  flags: readonly string[] = [],
  given: Readonly<Record<string, string>> = {},
) => {
  const { io, stdout, stderr, files } = specIo(given, { converse: () => conversationWith(answer) })
  const code = await main(['replay', '--adapter', 'core', '--walks', '3', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr(), files, io }
}

export const replay = (adapter: CoreAdapter, ...flags: readonly string[]) =>
  replayOn(coreAdapter(adapter), flags)
