/** Formats the parts of Raft that `fuzz` has and has not tested. */
import type { FuzzResults, ReplayGap } from '../fuzz/Campaign.ts'
import type { GalleryFinding } from '../fuzz/gallery/GalleryBug.ts'
import { MAX_CLUSTER_SIZE } from '../fuzz/search/Plans.ts'
import {
  includesStage,
  isNameInStage,
  isRuleInStage,
  isSituationInStage,
  NEEDS_LATER_STAGE,
} from '../fuzz/Stages.ts'
import type { OptionName } from '../raft/Constants.ts'
import { SAFETY_RULE_NAMES } from '../safety/Rules.ts'
import { OPTIONS } from '../trace/RaftTrace.ts'
import { showInterrupted, showUninterrupted } from './CrashPoints.ts'
import { count, plural } from './Format.ts'
import {
  ALL_SITUATIONS,
  hasReachedAny,
  labeled,
  notReached,
  showReach,
  showReachedSituations,
  showShortReach,
  wrapList,
} from './Reach.ts'
import { showComparedResets, showUntestedResets } from './TimerResets.ts'
import { showGap } from './SkippedInputs.ts'

type Counts = Readonly<Partial<Record<string, number>>>

const namesWith = (counts: Counts, isWanted: (n: number) => boolean): readonly string[] =>
  Object.entries(counts).flatMap(([name, n = 0]) => (isWanted(n) ? [name] : []))

const showCounts = (counts: Counts): string =>
  namesWith(counts, (n) => n > 0)
    .map((name) => `${name} ${count(counts[name] ?? 0)}`)
    .join(', ')

export const withVerdict = (bugs: readonly GalleryFinding[], wanted: GalleryFinding['verdict']) =>
  bugs.filter(({ verdict }) => verdict === wanted).map(({ name }) => name)

export const withoutLaterStages = (bugs: readonly GalleryFinding[]) =>
  bugs.filter((bug) => bug.verdict !== 'not tested' || bug.why !== NEEDS_LATER_STAGE)

const showGallery = (bugs: readonly GalleryFinding[]): readonly string[] => {
  const untested = withVerdict(bugs, 'not tested')
  return labeled(
    'gallery',
    `${bugs.length - untested.length} of ${plural(bugs.length, 'test')} ran`,
    ...bugs
      .filter(({ verdict }) => verdict === 'affected')
      .map(({ name, symptom, harmfulOnlyIf }) =>
        harmfulOnlyIf === undefined
          ? `symptom observed: ${name}`
          : `warning: ${symptom}, which is unsafe if ${harmfulOnlyIf} (${name})`,
      ),
  )
}

const showReplays = ({ replay }: FuzzResults): readonly string[] =>
  replay === undefined
    ? []
    : [
        ...labeled(
          'replayed',
          `${plural(replay.traces, 'trace')}, ${plural(replay.inputs, 'event')}, ${plural(replay.skippedInputs, 'input')} skipped or altered`,
        ),
        ...labeled(
          'followed',
          `${count(replay.followed)} of ${plural(replay.followed + replay.gaps.length, 'trace')} to the end`,
        ),
      ]

const showSearch = ({ search }: FuzzResults): readonly string[] =>
  search === undefined
    ? []
    : labeled(
        'search',
        `${plural(search.runs, 'run')}, ${plural(search.events, 'event')}, ${plural(search.inputClasses, 'input class', 'input classes')}`,
      )

const showRecoveries = ({ totals, stage }: FuzzResults): readonly string[] =>
  labeled(
    'recovery',
    totals.runs === 0
      ? ''
      : `${count(totals.recovered)} of ${plural(totals.runs, 'run')} ended with ${stage === 'elections' ? 'a leader that every member follows' : 'a commit on every member'}`,
  )

/** Lists the findings and the declined requests that did not fail the runs. */
const showTolerated = ({ totals, mayDecline, stage, lab }: FuzzResults): readonly string[] => {
  const deviations = Object.values(totals.deviations)
  const named = (...kinds: readonly string[]): string =>
    deviations.flatMap((group) => (kinds.includes(group.kind) ? group.acceptAs : [])).join(', ')
  return [
    ...labeled('benign', named('benign')),
    ...labeled('accepted', named('suspicious', 'unexplained')),
    ...labeled(
      'may decline',
      mayDecline.filter((name) => !lab && isNameInStage(stage, name)).join(', '),
    ),
    ...labeled('waived', Object.keys(totals.waived).join(', ')),
  ]
}

const showReached = (results: FuzzResults, verbose: boolean) => {
  const { totals, gallery, stage } = results
  return [
    ...(gallery ? showGallery(withoutLaterStages(gallery)) : []),
    ...showInterrupted(results),
    ...showSearch(results),
    ...showReplays(results),
    ...showRecoveries(results),
    ...labeled('servers', Object.keys(totals.sizes).join(', ')),
    ...labeled(
      'options',
      OPTIONS.filter((option) => option in totals.options && isNameInStage(stage, option)).join(
        ', ',
      ),
    ),
    ...showReachedSituations(totals.situations),
    ...labeled('actions', verbose ? showCounts(totals.actions) : ''),
    ...labeled('compared', verbose ? showCounts(totals.fields) : ''),
    ...showComparedResets(totals),
    ...showTolerated(results),
  ]
}

/** Returns each distinct reason with its count, most frequent first. */
const countReasons = (reasons: readonly string[]) =>
  [...new Set(reasons)]
    .map((why) => ({ why, n: reasons.filter((each) => each === why).length }))
    .toSorted((a, b) => b.n - a.n)

/** Groups the gallery tests that could not run by their reason. */
const showUntested = (bugs: readonly GalleryFinding[]): readonly string[] => {
  const reasons = bugs.flatMap((bug) =>
    bug.verdict === 'not tested'
      ? [bug.why.startsWith('the test needs') ? bug.why : 'the adapter refuses their options']
      : [],
  )
  const groups = countReasons(reasons)
  return [
    ...groups.slice(0, MAX_REASONS).map(({ why, n }) => `${plural(n, 'test')}: ${why}`),
    groups.length > MAX_REASONS ? '--verbose lists the other reasons' : '',
  ]
}

const MAX_REASONS = 4

/** The variables that let the specification check a step exactly. */
const ELECTION_FIELDS = ['currentTerm', 'votedFor', 'role']
const WANTED_FIELDS = [
  ...ELECTION_FIELDS,
  'log',
  'commitIndex',
  'lastApplied',
  'nextIndex',
  'matchIndex',
]

/** The variables that show the mistakes that are specific to an option. */
const OPTION_FIELDS: Readonly<Partial<Record<OptionName, readonly string[]>>> = {
  ReadIndex: ['readIndex'],
  LeaseRead: ['leaseWindow', 'heardFromLeader'],
  AsynchronousStorage: ['durableIndex'],
}

/**
 * The variables that help only together with readRound. Without it, they would keep `fuzz` from following
 * queued reads, and they do not fit a lease that heartbeats renew.
 */
const ROUND_FIELDS = ['readIndex', 'leaseWindow']

/** Lists the additions to the adapter that would let the search check more. */
const searchOffers = ({
  ready,
  reported,
  supported,
  totals,
  stage,
  lab,
}: FuzzResults): readonly string[] => {
  if (supported === undefined || lab !== undefined || totals.runs === 0) return []
  // A Raft that pipelines is tested just as much if it does not declare Pipelining.
  const options = OPTIONS.filter(
    (option) =>
      option !== 'Pipelining' && !supported.options.includes(option) && !(option in totals.options),
  )
  const sizes = Array.from({ length: MAX_CLUSTER_SIZE }, (_, k) => k + 1).filter(
    (n) => !supported.sizes.includes(n),
  )
  const hasCommands = includesStage(stage, 'replication')
  const used = OPTIONS.filter((option) => option in totals.options)
  const wanted = [
    ...WANTED_FIELDS,
    ...used.flatMap((option) => OPTION_FIELDS[option] ?? []),
  ].filter((name) => !ROUND_FIELDS.includes(name) || 'state.readRound' in totals.fields)
  const fields = (hasCommands ? wanted : ELECTION_FIELDS).filter(
    (name) => !(`state.${name}` in totals.fields),
  )
  const results = (['digest', 'executed', 'reads'] as const)
    .filter((name) => !reported[name] && (name !== 'reads' || used.includes('ReadIndex')))
    .map((name) => `"${name}"`)
  return [
    options.length === 0 || stage !== undefined
      ? ''
      : `support any of these options that your Raft has: ${options.join(', ')}`,
    sizes.length === 0 ? '' : `support these cluster sizes: ${sizes.join(', ')}`,
    fields.length === 0 ? '' : `report ${fields.join(', ')} in "state", to find mistakes sooner`,
    results.length === 0 || !hasCommands
      ? ''
      : `report ${results.join(', ')}, to check the state machines`,
    totals.lackingEntries === 0
      ? ''
      : 'report every field of each entry before compacting it, to check "executed"',
    hasCommands && totals.rules.SucceededCommandCommitted === 0
      ? 'report "results", to check what clients are told'
      : '',
    reported.timers ? '' : 'report "timers", to find timers that are missing or not canceled',
    ready?.can?.includes('crash') === true || !includesStage(stage, 'crashes')
      ? ''
      : 'support "crash", to test the order of writes and sends',
  ]
}

const showUncheckedRules = ({ totals, stage }: FuzzResults): readonly string[] => {
  const rules = SAFETY_RULE_NAMES.filter(
    (rule) => totals.rules[rule] === 0 && isRuleInStage(stage, rule),
  )
  const applicable = rules.filter(
    (rule) => rule !== 'AcknowledgedEntriesDurable' || 'AsynchronousStorage' in totals.options,
  )
  return labeled('safety rules', ...wrapList(applicable))
}

const MAX_LISTED_GAPS = 3

/** Lists the traces that were not followed. If there are many, it only counts those that a correct Raft may leave. */
const showGaps = (gaps: readonly ReplayGap[], verbose: boolean): readonly string[] => {
  const unexpected = gaps.filter(({ cause }) => cause === undefined)
  if (verbose || gaps.length - unexpected.length <= MAX_LISTED_GAPS)
    return gaps.flatMap((gap) => showGap(gap, verbose))
  const reasons = gaps.flatMap(({ cause, why }) =>
    cause === 'refused' || cause === 'options' ? why : [],
  )
  const groups = countReasons(reasons)
  const rows = [
    ...groups.slice(0, MAX_REASONS),
    {
      why: 'other options or sizes that the adapter lacks',
      n: groups.slice(MAX_REASONS).reduce((sum, { n }) => sum + n, 0),
    },
    {
      why: 'the replay skipped or altered an input',
      n: gaps.filter(({ cause }) => cause === 'choices').length,
    },
  ]
  return [
    ...unexpected.flatMap((gap) => showGap(gap, verbose)),
    ...rows.filter(({ n }) => n > 0).map(({ why, n }) => `${plural(n, 'trace')}: ${why}`),
    '--verbose lists each trace and its reason',
  ]
}

const showUnfinished = ({ totals, search, replay }: FuzzResults, verbose: boolean) =>
  labeled(
    'runs',
    totals.stopped === 0 ? '' : `${count(totals.stopped)} ended early: ${totals.stopReason ?? ''}`,
    search?.refused ? `${count(search.refused)} were refused by the adapter` : '',
    ...showGaps(replay?.gaps ?? [], verbose),
  )

const showNotReached = (results: FuzzResults, verbose: boolean): readonly string[] => {
  const { totals, gallery = [], stage } = results
  const situations = notReached(totals.situations).filter((name) => isSituationInStage(stage, name))
  const listed = verbose || hasReachedAny(totals.situations) ? situations : [ALL_SITUATIONS]
  const untaken = totals.runs === 0 ? [] : namesWith(totals.actions, (n) => n === 0)
  return [
    ...labeled('gallery', ...showUntested(withoutLaterStages(gallery))),
    ...showUninterrupted(results),
    ...showUnfinished(results, verbose),
    ...labeled('situations', ...wrapList(totals.runs === 0 ? [] : listed)),
    ...labeled('actions', ...wrapList(untaken.filter((name) => isNameInStage(stage, name)))),
    ...showUncheckedRules(results),
    ...(results.lab === undefined ? showUntestedResets(totals) : []),
    ...labeled('to test more', ...searchOffers(results)),
  ]
}

const withTestedStage = (results: FuzzResults): FuzzResults => ({
  ...results,
  stage: results.stage ?? results.replayStage,
})

/** Formats the parts of Raft that were and were not tested. */
export const showFuzzCoverage = (results: FuzzResults, verbose: boolean): readonly string[] => {
  const tested = withTestedStage(results)
  return showReach(showReached(tested, verbose), showNotReached(tested, verbose))
}

const MORE_TO_TEST =
  '--verbose lists what was not reached, and the additions to the adapter that would test more.'

/** Formats a few lines on what was tested. A replay is not meant to reach every situation, so it counts none. */
export const showBriefCoverage = (given: FuzzResults): readonly string[] => {
  const results = withTestedStage(given)
  const { totals, gallery, replay, stage } = results
  const tests = gallery && withoutLaterStages(gallery)
  const rows = [
    ...(tests ? showGallery(tests) : []),
    ...showSearch(results),
    ...showRecoveries(results),
    ...showComparedResets(totals),
    ...showTolerated(results),
  ]
  if (replay === undefined)
    return [
      showShortReach(totals.situations, (name) => isSituationInStage(stage, name)),
      ...rows,
      ...showUnfinished(results, false),
      results.lab === undefined ? MORE_TO_TEST : '--verbose lists what was not reached.',
    ]
  return showReach(
    [...showReplays(results), ...rows],
    [...labeled('gallery', ...showUntested(tests ?? [])), ...showUnfinished(results, false)],
  )
}
