/** A known bug, and how an implementation is tried for it. */
import type { ActionName } from '../../raft/Actions.ts'
import { serverIds } from '../../sim/Config.ts'
import type { Ability, ClusterAsked, Ready, Refusal } from '../../trace/Adapter.ts'
import type { OptionName } from '../../trace/RaftTrace.ts'
import { createNetwork } from '../Stage.ts'
import { type GalleryCluster, giveUp, sure, UNTRIED } from './Cluster.ts'

export interface Bug {
  readonly name: string
  /** Of the paper, or of the dissertation, D. */
  readonly section: string
  /** Who had it, with the number of the report or the version. */
  readonly seenIn: string
  /** What the run sees of an implementation that has it. */
  readonly symptom: string
  /** How many there are; absent: 3. */
  readonly servers?: number
  /** How many of them vote from the start; absent: all. */
  readonly voters?: number
  /** The options that it needs: the first of these sets that the implementation offers. */
  readonly under?: readonly (readonly OptionName[])[]
  /** With this option the symptom says nothing. */
  readonly unless?: OptionName
  readonly needs?: Ability
  /** Bugs, earlier in the gallery, that have this symptom too. */
  readonly hiddenBy?: readonly string[]
  /** Whether the symptom shows. With `needs: 'crash'` it is run for each place of the crash. */
  readonly shows: (c: GalleryCluster, crash: number) => Promise<boolean>
}

/** An implementation behind its adapter. */
export interface Subject {
  readonly begin: (cluster: ClusterAsked) => Promise<Ready | Refusal>
  readonly ask: GalleryCluster['ask']
}

export type Finding = Pick<Bug, 'name' | 'section' | 'seenIn' | 'symptom'> & Verdict

type Verdict =
  | { readonly verdict: 'cannot be tried'; readonly why: string }
  | {
      readonly verdict: 'has it' | 'has not'
      /** How many inputs the run had. */
      readonly inputs: number
      /** Whether a message of the run came twice, or behind a later one of its link. */
      readonly reordered: boolean
    }

/** Where the bugs are: a server that is told when to take these decides nothing. */
const decisions = (options: readonly OptionName[]): readonly ActionName[] => [
  ...(['UpdateTerm', 'BecomeLeader', 'AdvanceCommitIndex'] as const),
  ...(options.includes('JointConsensus') ? (['AppendNewConfiguration'] as const) : []),
  ...(options.includes('ReadIndex') ? (['ServeRead'] as const) : []),
]

const clusterFor = async (bug: Bug, { begin, ask }: Subject): Promise<GalleryCluster> => {
  const { under = [[]], unless, needs } = bug
  const servers = serverIds(bug.servers ?? 3)
  const voters = servers.slice(0, bug.voters)
  let refusal = ''
  for (const wanted of under) {
    const ready = await begin({
      servers,
      ...(bug.voters && { initialVoters: voters }),
      options: wanted,
    })
    if ('refused' in ready) {
      refusal = ready.refused
      continue
    }
    const { options = wanted, does, can = [] } = ready
    refusal = `it takes ${wanted.join(' and ')}`
    if (!wanted.every((option) => options.includes(option))) continue
    if (unless) sure(!options.includes(unless), `the run says nothing with ${unless}`)
    if (needs) sure(can.includes(needs), `"${needs}" is not in "can"`)
    for (const action of decisions(wanted))
      sure(does.includes(action), `${action} is not in "does"`)
    const network = createNetwork()
    return {
      voters,
      options,
      does,
      can,
      ask,
      network,
      inputs: [],
      latest: new Map(),
      slow: new Set(),
    }
  }
  return giveUp(refusal)
}

const isReordered = ({ inputs, network }: GalleryCluster): boolean => {
  const latest = new Map<string, number>()
  return inputs.some(({ received }) => {
    const at = network.everSent().findIndex((one) => one === received)
    if (received === undefined || at < 0) return false
    const link = String([received.message.source, received.message.dest])
    const before = latest.get(link) ?? -1
    latest.set(link, at)
    return at <= before
  })
}

/** A crash is tried behind each of the first so many writes and sends of a step. */
const crashes = 5

const verdictOn = async (bug: Bug, subject: Subject): Promise<Verdict> => {
  try {
    for (let crash = 1; ; crash++) {
      const c = await clusterFor(bug, subject)
      const shows = await bug.shows(c, crash)
      if (shows || bug.needs !== 'crash' || crash === crashes)
        return {
          verdict: shows ? 'has it' : 'has not',
          inputs: c.inputs.length,
          reordered: isReordered(c),
        }
    }
  } catch (error) {
    if (!(error instanceof Error) || error.cause !== UNTRIED) throw error
    return { verdict: 'cannot be tried', why: error.message }
  }
}

/**
 * Tries an implementation for each of the bugs, in a new cluster each. Only the symptom is judged:
 * whatever else differs from the specification is not looked at.
 *
 * @throws what the subject throws, unless by `giveUp`
 */
export const tryBugs = async (
  bugs: readonly Bug[],
  subject: Subject,
): Promise<readonly Finding[]> => {
  const findings: Finding[] = []
  const showing = new Set<string>()
  for (const bug of bugs) {
    const { name, section, seenIn, symptom, hiddenBy = [] } = bug
    const found = await verdictOn(bug, subject)
    if (found.verdict === 'has it') showing.add(name)
    const wider = showing.has(name) ? hiddenBy.find((other) => showing.has(other)) : undefined
    const verdict: Verdict =
      wider === undefined
        ? found
        : { verdict: 'cannot be tried', why: `${wider} has the same symptom` }
    findings.push({ name, section, seenIn, symptom, ...verdict })
  }
  return findings
}
