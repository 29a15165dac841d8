/** Replays the golden traces on the core and on its mutants, in memory. */
import { readFileSync } from 'node:fs'
import { GOLDEN_TRACES } from '../../scripts/generate/GoldenTraces.ts'
import type { Mutant } from '../../scripts/mutants/Mutant.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { mapStep } from '../../scripts/mutants/Patch.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import { replayPlan } from '../../src/fuzz/RecordedSchedule.ts'
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { configurationUpTo } from '../../src/raft/ServerConfiguration.ts'
import { OPTIONS, type TraceHeader, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { coreAdapter, type CoreAdapterOptions } from './coreAdapter.ts'
import { runOn } from './Runs.ts'

export const readGolden = (name: string) => {
  const [header, ...lines] = readFileSync(`traces/golden/${name}.ndjson`, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line)) as [TraceHeader, ...TraceLine[]]
  return { name, header, lines, options: header.options ?? [], plan: replayPlan(header, lines) }
}

/** The traces, with the most specific ones first, because those catch a mutant soonest. */
const traces = Object.keys(GOLDEN_TRACES)
  .toReversed()
  .map(readGolden)
  .toSorted((a, b) => b.options.length - a.options.length)

/** Returns the traces that need no other options than the given ones. */
export const goldenTracesFor = (options: readonly OptionName[]) =>
  traces.filter((trace) => trace.options.every((option) => options.includes(option)))

/** Returns an adapter for the core that also reports its configuration, its last command and its reads. */
export const reportingCore = (config: Partial<CoreAdapterOptions>) =>
  coreAdapter({
    grain: 'step',
    executes: true,
    reportsReads: true,
    show: (state, s) => ({
      ...state,
      configuration: configurationUpTo(s, s.log.length),
      // The protocol requires a set, even if a mutant counts a vote twice.
      votesGranted: [...new Set(state.votesGranted)],
    }),
    ...config,
  })

/**
 * Returns an adapter whose state machine is the list of the commands in its Apply effects. The core's own
 * register hides a wrong effect, and a command that the next one overwrites.
 */
export const coreWithHistory = (config: Partial<CoreAdapterOptions>) => {
  const apply = mapStep(config.rules?.ApplyEntry ?? ApplyEntry, (step, { machine }) => {
    const commands = step.effects.map(
      (it) => it._tag === 'Apply' && 'value' in it.entry && it.entry.value,
    )
    const state = [machine.state, ...commands].filter((it) => typeof it === 'string').join() || null
    return { ...step, server: { ...step.server, machine: { ...machine, state } } }
  })
  const core = reportingCore({ ...config, rules: { ...config.rules, ApplyEntry: apply } })
  return (line: string): string =>
    core(line).replace(/"executed":"([^"]*?)([^",]+)"/, '"digest":"$1$2","executed":"$2"')
}

export const optionsOf = ({ options }: Mutant) => OPTIONS.filter((option) => options[option])

const SUBJECTS: readonly OptionName[] = [
  'Compaction',
  'SingleServerChanges',
  'JointConsensus',
  'PreVote',
  'LeadershipTransfer',
  'ReadIndex',
]

/** The mutants of basic Raft, and of the options that the traces test. */
export const goldenMutants = mutants.filter((mutant) =>
  optionsOf(mutant).every((option) => SUBJECTS.includes(option)),
)

/** The mutants that survive a replay, by the reason. */
export const SURVIVORS = {
  'needs a crash within a step': [
    'AcknowledgedBeforeOnDisk',
    'RewritesMatchingEntries',
    'SnapshotAcknowledgedBeforeOnDisk',
    'TermAndVoteNotAtomicAtNewTerm',
    'TermAndVoteNotAtomicAtTimeout',
    'VoteGrantedBeforeOnDisk',
  ],
  'needs an input that the specification disables': [
    'CandidateAppendsCommand',
    'CommandsDuringATransfer',
    'NonVoterCampaigns',
    'PreCandidateDespiteLeaderContact',
    'ReadServedBeforeCommitInTerm',
    'RemovedLeaderAddsLearner',
    'TransferToItself',
  ],
  'needs a state machine that lags behind commitIndex': [
    'ReadIndexIsLastApplied',
    'SnapshotComparedWithLastApplied',
    'SnapshotCoversUnappliedEntries',
  ],
  'needs a learner or a transfer during a joint change, and is safe': [
    'LearnersDroppedAfterJoint',
    'NewConfigurationDuringTransfer',
  ],
  'only leaves a read unanswered': ['ReadsNeverServed', 'ServesReadsOfPreviousRound'],
  'shows only as a benign deviation': [
    'CandidateIgnoresTheLeader',
    'MatchIndexDecreases',
    'NewSnapshotSentFromOldOffset',
    'PreVoteGrantedDespiteLeaderContact',
    'PreVoteOfAnyTermCounts',
    'TimeoutNowBeforeTargetCatchesUp',
    'VoteDeniedOutsideConfiguration',
  ],
  'changes nothing that an adapter shows': [
    // All servers make the same mistake, so their digests agree.
    'AppliesTwice',
    'AppliesWithPreviousIndex',
    // A snapshot has two chunks, and without sessions the first is always the same.
    'ChunksOfTwoLeadersMixed',
    // The vote is listed twice, but a quorum counts servers.
    'DuplicateVoteCountedTwice',
    // The core sends all of the entries that a follower lacks.
    'HeartbeatIgnoresNextIndex',
    'SendsOneEntryTooMany',
  ],
}

export const survivorKindOf = ({ name }: Mutant): string | undefined =>
  Object.entries(SURVIVORS).find(([, names]) => names.includes(name))?.[0]

/** Returns the first finding in a replay on a mutant, and its trace. Returns undefined if the mutant survives. */
export const replayOnMutant = async (
  mutant: Mutant,
  extraOptions: readonly OptionName[],
  config: Partial<CoreAdapterOptions> = {},
): Promise<string | undefined> => {
  const options = [...optionsOf(mutant), ...extraOptions]
  const adapter = 'ApplyEntry' in mutant.replaces ? coreWithHistory : reportingCore
  const core = adapter({ options, rules: mutant.replaces, ...config })
  for (const { name, plan } of goldenTracesFor(options)) {
    const { failure } = await runOn(core, plan)
    if (failure !== undefined) return `${failureName(failure)} in ${name}`
  }
  return undefined
}
