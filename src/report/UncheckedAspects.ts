/** Describes the aspects of a run that a `conforms` verdict does not cover. */
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { CheckedRun } from '../check/runs/checkRun.ts'
import type { OptionName } from '../raft/Constants.ts'
import type { SafetyRule } from '../safety/Rules.ts'
import type { SafetyResult } from '../safety/SafetyResult.ts'
import { isEtcdLog } from '../trace/etcd/Header.ts'

type RunResults = Pick<CheckedRun, 'run' | 'header' | 'verdict' | 'safety' | 'conformance'>

interface Usage {
  readonly took: (action: string) => boolean
  readonly has: (...options: readonly OptionName[]) => boolean
  readonly servesReads: boolean
}

/** An unlogged field, and the faults that it can hide. */
interface FieldGap {
  readonly field: string
  /** The start of a sentence about the field, if its name followed by "is" does not fit. */
  readonly subject?: string
  readonly faults: string
}

/** A field that no safety rule needs, but without which conformance can miss a bug. */
interface ConformanceField extends FieldGap {
  readonly matters: (usage: Usage) => boolean
}

/** The fields that can hide a bug that loses data or serves stale data. */
const ESSENTIAL_FIELDS: readonly ConformanceField[] = [
  {
    field: 'state.matchIndex',
    faults: 'stale or miscounted acknowledgments',
    matters: ({ took }) => took('HandleAppendEntriesResponse'),
  },
  {
    field: 'state.readIndex',
    faults: 'reads that no quorum has confirmed',
    matters: ({ servesReads }) => servesReads,
  },
]

const FURTHER_FIELDS: readonly ConformanceField[] = [
  {
    field: 'state.nextIndex',
    faults: 'a wrong choice of entries to send',
    matters: ({ took }) => took('HandleAppendEntriesResponse'),
  },
  {
    field: 'state.configuration',
    faults: 'configurations that take effect at the wrong time',
    matters: ({ has }) => has('JointConsensus', 'SingleServerChanges'),
  },
  {
    field: 'state.heardFromLeader',
    faults: 'faults in leader stickiness',
    matters: ({ has }) => has('PreVote', 'CheckQuorum'),
  },
  {
    field: 'state.transferTarget',
    faults: 'leadership transfers that never end',
    matters: ({ has }) => has('LeadershipTransfer'),
  },
  {
    field: 'state.leaseWindow',
    faults: 'leases that outlive a leadership transfer',
    // A lease that heartbeats renew has no window.
    matters: ({ has, took }) =>
      has('LeaseRead') && (took('BeginReadRound') || !took('ServeLeaseRead')),
  },
]

const EVIDENCE_FIELDS = {
  digest: { field: 'digest', subject: 'Digests are', faults: 'state machines that diverge' },
  durableIndex: { field: 'state.durableIndex', faults: 'acknowledgments before fsync' },
  reads: { field: 'reads', subject: 'Reads are', faults: 'stale reads' },
  results: { field: 'results', subject: 'Results of commands are', faults: 'misled clients' },
}

const unloggedOf = (
  candidates: readonly ConformanceField[],
  { header: { options = [] }, safety, conformance }: RunResults,
): readonly ConformanceField[] => {
  if (conformance === undefined) return []
  const { actions, fields } = conformance.coverage
  const usage: Usage = {
    took: (action) => action in actions,
    has: (...names) => names.some((name) => options.includes(name)),
    servesReads: safety.rules.ReadFreshness.status !== 'not exercised',
  }
  return candidates.filter(({ field, matters }) => !(field in fields) && matters(usage))
}

const OPTIONS_GAP: FieldGap = {
  field: 'header.options',
  faults: 'faults in a feature that no line reveals',
}

const furtherFieldsOf = (checked: RunResults): readonly FieldGap[] => [
  ...checked.safety.unlogged.map((name) => EVIDENCE_FIELDS[name]),
  ...unloggedOf(FURTHER_FIELDS, checked),
  ...(checked.conformance && checked.run.header.options === undefined ? [OPTIONS_GAP] : []),
]

const describe = ({ field, subject = `${field} is`, faults }: FieldGap): string =>
  `${subject} not logged, so ${faults} can be missed.`

/**
 * Returns one sentence for each omission in a run's logging that can hide a bug. Without `verbose`, leaves
 * out the fields of `furtherFieldNames`.
 */
export const gapsOf = (run: RunResults, verbose: boolean): readonly string[] => [
  ...run.safety.gaps,
  ...unloggedOf(ESSENTIAL_FIELDS, run).map(describe),
  ...(verbose ? furtherFieldsOf(run).map(describe) : []),
]

/** Returns the unlogged fields that not every implementation has or needs to log. */
export const furtherFieldNames = (run: RunResults): readonly string[] =>
  furtherFieldsOf(run).map(({ field }) => field)

/** With this many lines on gaps and one on further fields, a passing report still fits in ten. */
const MAX_GAP_LINES = 3

/** Puts the last gaps on one line, without their consequences. A user must still learn what to log. */
const condensed = (gaps: readonly string[]): readonly string[] => {
  if (gaps.length <= MAX_GAP_LINES) return gaps
  const causes = gaps.slice(MAX_GAP_LINES - 1).map((gap) => gap.replace(/, so .*/, '.'))
  return [...gaps.slice(0, MAX_GAP_LINES - 1), `${causes.join(' ')} (--verbose says why)`]
}

const ETCD_GAPS =
  "etcd's trace log omits fields, so some bugs cannot be detected (--verbose lists them)."

/** Returns a few lines on the gaps of some runs. Only runs that pass get advice on further fields. */
export const briefGapsOf = (runs: readonly RunResults[]): readonly string[] => {
  const extensible = runs.filter(({ header }) => !isEtcdLog(header))
  const passed = extensible.filter(({ verdict }) => verdict === 'passed')
  const fields = [...new Set(passed.flatMap(furtherFieldNames))].join(', ')
  return [
    ...condensed([
      ...(extensible.length < runs.length ? [ETCD_GAPS] : []),
      ...new Set(extensible.flatMap((run) => gapsOf(run, false))),
    ]),
    ...(fields === '' ? [] : [`To check more, log ${fields} (--verbose says why).`]),
  ]
}

/**
 * Returns one description for each aspect of the run that the checker could not verify, based on
 * the trace's Raft options and actions.
 */
export const uncheckedAspects = (
  options: readonly string[],
  { actions }: CoverageReport,
  { rules }: SafetyResult,
): readonly string[] => {
  const { Restart = 0, ServeRead = 0, ServeLeaseRead = 0 } = actions
  const isExercised = (rule: SafetyRule): boolean => rules[rule].status !== 'not exercised'
  return [
    ...((ServeRead + ServeLeaseRead > 0 || isExercised('ReadFreshness')) &&
    !isExercised('ReadMatchesState')
      ? ['the values that reads returned (log each as "value" in reads.served)']
      : []),
    ...(options.includes('Compaction') &&
    Restart > 0 &&
    rules.StateMachineDigest.status !== 'checked'
      ? ['whether the state machine is restored from its snapshot after a restart']
      : []),
  ]
}
