/** Runs schedules on the core without checking its steps, which is fast enough for many recoveries. */
import { coreArguments } from '../../src/trace/RaftTrace.ts'
import { isNone, isSome, none } from 'fp-ts/lib/Option.js'
import type { Inputs, ScheduleView } from '../../src/fuzz/Schedule.ts'
import { createTranscript, headerOf } from '../../src/fuzz/Transcript.ts'
import type { ElectionView } from '../../src/progress/ElectionView.ts'
import { bind } from '../../src/mapping/Correspondence.ts'
import { type Rules, runRule } from '../../src/raft/Actions.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { mayCampaign } from '../../src/raft/LeaderElection.ts'
import { lastTerm } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import type { AdapterInput, InitRequest } from '../../src/trace/Adapter.ts'
import { observedMessage, sentIn, stateOf } from '../../src/trace/Observe.ts'

/** Returns a cluster that takes one rule per input. `rules` replace the correct ones. */
export const uncheckedCore = (cluster: InitRequest, rules: Rules = {}) => {
  const constants = constantsOf(cluster.servers, cluster)
  const servers = new Map<ServerId, Server>()
  const serverOf = (id: ServerId): Server => servers.get(id) ?? initialServer(constants, id)
  const transcript = createTranscript(headerOf(cluster), { ready: true, does: [] })
  const attempt = ({ server, action, args, received }: AdapterInput, by: Rules) => {
    const m = received?.note as Message | undefined
    const label = bind(action, { i: server, ...coreArguments(args), ...(m && { m }) })
    return label === undefined ? none : runRule(constants, serverOf(server), label, by)
  }
  const statusOf = (s: Server): ElectionView => ({
    role: s.role._tag,
    currentTerm: s.currentTerm,
    votedFor: s.votedFor,
    heardFromLeader: s.role._tag === 'Follower' && s.role.heardFromLeader,
    end: [lastTerm(s.log), s.log.length],
    configuration: configurationOf(constants, s),
    ...(!mayCampaign(constants, s) && { isNonVoter: true }),
  })
  const statuses = new Map<ServerId, ElectionView>()
  const view: ScheduleView = {
    ...transcript.view,
    statusOf: (id) => statuses.get(id) ?? statusOf(serverOf(id)),
    isEnabled: (input) => isSome(attempt(input, {})),
    isStatusKnown: () => true,
    hasPostponed: () => false,
  }
  const take = (input: AdapterInput): void => {
    const taken = attempt(input, rules)
    if (isNone(taken)) return
    const { server, effects } = taken.value
    servers.set(server.id, server)
    statuses.set(server.id, statusOf(server))
    const sent = sentIn(effects).map((note) => ({
      message: { ...observedMessage(note), dest: note.dest },
      note,
    }))
    transcript.lines.push(...transcript.observe(input, { state: stateOf(constants, server), sent }))
  }
  const run = <A>(schedule: (view: ScheduleView) => Inputs<A>): A => {
    const inputs = schedule(view)
    for (let next = inputs.next(); ; next = inputs.next()) {
      if (next.done === true) return next.value
      take(next.value)
    }
  }
  return { run, view, lines: transcript.lines }
}
