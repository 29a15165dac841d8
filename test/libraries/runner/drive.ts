/**
 * Makes a trace of a library that has an adapter. Unlike `replay --adapter` it does not ask the
 * specification what may happen: so a run goes on behind a bug, and has what a library ought to refuse.
 */
import { readFileSync } from 'node:fs'
import type { Either } from 'fp-ts/lib/Either.js'
import { converse } from '../../../src/cli/io/conversation.ts'
import { ask } from '../../../src/cli/replay/adapter.ts'
import {
  createNetwork,
  receiving,
  type Schedule,
  type ScheduleView,
} from '../../../src/adapter/Stage.ts'
import { actions, type ActionName } from '../../../src/raft/Actions.ts'
import {
  initText,
  inputText,
  readReady,
  readTaken,
  type ClusterAsked,
  type Input,
} from '../../../src/trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import { ACTIONS, FORMAT, VERSION, type OptionName } from '../../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../../src/trace/write.ts'

export interface Play {
  readonly cluster: ClusterAsked
  readonly next: Schedule['next']
}

const ANSWER_WITHIN_SECONDS = 120
const LONGEST_LINE = 2 ** 24

const TIMEOUTS: readonly ActionName[] = ['Timeout', 'BecomePreCandidate', 'LeaderContactLapsed']

/** Whether a host would give a server this input: whether it takes it is the library's affair. */
const isSensible = (
  { action, received }: Input,
  options: readonly OptionName[],
  { role }: ObservedState = {},
): boolean => {
  const { under, unless } = actions[action]
  if (unless !== undefined && options.includes(unless)) return false
  if (under?.some((option) => options.includes(option)) === false) return false
  if (received !== undefined || action === 'Restart' || action === 'TakeSnapshot') return true
  return TIMEOUTS.includes(action) !== (role === 'Leader')
}

/** Whether a heartbeat brings entries or a snapshot is for the leader to say. */
const nameOf = (action: ActionName, sent: readonly ObservedMessage[]): ActionName => {
  if (action !== 'AppendEntries' && action !== 'InstallSnapshot') return action
  return sent.some((message) => 'entries' in message) ? 'AppendEntries' : 'InstallSnapshot'
}

/** @returns the text of the trace. Throws if the adapter fails, or does not offer the cluster. */
export const drive = async (adapter: string, { cluster, next }: Play): Promise<string> => {
  const conversation = converse(adapter, LONGEST_LINE)
  const answerTo = async <A>(question: string, read: (line: string) => Either<string, A>) => {
    const answer = await ask(conversation, question, ANSWER_WITHIN_SECONDS, read)
    if (answer._tag === 'Right') return answer.right[0]
    throw new Error(`${adapter}: ${answer.left}\n${conversation.complaints()}`)
  }
  try {
    const ready = await answerTo(initText(cluster), readReady)
    if ('refused' in ready) throw new Error(`${adapter}: ${ready.refused}`)
    const { options = cluster.options, implementation = { name: adapter } } = ready
    const shown = new Map<string, ObservedState>()
    const stage: ScheduleView = {
      servers: cluster.servers,
      does: new Set(ready.does),
      network: createNetwork(),
      can: (input) => isSensible(input, options, shown.get(input.server)),
    }
    const lines = [
      headerText({ format: FORMAT, version: VERSION, ...cluster, options, implementation }),
    ]
    for (let input = next(stage); input !== undefined; input = next(stage)) {
      const { server, action, args, received } = input
      const taken = await answerTo(inputText(input), readTaken)
      if (!('state' in taken)) continue
      const { state } = taken
      const isSame = JSON.stringify(state) === JSON.stringify(shown.get(server) ?? state)
      shown.set(server, state)
      // An input that comes to nothing is no step, but a message or a crash may change what is not shown.
      if (isSame && taken.sent.length === 0 && !received && action !== 'Restart') continue
      const sent = taken.sent.map((one) => ({
        ...one,
        message: { ...one.message, source: server },
      }))
      stage.network.send(sent)
      const told = { ...(args && { args }), ...(received && { message: received.message }) }
      const messages = sent.map(({ message }) => message)
      lines.push(
        lineText({ server, action: nameOf(action, messages), ...told, state, sent: messages }),
      )
    }
    return `${lines.join('\n')}\n`
  } finally {
    await conversation.close()
  }
}

/** What is under way from each of these servers to the next arrives, in the order in which it was sent. */
function* arrivals(stage: ScheduleView, path: readonly string[]): Generator<Input, undefined> {
  for (const [k, source] of path.entries())
    for (const one of [...stage.network.underWay()]) {
      const isOnLink = one.message.source === source && one.message.dest === path[k + 1]
      const input = isOnLink ? receiving(stage, one) : undefined
      if (input === undefined) continue
      stage.network.take(one)
      yield input
    }
}

function* inputsOf(
  stage: ScheduleView,
  file: string,
  lines: readonly string[],
): Generator<Input, undefined> {
  for (const [k, line] of lines.entries()) {
    const [server = '', word, value] = line.split(' ')
    const action = ACTIONS.find((name) => name === word)
    const args = value && (action === 'ClientRequest' ? { v: value } : { j: value })
    if (action !== undefined && stage.servers.includes(server))
      yield { server, action, ...(args && { args }) }
    else if (word === '>') yield* arrivals(stage, line.split(' > '))
    else if (line === 'lose') stage.network.underWay().slice().forEach(stage.network.take)
    else if (line !== '' && server !== '#')
      throw new Error(`${file}:${k + 2}: expected a line such as "s1 Timeout", "s1 > s2" or "lose"`)
  }
}

/** A run that is written down, as `docs/reports/README.md` explains. */
export const playOf = (file: string): Play => {
  const [first = '', ...lines] = readFileSync(file, 'utf8').split('\n')
  let inputs: Generator<Input, undefined> | undefined
  return {
    cluster: JSON.parse(first) as ClusterAsked,
    next: (stage) => (inputs ??= inputsOf(stage, file, lines)).next().value,
  }
}
