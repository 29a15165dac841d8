/**
 * Decides which rules of docs/reference/safety-rules.md a run breaks. It sees the true state of the
 * servers, and never the trace.
 */
import type { SafetyRule } from '../../../src/safety/Rules.ts'
import type { OracleRule } from './Clients.ts'
import {
  acknowledgedIn,
  becomesLeader,
  committedBy,
  createHistory,
  isFromLeader,
  leads,
  type Origin,
  remember,
  type RunHistory,
  storedIn,
  type TrueStep,
  votesIn,
} from './History.ts'
import {
  type AdversaryWorld,
  endOfLog,
  termAt,
  type TrueEntry,
  type TrueMessage,
  type TrueServer,
  type TrueVoters,
  votersAt,
  type WaitingCommand,
} from './World.ts'

/** The events between the step that first breaks a rule and the earlier step that it contradicts. */
interface Span {
  /** True if the server that took either step restarted. */
  readonly restart: boolean
  /** True if a leader was elected, other than the first one of the run. */
  readonly reelection: boolean
}

export type BrokenRules = ReadonlyMap<SafetyRule, Span>

interface Context {
  readonly world: AdversaryWorld
  readonly history: RunHistory
  readonly broken: BrokenRules
  readonly own: ReturnType<RunHistory['of']>
  /** Returns the step in which the server first stored `entry`, or else the current step. */
  readonly since: (entry: TrueEntry | undefined) => Origin
}

/** Returns the earlier step that `step` contradicts, or a falsy value if the rule holds. */
type Check = (step: TrueStep, context: Context) => Origin | false | undefined

const isBehind = (a: TrueMessage['fields'], b: TrueMessage['fields']): boolean =>
  ((a.lastLogTerm ?? 0) - (b.lastLogTerm ?? 0) || (a.lastLogIndex ?? 0) - (b.lastLogIndex ?? 0)) < 0

/** Returns the entries from earlier terms. */
const inheritedBy = ({ log, term }: TrueServer) => log.filter((entry) => entry.term < term)

const isQuorum = ({ voters, newVoters }: TrueVoters, ids: readonly string[]): boolean =>
  [voters, newVoters].every(
    (set) => set.length === 0 || 2 * set.filter((id) => ids.includes(id)).length > set.length,
  )

const idsWhere = ({ servers }: AdversaryWorld, holds: (id: string) => unknown) =>
  servers.map(({ id }) => id).filter(holds)

/** Returns every way to split the servers into two groups. */
const splitsOf = ({ servers }: AdversaryWorld) =>
  Array.from({ length: 2 ** servers.length }, (_, bits) => {
    const side = (bit: number) =>
      servers.flatMap(({ id }, k) => ((bits >> k) % 2 === bit ? [id] : []))
    return [side(0), side(1)] as const
  })

const sameVoters = (a: TrueVoters, b: TrueVoters): boolean =>
  a.voters.toSorted().join() === b.voters.toSorted().join() &&
  a.newVoters.toSorted().join() === b.newVoters.toSorted().join()

/** Returns the entries that change the voters. An entry that repeats them is not a change. */
const changesIn = (world: AdversaryWorld, server: TrueServer) =>
  server.log.flatMap((entry, k) => {
    if (entry.configuration === undefined) return []
    const [from, to] = [votersAt(world, server, k), entry.configuration]
    return sameVoters(from, to) ? [] : [{ entry, index: k + 1, from, to }]
  })

type Change = ReturnType<typeof changesIn>[number]

/** Returns a check for the membership changes that a leader appends. */
const onChange =
  (
    check: (
      change: Change,
      previous: Change | undefined,
      ...rest: Parameters<Check>
    ) => ReturnType<Check>,
  ): Check =>
  (step, context) =>
    leads(step) &&
    step.server.log !== step.before.log &&
    changesIn(context.world, step.server)
      .map(
        (change, k, all) =>
          change.index > step.before.log.length && check(change, all[k - 1], step, context),
      )
      .find(Boolean)

/** Returns true if no later leader can lack the entry, even if no server knows that yet (§5.4.2). */
const isCommitted = ({ entry, index }: WaitingCommand, { world, history }: Context): boolean =>
  history.committed[index - 1]?.value.entry === entry ||
  [...history.leaderLogs].some(([term, log]) => {
    if (log[index - 1] !== entry) return false
    const lacking = (held: TrueEntry | undefined) =>
      idsWhere(world, (id) => !history.of(id).held.get(term)?.has(held))
    const own = log.slice(index - 1).find((each) => each.term === term)
    return lacking(entry).length === 0 || !isQuorum(votersAt(world, { log }), lacking(own))
  })

const PROPERTIES = {
  StateMachineSafety: ({ server, before, received }, { history, since }) => {
    const differs = (entries: readonly TrueEntry[]) =>
      history.committed.find(({ value }, k) => k < entries.length && entries[k] !== value.entry)
    const last = server.log[server.commitIndex - 1]
    const lacking =
      isFromLeader(received) &&
      server.commitIndex > before.commitIndex &&
      last !== history.leaderLogs.get(server.term)?.[server.commitIndex - 1]
    return differs(committedBy(server)) ?? differs(server.applied) ?? (lacking && since(last))
  },
  LeaderCompleteness: ({ server }, { world, history }) => {
    if (server.role !== 'Leader') return false
    const lost = history.committed.find(
      ({ value }, k) => value.term < server.term && value.entry !== server.log[k],
    )
    if (lost === undefined) return false
    // If a server has stored the entry and lost it, the damage goes back to that server.
    const { entry } = lost.value
    const losers = world.servers.filter(({ log }) => !log.includes(entry))
    return losers.map(({ id }) => history.of(id).stored.get(entry)).find(Boolean) ?? lost
  },
  ElectionSafety: ({ server }, { history }) => {
    const first = history.leaders.get(server.term)
    return server.role === 'Leader' && first?.id !== server.id && first
  },
  LogMatching: (step, { history, since }) => {
    const { server, before, received } = step
    for (const { entry, index } of storedIn(step)) {
      const previous = server.log[index - 2]
      const first = history.entries.get([index, entry.term].join())
      if (first?.value[0] !== entry || first.value[1] !== previous) return first
      if (entry.term < (previous?.term ?? 0)) return since(previous)
    }
    const { prevLogIndex: prev = -1, prevLogTerm } = received?.fields ?? {}
    // A follower need not check an entry that it has committed.
    const stores = prev > before.commitIndex && storedIn(step).length > 0
    return stores && termAt(before, prev) !== prevLogTerm && since(before.log[prev - 1])
  },
  LeaderAppendOnly: ({ server, before }, { since }) =>
    before.role === 'Leader' &&
    server.role === 'Leader' &&
    server.log.length < before.log.length &&
    since(before.log.at(-1)),
  StateMachineDigest: ({ server, before }, { history }) => {
    const first = history.machines.get(server.applied.length)
    const changed = server.machine !== before.machine || server.applied !== before.applied
    return changed && first?.value.join() !== server.machine.join() && first
  },
  ReadFreshness: ({ server, served }, { own }) =>
    served.map((id) => own.reads.get(id)).find((due) => server.applied.length < (due?.value ?? 0)),
  SucceededCommandCommitted: ({ succeeded }, context) => {
    const early = succeeded.find((command) => !isCommitted(command, context))
    return early && context.since(early.entry)
  },
  FailedCommandNotCommitted: (_, { history }) => {
    const entry = history.committed.find(({ value }) => history.failed.get(value.entry))?.value
      .entry
    return entry && history.of(history.failed.get(entry)?.id ?? '').stored.get(entry)
  },
} satisfies Record<string, Check>

const ELECTIONS = {
  TermMonotonicity: ({ server, before }, { own }) =>
    server.term < before.term && own.terms.get(before.term),
  SingleVote: (step, { own }) => {
    const first = own.votes.get(step.server.term)
    return votesIn(step).some((candidate) => candidate !== first?.value) && first
  },
  VoteRetention: ({ server }, { own }) => server.votedFor === null && own.votes.get(server.term),
  ElectionRestriction: (step, { own, since }) =>
    step.received !== undefined &&
    votesIn(step).includes(step.received.source) &&
    own.leaderTerm < step.server.term &&
    isBehind(step.received.fields, endOfLog(step.server)) &&
    since(step.server.log.at(-1)),
  CandidateLogClaim: (step, { own, since }) => {
    const claim = own.claims.get(step.server.term)?.value.fields ?? {}
    const { before } = step
    return becomesLeader(step) && isBehind(endOfLog(before), claim) && since(before.log.at(-1))
  },
  ElectionQuorum: (step, { world, history, own }) => {
    if (!becomesLeader(step)) return false
    const { id, term } = step.server
    const voters = idsWhere(world, (voter) => history.votes.has([voter, term, id].join()))
    const configuration = votersAt(world, { log: inheritedBy(step.server) })
    return !isQuorum(configuration, voters) && own.terms.get(term)
  },
} satisfies Record<string, Check>

const REPLICATION = {
  AcknowledgedEntriesHeld: (step, { history, broken, own, since }) => {
    // Once a leader has removed an entry, an index no longer identifies the entries that are meant.
    if (broken.has('LeaderAppendOnly')) return false
    const { server } = step
    const index = acknowledgedIn(step)
    const entry = server.log[index - 1]
    if (index > 0 && (!entry || entry !== history.leaderLogs.get(server.term)?.[index - 1]))
      return own.logged.get(index) ?? since(entry)
    if (server.role !== 'Leader') return false
    // Counting a follower for an entry from an earlier term cannot commit anything.
    const overcounted = [...server.peers].find(
      ([id, { match }]) =>
        termAt(server, match) === server.term && !history.of(id).stored.get(server.log[match - 1]),
    )
    return overcounted && (own.logged.get(overcounted[1].match) ?? since(undefined))
  },
  AcknowledgedEntriesDurable: (step, { world, own }) =>
    world.has('AsynchronousStorage') &&
    acknowledgedIn(step) > Math.max(step.server.durableIndex, step.server.commitIndex) &&
    acknowledgedIn(step) <= step.server.log.length &&
    own.logged.get(acknowledgedIn(step)),
  AcknowledgedEntriesKept: ({ server, before }, { own }) =>
    server.log !== before.log &&
    [...own.acknowledged].find(([entry]) => !server.log.includes(entry))?.[1],
  CommitQuorum: ({ at, server }, { world, history, since }) => {
    const newest = history.committed.at(-1)
    if (newest?.at !== at) return false
    const { entry } = newest.value
    const index = history.committed.length
    const isPending = server.role === 'Leader' && server.durableIndex < index
    const stores = (id: string) =>
      history.of(id).stored.get(entry) && !(isPending && id === server.id)
    const entries = [server.log, ...history.leaderLogs.values()].flat()
    // Until the voters change, it is enough that the servers without the entry are not a quorum.
    if (entries.every(({ configuration }) => configuration === undefined))
      return (
        isQuorum(
          votersAt(world, server),
          idsWhere(world, (id) => !stores(id)),
        ) && since(entry)
      )
    // A leader may count replicas in any configuration from the entry's index on.
    const configurations = server.log.map((_, k) => votersAt(world, server, k + 1)).slice(index - 1)
    return !configurations.some((each) => isQuorum(each, idsWhere(world, stores))) && since(entry)
  },
  CommitOwnTerm: (step, { world, history, since }) => {
    const { server, before } = step
    const entry = server.log[server.commitIndex - 1]
    if (!leads(step) || server.commitIndex <= before.commitIndex || entry?.term === server.term)
      return false
    // A leader may adopt a commit from an earlier term, however it learns of that commit.
    const first = history.committed[server.commitIndex - 1]?.value
    if (first !== undefined && first.entry === entry && first.term < server.term) return false
    const isEverywhere = ({ voters, newVoters }: TrueVoters) =>
      [...voters, ...newVoters].every((id) => history.of(id).held.get(server.term)?.has(entry))
    const configurations = server.log.map((_, k) => votersAt(world, server, k + 1))
    return !configurations.slice(server.commitIndex - 1).some(isEverywhere) && since(entry)
  },
  ApplyOrder: ({ server, before, restarts, received }, { own }) =>
    server.applied.length < before.applied.length &&
    !restarts &&
    !(isFromLeader(received) && server.snapshotIndex !== before.snapshotIndex) &&
    own.applied.get(before.applied.length),
  ReadAfterOwnCommit: ({ server, served }, { since }) =>
    served.length > 0 &&
    server.role === 'Leader' &&
    server.commitIndex < inheritedBy(server).length &&
    since(inheritedBy(server).at(-1)),
} satisfies Record<string, Check>

const MEMBERSHIP = {
  QuorumOverlap: onChange(
    ({ from, to }, previous, _, { world, since }) =>
      splitsOf(world).some(([a, b]) => isQuorum(from, a) && isQuorum(to, b)) &&
      since(previous?.entry),
  ),
  OneChangeAtATime: onChange(({ from }, previous, { server, before }, { since }) => {
    // A leader leaves a joint configuration after it commits. Any other change begins its step.
    const { commitIndex } = from.newVoters.length > 0 ? server : before
    return previous !== undefined && previous.index > commitIndex && since(previous.entry)
  }),
  ChangeAfterOwnCommit: onChange(
    ({ from, to }, _, { server, before }, { world, since }) =>
      termAt(server, before.commitIndex) !== server.term &&
      from.newVoters.length === 0 &&
      splitsOf(world).some(([ids]) => isQuorum(to, ids) && !isQuorum(from, ids)) &&
      since(inheritedBy(server).at(-1)),
  ),
  SnapshotConfiguration: ({ server, before }, { world, since }) =>
    server.snapshotIndex !== before.snapshotIndex &&
    !sameVoters(server.snapshotVoters, votersAt(world, server, server.snapshotIndex)) &&
    since(changesIn(world, server).findLast(({ index }) => index <= server.snapshotIndex)?.entry),
} satisfies Record<string, Check>

const CHECKS = Object.entries({
  ...PROPERTIES,
  ...ELECTIONS,
  ...REPLICATION,
  ...MEMBERSHIP,
} satisfies Record<OracleRule, Check>) as readonly (readonly [SafetyRule, Check])[]

/** Returns true if breaking the rule means that damage has been done. */
export const isDamage = (rule: SafetyRule): boolean => rule in PROPERTIES

export const createOracle = (world: AdversaryWorld) => {
  const history = createHistory()
  const broken = new Map<SafetyRule, Span>()
  /** Records a step, and returns the rules that it is the first to break. */
  const check = (step: TrueStep): readonly SafetyRule[] => {
    remember(history, step)
    const { id } = step.server
    const own = history.of(id)
    const since: Context['since'] = (entry) => own.stored.get(entry) ?? { at: step.at, id }
    const context = { world, history, broken, own, since }
    const rules: SafetyRule[] = []
    for (const [rule, contradicted] of CHECKS) {
      const origin = !broken.has(rule) && contradicted(step, context)
      if (!origin) continue
      const restart = Math.max(own.restartedAt, history.of(origin.id).restartedAt) > origin.at
      broken.set(rule, { restart, reelection: history.reelectedAt > origin.at })
      rules.push(rule)
    }
    return rules
  }
  return { check, broken }
}
