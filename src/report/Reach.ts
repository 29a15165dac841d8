/** Formats the "Reached" and "Not reached" sections that end the reports of `check` and `fuzz`. */
import {
  type Situation,
  SITUATION_FAULTS,
  type SituationCounts,
  SITUATIONS,
} from '../safety/situations/Situations.ts'
import { count } from './Format.ts'

const LABEL_WIDTH = 14
const LIST_WIDTH = 84
const NAME_WIDTH = Math.max(...SITUATIONS.map(({ length }) => length)) + 2

/** Formats one line per nonempty text, with the label on the first. */
export const labeled = (label: string, ...texts: readonly string[]): readonly string[] =>
  texts
    .filter((text) => text !== '')
    .map((text, k) => `  ${(k === 0 ? label : '').padEnd(LABEL_WIDTH)}${text}`)

/** Formats a comma-separated list on as many lines as it needs. */
export const wrapList = (items: readonly string[]): readonly string[] => {
  const lines: string[] = []
  for (const item of items) {
    const last = lines.pop()
    if (last === undefined) lines.push(item)
    else if (last.length + item.length + 2 < LIST_WIDTH) lines.push(`${last}, ${item}`)
    else lines.push(`${last},`, item)
  }
  return lines
}

export const notReached = (counts: SituationCounts): readonly Situation[] =>
  SITUATIONS.filter((name) => counts[name].steps === 0)

/** Formats the situations that were reached, each with its number of steps. */
export const showReachedSituations = (counts: SituationCounts): readonly string[] => {
  const reached = SITUATIONS.filter((name) => counts[name].steps > 0)
  return labeled(
    'situations',
    ...wrapList(reached.map((name) => `${name} ${count(counts[name].steps)}`)),
  )
}

/** Formats one line per situation, with the fault that produces it and any field that it needs. */
export const showFaults = (
  counts: SituationCounts,
  names: readonly Situation[],
): readonly string[] =>
  names.map((name) => {
    const { missing } = counts[name]
    return `  ${name.padEnd(NAME_WIDTH)}${missing === undefined ? '' : `log ${missing}; `}${SITUATION_FAULTS[name]}`
  })

/** Puts the rows of both sections under their headings. */
export const showReach = (
  reached: readonly string[],
  missed: readonly string[],
): readonly string[] => [
  ...(reached.length === 0
    ? ['Reached: none of the situations in which common bugs show']
    : ['Reached:', ...reached]),
  ...(missed.length === 0 ? [] : ['Not reached:', ...missed]),
]

/** Returns the counts for `--json`, with the fault for each situation that was not reached. */
export const situationsToJson = (counts: SituationCounts, names = SITUATIONS) =>
  Object.fromEntries(
    names.map((name) => [
      name,
      counts[name].steps > 0 ? counts[name] : { ...counts[name], fault: SITUATION_FAULTS[name] },
    ]),
  )
