/** Formats the "Reached" and "Not reached" sections that end the reports of `check` and `fuzz`. */
import {
  type Situation,
  SITUATION_FAULTS,
  SITUATION_FEATURES,
  type SituationCounts,
  type SituationFeature,
  SITUATIONS,
} from '../safety/situations/Situations.ts'
import { count } from './Format.ts'

const LABEL_WIDTH = 14
const LIST_WIDTH = 84
const NAME_WIDTH = Math.max(...SITUATIONS.map(({ length }) => length)) + 2
const MAX_NAMES_PER_FIELD = 3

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

/** Formats an indented list under a title, or nothing if the list is empty. */
export const titledList = (title: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [`  ${title}`, ...wrapList(items).map((line) => `    ${line}`)]

const applicable = (counts: SituationCounts): readonly Situation[] =>
  SITUATIONS.filter((name) => !counts[name].unused)

export const notReached = (counts: SituationCounts): readonly Situation[] =>
  applicable(counts).filter((name) => counts[name].steps === 0)

export const hasReachedAny = (counts: SituationCounts): boolean =>
  SITUATIONS.some((name) => counts[name].steps > 0)

/** Stands for the list of missing situations if no situation was reached. */
export const ALL_SITUATIONS = 'all of them (--verbose lists them)'

/** Formats the situations that were reached, each with its number of steps. */
export const showReachedSituations = (counts: SituationCounts): readonly string[] => {
  const reached = SITUATIONS.filter((name) => counts[name].steps > 0)
  return labeled(
    'situations',
    ...wrapList(reached.map((name) => `${name} ${count(counts[name].steps)}`)),
  )
}

/** States how many of the expected situations were reached. */
export const showShortReach = (
  counts: SituationCounts,
  isExpected: (name: Situation) => boolean = () => true,
): string => {
  const expected = applicable(counts).filter(isExpected)
  const { length } = expected.filter((name) => counts[name].steps > 0)
  return `Reached: ${length} of the ${expected.length} situations in which common bugs show`
}

/** Formats one line per situation, with the fault that produces it. */
export const showFaults = (names: readonly Situation[]): readonly string[] =>
  names.map((name) => `  ${name.padEnd(NAME_WIDTH)}${SITUATION_FAULTS[name]}`)

const FEATURE_NAMES: Readonly<Record<SituationFeature, string>> = {
  reads: 'reads',
  membership: 'membership changes',
  changesOnAppend: 'membership changes that take effect when appended',
  singleChangesOnAppend: 'single-server changes that take effect when appended',
  preVote: 'PreVote',
}

/** Formats one line per required situation that needs a feature that no run uses. */
export const showUnusedFeatures = (
  counts: SituationCounts,
  names: readonly Situation[],
): readonly string[] =>
  names.flatMap((name) => {
    const feature = SITUATION_FEATURES[name]
    return feature !== undefined && counts[name].unused
      ? `  ${name} needs ${FEATURE_NAMES[feature]}, which no run uses. Add such a run, or remove the requirement.`
      : []
  })

const showHidden = (names: readonly Situation[]): string =>
  names.length > MAX_NAMES_PER_FIELD ? `${names.length} of these situations` : names.join(', ')

const showLoggingRemedy = (missing: string): string => {
  if (missing === 'order') return 'Log to one file, with "order":"real-time",'
  if (missing === 'lines') return 'Log every step, without "mayLoseLines",'
  return missing === 'message' ? 'Log received messages' : `Log ${missing}`
}

/** Formats one line per omission that may hide some of the named situations. */
export const showMissingFields = (
  counts: SituationCounts,
  names: readonly Situation[],
): readonly string[] =>
  Array.from(new Set(names.flatMap((name) => counts[name].missing ?? [])), (missing) => {
    const hidden = names.filter((name) => counts[name].missing === missing)
    return `  ${showLoggingRemedy(missing)} to show whether the tests reach ${showHidden(hidden)}.`
  })

/** Replaces `showMissingFields` for etcd's trace log, to which a user cannot add fields. */
export const showEtcdLimits = (
  counts: SituationCounts,
  names: readonly Situation[],
): readonly string[] => {
  // The log has every received message, but no interrupted step or rejected change.
  // Its snapshots are read as appends.
  const isHidden = (name: Situation): boolean =>
    name === 'crash-during-step' ||
    name.startsWith('change-') ||
    name.endsWith('-snapshot') ||
    ![undefined, 'message'].includes(counts[name].missing)
  const hidden = names.filter(isHidden)
  return titledList("etcd's trace log does not show whether the tests reach these:", hidden)
}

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
export const situationsToJson = (counts: SituationCounts, names = applicable(counts)) =>
  Object.fromEntries(
    names.map((name) => [
      name,
      counts[name].steps > 0 ? counts[name] : { ...counts[name], fault: SITUATION_FAULTS[name] },
    ]),
  )
