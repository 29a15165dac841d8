/**
 * Support for multi-Raft traces, in which each line names its Raft group in a `group` field. Each
 * group is checked as a separate run. Lines from other groups are replaced by blank lines, so that
 * reported line numbers match the original file.
 */
import { isRight, map } from 'fp-ts/lib/Either.js'
import type { FileIo } from '../io/Io.ts'

/** The number of Raft groups is limited because the files are reread for every group. */
const MAX_GROUPS = 1_000

async function* linesIn(bytes: AsyncIterable<Uint8Array>): AsyncIterable<string> {
  const decoder = new TextDecoder()
  let rest = ''
  for await (const chunk of bytes) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n')
    rest = lines.pop() ?? ''
    yield* lines
  }
  yield rest + decoder.decode()
}

/**
 * Returns a line's Raft group, or undefined if it has none. Invalid JSON also returns undefined,
 * because the checker reports that error later.
 */
const groupIn = (line: string): string | undefined => {
  if (!line.includes('"group"')) return undefined
  try {
    const { group } = JSON.parse(line) as { readonly group?: unknown }
    return typeof group === 'string' ? group : undefined
  } catch {
    return undefined
  }
}

/**
 * Returns the sorted names of the Raft groups in `files`, or 'too many' if there are more than
 * `MAX_GROUPS`. Skips pipes, and stops reading a file if its first event has no group.
 */
export const groupsIn = async (
  io: FileIo,
  files: readonly string[],
): Promise<readonly string[] | 'too many'> => {
  const groups = new Set<string>()
  for (const file of files) {
    const opened = (await io.isFile(file)) ? await io.openFile(file) : undefined
    if (opened === undefined || !isRight(opened)) continue
    let number = 0
    for await (const line of linesIn(opened.right)) {
      const group = groupIn(line)
      if (group !== undefined) groups.add(group)
      if (++number === 2 && group === undefined) break
      if (groups.size > MAX_GROUPS) return 'too many'
    }
  }
  return [...groups].toSorted((a, b) => a.localeCompare(b, undefined, { numeric: true }))
}

async function* filterGroup(
  bytes: AsyncIterable<Uint8Array>,
  wanted: string,
): AsyncIterable<Uint8Array> {
  const encoder = new TextEncoder()
  let separator = ''
  for await (const line of linesIn(bytes)) {
    const group = groupIn(line)
    yield encoder.encode(separator + (group === undefined || group === wanted ? line : ''))
    separator = '\n'
  }
}

/** Wraps `io` so that the lines of every Raft group other than `group` read as blank. */
export const ioForGroup = (io: FileIo, group: string): FileIo => ({
  ...io,
  openFile: async (path) =>
    map((bytes: AsyncIterable<Uint8Array>) => filterGroup(bytes, group))(await io.openFile(path)),
})
