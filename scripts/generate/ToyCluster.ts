/**
 * A three-server cluster that runs the core, optionally with an injected bug. It logs only the data
 * that a typical third-party implementation would: the action, the received message, and a few
 * variables.
 */
import { type Label, type Rules, runRule } from '../../src/raft/Actions.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { invariantViolated } from '../../src/raft/Invariant.ts'
import { lastTerm } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { sentIn, observedMessage } from '../../src/trace/Observe.ts'
import { FORMAT, type TraceHeader, type TraceLine, VERSION } from '../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../src/trace/Write.ts'

export interface ToyCluster {
  /** Takes the given actions on one server and logs them as a single trace line. */
  readonly act: (...labels: readonly Label[]) => void
  /** Returns the latest message of a type between two servers. Throws if there is none. */
  readonly sent: (from: ServerId, to: ServerId, type: Message['type']) => Message
  readonly text: () => string
}

const constants = constantsOf(['s1', 's2', 's3'])

const header: TraceHeader = {
  format: FORMAT,
  version: VERSION,
  servers: constants.servers,
  implementation: { name: 'toy' },
}

/** Returns a step's trace line, whose `action` is the step's first action other than UpdateTerm. */
const traceLine = (labels: readonly Label[], server: Server): TraceLine => {
  const names = labels.map(({ action }) => action)
  const [message] = labels.flatMap((label) => ('m' in label ? [label.m] : []))
  const action = names.find((name) => name !== 'UpdateTerm') ?? 'UpdateTerm'
  const [command] = labels.flatMap((label) => ('v' in label ? [label.v] : []))
  return {
    server: server.id,
    action,
    ...(command !== undefined && { args: { v: command } }),
    ...(message !== undefined && { message: observedMessage(message) }),
    state: {
      currentTerm: server.currentTerm,
      role: server.role._tag,
      lastLogIndex: server.log.length,
      lastLogTerm: lastTerm(server.log),
      commitIndex: server.commitIndex,
    },
  }
}

const serverOf = (label: Label): ServerId => ('m' in label ? label.m.dest : label.i)

/** Returns a new cluster that uses the rules in `replaces` instead of the core's own. */
export const newToyCluster = (replaces: Rules): ToyCluster => {
  const servers = new Map(constants.servers.map((id) => [id, initialServer(constants, id)]))
  const messages: Message[] = []
  const lines: TraceLine[] = []
  const take = (label: Label): Server => {
    const id = serverOf(label)
    const server = servers.get(id) ?? invariantViolated(`unknown server ${id}`)
    const taken = runRule(constants, server, label, replaces)
    if (taken._tag === 'None') return invariantViolated(`${label.action} is not enabled on ${id}`)
    servers.set(id, taken.value.server)
    messages.push(...sentIn(taken.value.effects))
    return taken.value.server
  }
  return {
    act: (...labels) => {
      const after = labels.map(take).at(-1)
      if (after !== undefined) lines.push(traceLine(labels, after))
    },
    sent: (from, to, type) =>
      messages.findLast((m) => m.source === from && m.dest === to && m.type === type) ??
      invariantViolated(`${from} has not sent any ${type} to ${to}`),
    text: () => [headerText(header), ...lines.map(lineText)].map((line) => `${line}\n`).join(''),
  }
}
