/**
 * Support for multi-Raft traces, in which each line names its Raft group in a `group` field. Each
 * group is checked as a separate run. Its lines keep the numbers that they have in the file.
 */
import * as E from 'fp-ts/lib/Either.js'
import { isObject } from '../../trace/Codec.ts'
import { jsonValue } from '../../trace/Json.ts'
import type { NumberedText } from '../../trace/Lines.ts'
import type { NamedRun } from './Grouping.ts'
import { mapFiles, type RunFile, type RunFiles } from './PerServerRun.ts'
import { leadingField } from './SharedFile.ts'
import { filterLines, type InputProblem, textsOf, type TraceSource } from './TraceSources.ts'

/** The number of Raft groups is limited because the result of every run stays in memory. */
export const MAX_GROUPS = 1_000
const TOO_MANY_GROUPS = 'the trace has more than 1,000 Raft groups; filter it to fewer groups'

const leadingGroup = leadingField('group')

/**
 * Returns a line's Raft group, or undefined if it has none. Does not validate the line, because the
 * checker reports invalid JSON later.
 */
const groupIn = (line: string): string | undefined => {
  const leading = leadingGroup(line)
  if (leading !== undefined) return leading
  const value = line.includes('"group"') ? jsonValue(line) : undefined
  return isObject(value) && typeof value['group'] === 'string' ? value['group'] : undefined
}

/** Is created on first use, because that takes as long as checking 25 lines. */
let collator: Intl.Collator | undefined

/** Orders `g2` before `g10`. Groups are checked in this order. */
const byName = (a: string, b: string): number =>
  (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b)

/**
 * Returns the sorted names of the Raft groups in `files`, or a problem if there are too many or a
 * file is not valid text. Skips growing files, and stops reading a file if its first events have no group.
 */
const groupsIn = async (
  files: readonly RunFile[],
): Promise<E.Either<InputProblem, readonly string[]>> => {
  const groups = new Set<string>()
  for (const { source } of files) {
    const { file } = source
    if (source.peek !== undefined) continue
    let [count, hasGroups] = [0, false]
    for await (const batch of textsOf(source)) {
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
  return E.right([...groups].toSorted(byName))
}

/** The lines of one Raft group, or those without a group, such as the header. */
interface GroupLines {
  readonly lines: NumberedText[]
  size: number
}

/** The result of one pass over a file. */
interface SortedLines {
  /** Has no lines for a group that the file lacks, and is undefined for a group that was left out. */
  readonly linesOf: (group: string) => readonly NumberedText[] | undefined
  readonly tornLine?: number | undefined
}

/** The approximate memory that a line takes in addition to its text. */
const LINE_OVERHEAD = 80

/**
 * Reads a file once, and keeps the lines of group `first` and of as many later groups as fit in
 * `maxSize`. Keeps no group if the file cannot be read.
 */
const sortLines = async (
  source: TraceSource,
  first: string,
  maxSize: number,
): Promise<SortedLines> => {
  const nothing: SortedLines = { linesOf: () => undefined }
  const kept = new Map<string | undefined, GroupLines>()
  let firstDropped: string | undefined
  let tornLine: number | undefined
  let size = 0
  const isKept = (group: string): boolean =>
    byName(group, first) >= 0 && (firstDropped === undefined || byName(group, firstDropped) < 0)
  for await (const batch of textsOf(source)) {
    if (E.isLeft(batch)) return nothing
    tornLine ??= batch.right.tornLine
    for (const { number, text } of batch.right.lines) {
      const group = groupIn(text)
      if (!kept.has(group) && group !== undefined && !isKept(group)) continue
      const ofGroup = kept.get(group) ?? { lines: [], size: 0 }
      kept.set(group, ofGroup)
      // Without a copy, the line would keep its whole batch in memory, including the other groups.
      ofGroup.lines.push({ number, text: structuredClone(text) })
      ofGroup.size += text.length + LINE_OVERHEAD
      size += text.length + LINE_OVERHEAD
    }
    while (size > maxSize) {
      const names = [...kept.keys()].filter((group) => group !== undefined)
      firstDropped = names.reduce((a, b) => (byName(a, b) > 0 ? a : b), first)
      if (firstDropped === first) return nothing
      size -= (kept.get(firstDropped) as GroupLines).size
      kept.delete(firstDropped)
    }
  }
  const linesOfGroup = (group: string): readonly NumberedText[] =>
    [undefined, group]
      .flatMap((key) => kept.get(key)?.lines ?? [])
      .sort((a, b) => a.number - b.number)
  return { linesOf: (group) => (isKept(group) ? linesOfGroup(group) : undefined), tornLine }
}

/** The number of characters that a thread keeps for the groups that it has yet to check. */
const MAX_KEPT_SIZE = 64 << 20
const BATCH_LINES = 100

/** Returns a run that has only the lines of one Raft group. */
export type SelectGroup = (run: RunFiles, group: string) => RunFiles

/**
 * Returns a function that selects a Raft group. So that each group does not parse the whole run, the
 * first group that reads a file also keeps the lines of the next groups. Only the latest run's lines
 * are kept, and a group that is too large to keep is streamed.
 */
export const createGroupSelector = (maxSize = MAX_KEPT_SIZE): SelectGroup => {
  const passes = new Map<string, SortedLines & { readonly first: string }>()
  async function* readGroup({ files }: RunFiles, source: TraceSource, group: string) {
    for (const file of passes.keys())
      if (files.every((each) => each.source.file !== file)) passes.delete(file)
    let pass = passes.get(source.file)
    if (pass === undefined || (pass.first !== group && pass.linesOf(group) === undefined)) {
      passes.delete(source.file)
      pass = { first: group, ...(await sortLines(source, group, maxSize / files.length)) }
      passes.set(source.file, pass)
    }
    const lines = pass.linesOf(group)
    if (lines === undefined)
      return yield* filterLines(textsOf(source), ({ text }) => (groupIn(text) ?? group) === group)
    for (let at = 0; at < lines.length; at += BATCH_LINES)
      yield E.right({ lines: lines.slice(at, at + BATCH_LINES) })
    if (pass.tornLine !== undefined) yield E.right({ lines: [], tornLine: pass.tornLine })
  }
  return (run, group) =>
    mapFiles(run, ({ decoded: _wholeFile, ...source }) => ({
      ...source,
      readLines: () => readGroup(run, source, group),
    }))
}

/** Returns one run per Raft group, or the run itself if its lines name no groups. */
export const splitIntoGroups = async (
  named: NamedRun,
  selectGroup: SelectGroup,
): Promise<readonly NamedRun[]> => {
  if (E.isLeft(named.run)) return [named]
  const run = named.run.right
  const found = await groupsIn(run.files)
  if (E.isLeft(found)) return [{ name: run.name, run: found }]
  const groups = found.right
  if (groups.length === 0) return [named]
  return groups.map((group) => {
    const name = `${run.name}, group ${group}`
    return { name, run: E.right({ ...selectGroup(run, group), name, group }) }
  })
}
