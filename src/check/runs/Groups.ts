/**
 * Support for multi-Raft traces, in which each line names its Raft group in a `group` field. Each
 * group is checked as a separate run. Its lines keep the numbers that they have in the file.
 */
import * as E from 'fp-ts/lib/Either.js'
import { chunksOf } from 'fp-ts/lib/ReadonlyArray.js'
import { isObject } from '../../trace/Codec.ts'
import { jsonValue } from '../../trace/Json.ts'
import type { Lines, NumberedText } from '../../trace/Lines.ts'
import type { NamedRun } from './Grouping.ts'
import { mapFiles, type RunFile, type RunFiles } from './PerServerRun.ts'
import { leadingField } from './SharedFile.ts'
import { filterLines, textsOf, type TraceSource } from './TraceSources.ts'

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

/** The approximate memory that a line takes in addition to its text. */
const LINE_OVERHEAD = 80

/**
 * Returns the memory that the lines of each Raft group take, and those that name none. Returns a problem if there are
 * too many groups or a file is not valid text. Skips growing files, and files whose first events have no group.
 */
const measureGroups = async (files: readonly RunFile[]) => {
  const sizes = new Map<string, number>()
  let shared = 0
  for (const { source } of files) {
    const { file } = source
    if (source.peek !== undefined) continue
    let [count, hasGroups] = [0, false]
    for await (const batch of textsOf(source)) {
      if (E.isLeft(batch) && hasGroups) return E.left({ file, ...batch.left })
      if (E.isLeft(batch)) break
      for (const { text } of batch.right.lines) {
        const [group, size] = [groupIn(text), text.length + LINE_OVERHEAD]
        if (group === undefined) shared += size
        else sizes.set(group, (sizes.get(group) ?? 0) + size)
        hasGroups ||= group !== undefined
      }
      if (sizes.size > MAX_GROUPS) return E.left({ file, message: TOO_MANY_GROUPS })
      count += batch.right.lines.length
      if (count <= 1 || hasGroups) continue
      // Every group needs this file, and its size is unknown, so all groups must be streamed.
      shared = Infinity
      break
    }
  }
  return E.right({ sizes, shared })
}

const BATCH_LINES = 100

/** Reads a file once. Returns a function that gives the lines of one of `groups`, with those that name no group. */
const sortLines = async (source: TraceSource, groups: readonly string[]) => {
  const kept = new Map([undefined, ...groups].map((group) => [group, [] as NumberedText[]]))
  let end: readonly Lines<NumberedText>[] = []
  for await (const batch of textsOf(source)) {
    if (E.isLeft(batch) || batch.right.tornLine !== undefined)
      end = [E.isLeft(batch) ? batch : E.right({ ...batch.right, lines: [] })]
    // Without a copy, a line would keep its whole batch in memory, including the other groups.
    for (const { number, text } of E.isRight(batch) ? batch.right.lines : [])
      kept.get(groupIn(text))?.push({ number, text: structuredClone(text) })
  }
  return (group: string): readonly Lines<NumberedText>[] => {
    const own = [undefined, group].flatMap((key) => kept.get(key) ?? [])
    const batches = chunksOf(BATCH_LINES)(own.sort((a, b) => a.number - b.number))
    return [...batches.map((lines) => E.right({ lines })), ...end]
  }
}

/** Returns a run whose files have only the lines of its Raft group, if it has one. */
export type SelectGroup = (run: RunFiles) => RunFiles

/** Returns a function that selects Raft groups. It keeps the lines of the latest pass over each file of a run. */
export const createGroupSelector = (): SelectGroup => {
  const passes = new Map<string, Awaited<ReturnType<typeof sortLines>>>()
  let latest = ''
  async function* readGroup({ files, pass = [] }: RunFiles, source: TraceSource, group: string) {
    if (pass.length === 0)
      return yield* filterLines(textsOf(source), ({ text }) => (groupIn(text) ?? group) === group)
    const key = JSON.stringify([files[0].source.file, pass[0]])
    if (key !== latest) passes.clear()
    latest = key
    const linesOf = passes.get(source.file) ?? (await sortLines(source, pass))
    passes.set(source.file, linesOf)
    yield* linesOf(group)
  }
  return (run) => {
    const { group } = run
    if (group === undefined) return run
    return mapFiles(run, ({ decoded: _wholeFile, ...source }) => ({
      ...source,
      readLines: () => readGroup(run, source, group),
    }))
  }
}

/** The number of characters that a thread keeps for the groups that it has yet to check. */
const MAX_KEPT_SIZE = 64 << 20

/**
 * Returns one run per Raft group, or the run itself if its lines name no groups. So that each group does not
 * parse the whole run, consecutive groups share a pass. A group that is too large to keep is streamed.
 */
export const splitIntoGroups = async (
  named: NamedRun,
  selectGroup: SelectGroup,
  maxSize = MAX_KEPT_SIZE,
): Promise<readonly NamedRun[]> => {
  if (E.isLeft(named.run)) return [named]
  const run = named.run.right
  const measured = await measureGroups(run.files)
  if (E.isLeft(measured)) return [{ name: run.name, run: measured }]
  const { sizes, shared } = measured.right
  if (sizes.size === 0) return [named]
  let [pass, kept]: [string[], number] = [[], shared]
  return [...sizes]
    .sort(([a], [b]) => byName(a, b))
    .map(([group, size]) => {
      if (kept + size > maxSize) [pass, kept] = [[], shared]
      kept += size
      if (kept <= maxSize) pass.push(group)
      const name = `${run.name}, group ${group}`
      return { name, run: E.right(selectGroup({ ...run, name, group, pass })) }
    })
}
