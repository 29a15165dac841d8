/** Derives the client's view of a run: the commands that it submitted, and the responses. */
import { toEntries } from '../../../src/raft/Log.ts'
import type { Command, ServerId } from '../../../src/raft/Scalars.ts'
import { parseCommand } from '../../../src/sim/scenario/Command.ts'
import type { Node } from '../../../src/sim/scenario/Node.ts'
import type { RunMoment } from '../../../src/sim/scenario/Run.ts'

interface Result {
  /** `unknown` means that the client will never learn whether the command took effect. */
  readonly status: 'waiting' | 'committed' | 'failed' | 'unknown'
  readonly text: string
}

export interface ClientSubmission extends Result {
  readonly value: Command
  readonly server: ServerId
}

/** Describes the host's reply to the command that server `id` receives in `moments[0]`. */
const resultOf = (id: ServerId, moments: readonly RunMoment[]): Result => {
  const nodes = moments.flatMap(({ cluster }) => cluster.nodes[id] ?? [])
  const [first] = nodes
  const replyOn = (node: Node) => node.results[(first?.results.length ?? 0) - 1] ?? null
  const end = nodes.find((node) => !node.up || replyOn(node) !== null)
  if (first === undefined || end === undefined)
    return { status: 'waiting', text: 'waiting for a response' }
  const reply = replyOn(end)
  if (reply === null) return { status: 'unknown', text: `outcome unknown: ${id} crashed` }
  const index = first.server.log.length
  if (reply._tag === 'Right') return { status: 'committed', text: `committed at index ${index}` }
  if (reply.left._tag !== 'Rejected')
    return { status: 'unknown', text: `outcome unknown: ${id} lost leadership` }
  if (end !== first) return { status: 'failed', text: `failed: another entry took index ${index}` }
  const reason = reply.left.reason === 'NotLeader' ? 'not the leader' : 'transferring leadership'
  return { status: 'failed', text: `rejected: ${reason}` }
}

/** Returns the client commands of a run, oldest first, except for those of its quiet setup. */
export const submissionsOf = (run: readonly RunMoment[]): readonly ClientSubmission[] =>
  run.flatMap(({ command, quiet }, k) => {
    const parsed = quiet || !command.startsWith('client') ? null : parseCommand(command)
    if (parsed?._tag !== 'Right' || parsed.right._tag !== 'Client') return []
    const { id, value } = parsed.right
    return [{ value, server: id, ...resultOf(id, run.slice(k)) }]
  })

const LETTERS = 'xyzabcdefghijkmnpqrstuvw'

/** Returns a command that the run has not used: x, y, z, a and so on, and then x2, y2 and so on. */
export const unusedCommand = (run: readonly RunMoment[]): Command => {
  // The run of an exercise omits its setup, whose commands appear only in the first state.
  const initial = run
    .slice(0, 1)
    .flatMap(({ cluster, history }) => [
      ...history.committed.map(({ entry }) => entry),
      ...Object.values(cluster.nodes).flatMap(({ server }) => toEntries(server.log)),
    ])
  const used = new Set([
    ...initial.flatMap((entry) => ('value' in entry ? [entry.value] : [])),
    ...run.flatMap(({ command }) => command.split(' ')),
    ...(run[0]?.cluster.constants.servers ?? []),
  ])
  for (let round = 1; ; round++)
    for (const letter of LETTERS) {
      const name = round === 1 ? letter : `${letter}${round}`
      if (!used.has(name)) return name
    }
}
