/**
 * Support for multi-Raft traces, in which each line names its Raft group in a `group` field. Each
 * group is checked as a separate run. Its lines keep the numbers that they have in the file.
 */
import * as E from 'fp-ts/lib/Either.js'
import { isObject } from '../../trace/Codec.ts'
import { jsonValue } from '../../trace/Json.ts'
import { linesOf, type Lines, type NumberedText } from '../../trace/Lines.ts'
import { MAX_LINE_LENGTH } from '../../trace/Read.ts'
import type { NamedRun } from './Grouping.ts'
import { mapFiles, type RunFile } from './PerServerRun.ts'
import type { InputProblem, TraceSource } from './TraceSources.ts'

/** The number of Raft groups is limited because the files are reread for every group. */
const MAX_GROUPS = 1_000
const TOO_MANY_GROUPS = 'the trace has more than 1,000 Raft groups; filter it to fewer groups'

/**
 * Returns a line's Raft group, or undefined if it has none. Invalid JSON also returns undefined,
 * because the checker reports that error later.
 */
const groupIn = (line: string): string | undefined => {
  const value = line.includes('"group"') ? jsonValue(line) : undefined
  return isObject(value) && typeof value['group'] === 'string' ? value['group'] : undefined
}

/**
 * Returns the sorted names of the Raft groups in `files`, or a problem if there are too many or a
 * file is not valid text. Skips long pipes, and stops reading a file if its first events have no group.
 */
const groupsIn = async (
  files: readonly RunFile[],
): Promise<E.Either<InputProblem, readonly string[]>> => {
  const groups = new Set<string>()
  for (const { source } of files) {
    const { file } = source
    const opened = source.peek === undefined ? await source.open() : undefined
    if (opened === undefined || E.isLeft(opened)) continue
    let [count, hasGroups] = [0, false]
    for await (const batch of linesOf(opened.right, MAX_LINE_LENGTH)) {
      if (E.isLeft(batch) && hasGroups) return E.left({ file, ...batch.left })
      if (E.isLeft(batch)) break
      const found = batch.right.lines.flatMap(({ text }) => groupIn(text) ?? [])
      for (const group of found) groups.add(group)
      if (groups.size > MAX_GROUPS) return E.left({ file, message: TOO_MANY_GROUPS })
      count += batch.right.lines.length
      hasGroups ||= found.length > 0
      if (count > 1 && !hasGroups) break
    }
  }
  return E.right([...groups].toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true })))
}

async function* filterGroup(
  batches: AsyncIterable<Lines<NumberedText>>,
  wanted: string,
): AsyncGenerator<Lines<NumberedText>, void> {
  for await (const batch of batches) {
    if (E.isLeft(batch)) yield batch
    else {
      const lines = batch.right.lines.filter(({ text }) => (groupIn(text) ?? wanted) === wanted)
      yield E.right({ ...batch.right, lines })
    }
  }
}

/** Returns a source without the lines of any Raft group other than `group`. */
export const sourceForGroup = (source: TraceSource, group: string): TraceSource => ({
  ...source,
  readLines: (chunks, maxLength) => filterGroup(linesOf(chunks, maxLength), group),
})

/** Returns one run per Raft group, or the run itself if its lines name no groups. */
export const splitIntoGroups = async (named: NamedRun): Promise<readonly NamedRun[]> => {
  if (E.isLeft(named.run)) return [named]
  const run = named.run.right
  const found = await groupsIn(run.files)
  if (E.isLeft(found)) return [{ name: run.name, run: found }]
  const groups = found.right
  if (groups.length === 0) return [named]
  return groups.map((group) => {
    const name = `${run.name}, group ${group}`
    const filtered = mapFiles(run, (source) => sourceForGroup(source, group))
    return { name, run: E.right({ ...filtered, name, group }) }
  })
}
