/** Defines an entry of the bug gallery and tests an implementation for it. */
import type { OptionName } from '../../raft/Constants.ts'
import type { ActionName } from '../../raft/Actions.ts'
import type { Situation } from '../../safety/situations/Situations.ts'
import { serverIds } from '../../sim/Config.ts'
import type {
  AdapterCapability,
  InitRequest,
  ReadyResponse,
  RejectedResponse,
} from '../../trace/Adapter.ts'
import { createLeaseGrants } from '../LeaseTiming.ts'
import { createNetwork } from '../Schedule.ts'
import { type GalleryCluster, abortRun, assume, NOT_TESTED } from './GalleryCluster.ts'

export interface GalleryBug {
  readonly name: string
  /** The bug's number in docs/results/common-bugs.md. Several runs may test forms of one bug. */
  readonly catalogNumber: number
  /** The relevant section of the paper, such as '5.3', or of the dissertation, such as 'D 4.1'. */
  readonly section: string
  /**
   * The sources for this form of the bug, separated by commas, or 'textbook' if there is no public
   * report. Each source is also listed in the bug's catalog entry.
   */
  readonly seenIn: string
  /** The behavior that the run observes in an affected implementation. */
  readonly symptom: string
  /** Says how an adapter can cause the symptom in a correct implementation, and how to fix that adapter. */
  readonly advice?: string
  /** The number of servers. Defaults to 3. */
  readonly servers?: number
  /** The number of initial voters. Defaults to all servers. */
  readonly voters?: number
  /** Alternative sets of required options. The run uses the first set that the adapter supports. */
  readonly optionSets?: readonly (readonly OptionName[])[]
  /** An option that makes the symptom legal or impossible. The bug is not tested if it is enabled. */
  readonly excludedOption?: OptionName
  /** A capability that the adapter must list in `can`. */
  readonly needs?: AdapterCapability
  /** If set, the symptom is harmful only under this condition, and is a warning instead of a failure. */
  readonly harmfulOnlyIf?: string
  /** A situation that the search rarely reaches, and that counts as reached if this run passes. */
  readonly situation?: Situation
  /** Earlier gallery entries that also cause this symptom. */
  readonly maskedBy?: readonly string[]
  /**
   * Runs the scenario and returns true if the symptom occurs. With `needs: 'crash'`, it is called
   * once for each crash point, numbered from 1.
   */
  readonly run: (c: GalleryCluster, crash: number) => Promise<boolean>
  /**
   * Repeats the scenario in a fresh cluster if LeaseRead is enabled and `run` finds no symptom, or does not
   * finish. Only the last read may find the leader without a lease. An earlier one could hide a broken lease,
   * because the leader may step down, or make later reads wait without checking its lease.
   */
  readonly runWithFinalRead?: (c: GalleryCluster) => Promise<boolean>
}

/** The implementation under test, accessed through its adapter. */
export interface GallerySubject extends Pick<GalleryCluster, 'ask' | 'onLoss'> {
  readonly begin: (cluster: InitRequest) => Promise<ReadyResponse | RejectedResponse>
}

/** The result of testing an implementation for one bug. */
export type GalleryFinding = Pick<
  GalleryBug,
  'name' | 'catalogNumber' | 'section' | 'seenIn' | 'symptom' | 'harmfulOnlyIf'
> &
  Verdict

type Verdict =
  | { readonly verdict: 'not tested'; readonly why: string }
  | {
      readonly verdict: 'affected' | 'not affected'
      /** The number of inputs in the run. */
      readonly inputs: number
      /** True if a message was duplicated or was overtaken by a later one on the same link. */
      readonly reordered: boolean
    }

/**
 * Returns the actions that the implementation must take automatically. Many bugs consist of taking
 * these actions at the wrong time, so the gallery must leave the timing to the implementation.
 */
const requiredAutomaticActions = (options: readonly OptionName[]): readonly ActionName[] => [
  'UpdateTerm',
  'BecomeLeader',
  'AdvanceCommitIndex',
  ...(options.includes('JointConsensus') ? (['AppendNewConfiguration'] as const) : []),
  ...(options.includes('ReadIndex') ? (['ServeRead'] as const) : []),
]

export const lacksCapability = (name: AdapterCapability): string =>
  `the test needs the "${name}" capability, but the adapter does not list it in "can"`

/** Starts a cluster for the bug's run. Aborts the run if the adapter lacks a required feature. */
const startCluster = async (
  bug: GalleryBug,
  { begin, ask, onLoss }: GallerySubject,
): Promise<GalleryCluster> => {
  const { optionSets = [[]], excludedOption, needs } = bug
  const servers = serverIds(bug.servers ?? 3)
  const voters = servers.slice(0, bug.voters)
  let reason = ''
  for (const wanted of optionSets) {
    const ready = await begin({
      servers,
      ...(bug.voters && { initialVoters: voters }),
      options: wanted,
    })
    if ('refused' in ready) {
      reason = ready.refused
      continue
    }
    const { options = wanted, does, can = [], mayDecline = [] } = ready
    reason = `the adapter must support ${wanted.join(' and ')}`
    if (!wanted.every((option) => options.includes(option))) continue
    if (excludedOption)
      assume(
        !options.includes(excludedOption),
        `the test needs ${excludedOption} to be disabled, but the adapter enables it`,
      )
    if (needs) assume(can.includes(needs), lacksCapability(needs))
    for (const action of requiredAutomaticActions(wanted))
      assume(
        does.includes(action),
        `the test needs the implementation to take ${action} automatically, but the adapter does not list it in "does"`,
      )
    const latest: GalleryCluster['latest'] = new Map()
    const expiresLeases = options.includes('LeaseRead') && !does.includes('LeaseLapsed')
    return {
      voters,
      options,
      does,
      can,
      mayDecline,
      isOrdered: ready.network === 'ordered',
      ask,
      ...(onLoss && { onLoss }),
      network: createNetwork(),
      inputs: [],
      reads: [],
      steps: [],
      latest,
      slow: new Set(),
      slowToApply: new Set(),
      ...(expiresLeases && { leases: createLeaseGrants((id) => latest.get(id)?.state ?? {}) }),
    }
  }
  return abortRun(reason)
}

const isReordered = ({ inputs, network }: GalleryCluster): boolean => {
  const latest = new Map<string, number>()
  return inputs.some(({ received }) => {
    const at = network.history().findIndex((one) => one === received)
    if (received === undefined || at < 0) return false
    const link = String([received.message.source, received.message.dest])
    const before = latest.get(link) ?? -1
    latest.set(link, at)
    return at <= before
  })
}

/** The number of crash points to try. Crash point n follows the nth write or send of a step. */
const CRASH_POINTS = 5

const verdictOf = (c: GalleryCluster, isAffected: boolean): Verdict => {
  const reordered = isReordered(c)
  assume(
    !c.isOrdered || !reordered,
    'the test needs to reorder or duplicate messages, but the network is ordered',
  )
  assume(
    c.disturbance === undefined,
    `the test needs to run as planned, but ${c.disturbance ?? ''}`,
  )
  return { verdict: isAffected ? 'affected' : 'not affected', inputs: c.inputs.length, reordered }
}

/** Returns the verdict of a run, which is 'not tested' if the run is aborted. */
const unlessAborted = async (run: () => Promise<Verdict>): Promise<Verdict> => {
  try {
    return await run()
  } catch (error) {
    if (!(error instanceof Error) || error.cause !== NOT_TESTED) throw error
    return { verdict: 'not tested', why: error.message }
  }
}

const testForBug = (bug: GalleryBug, subject: GallerySubject): Promise<Verdict> =>
  unlessAborted(async () => {
    for (let crash = 1; ; crash++) {
      const c = await startCluster(bug, subject)
      const found = await unlessAborted(async () => verdictOf(c, await bug.run(c, crash)))
      if (found.verdict === 'affected') return found
      if (bug.runWithFinalRead && c.options.includes('LeaseRead')) {
        const fresh = await startCluster(bug, subject)
        const second = verdictOf(fresh, await bug.runWithFinalRead(fresh))
        // Either run can show the bug, but it takes both to rule it out.
        return second.verdict === 'affected' || found.verdict === 'not affected' ? second : found
      }
      if (found.verdict === 'not tested' || bug.needs !== 'crash' || crash === CRASH_POINTS)
        return found
    }
  })

/**
 * Returns a function that takes the findings of `bugs` in order, and turns a symptom that an earlier bug
 * already explains into 'not tested'.
 *
 * @param accepted the tests whose symptoms the user accepts. They mask only other accepted tests.
 */
export const createMasking = (bugs: readonly GalleryBug[], accepted: readonly string[] = []) => {
  const detected = new Set<string>()
  return (finding: GalleryFinding): GalleryFinding => {
    if (finding.verdict !== 'affected') return finding
    const { verdict: _verdict, inputs: _inputs, reordered: _reordered, ...test } = finding
    detected.add(test.name)
    const { maskedBy = [] } = bugs.find(({ name }) => name === test.name) ?? {}
    const maskingBug = maskedBy.find(
      (other) => detected.has(other) && (accepted.includes(test.name) || !accepted.includes(other)),
    )
    return maskingBug === undefined
      ? finding
      : {
          ...test,
          verdict: 'not tested',
          why: `masked by ${maskingBug}, which has the same symptom`,
        }
  }
}

/**
 * Tests an implementation for one bug in a fresh cluster. The run looks only for its own symptom and
 * ignores other deviations from the specification.
 *
 * @throws Any error from `subject`, except those raised by `abortRun`.
 */
export const findBug = async (
  bug: GalleryBug,
  subject: GallerySubject,
): Promise<GalleryFinding> => {
  const { name, catalogNumber, section, seenIn, symptom, harmfulOnlyIf } = bug
  return {
    name,
    catalogNumber,
    section,
    seenIn,
    symptom,
    ...(harmfulOnlyIf && { harmfulOnlyIf }),
    ...(await testForBug(bug, subject)),
  }
}
