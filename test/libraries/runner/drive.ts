/**
 * Records a trace by driving a library through its adapter. Unlike `replay --adapter`, this driver
 * does not consult the specification. A run can therefore continue after a bug, and can include
 * inputs that the library should reject.
 */
import { readFileSync } from 'node:fs'
import type { Either } from 'fp-ts/lib/Either.js'
import type { OptionName } from '../../../src/raft/Server.ts'
import { spawnAdapter } from '../../../src/cli/io/adapterProcess.ts'
import { sendRequest } from '../../../src/cli/replay/adapter.ts'
import {
  createNetwork,
  inputToReceive,
  type Schedule,
  type ScheduleView,
} from '../../../src/adapter/Schedule.ts'
import { actions, type ActionName } from '../../../src/raft/Actions.ts'
import {
  initText,
  inputText,
  readReadyResponse,
  readStepResponse,
  type InitRequest,
  type AdapterInput,
} from '../../../src/trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import { ACTIONS, FORMAT, VERSION } from '../../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../../src/trace/write.ts'

/** A cluster configuration and the schedule of inputs to run on it. */
export interface DriveScript {
  readonly cluster: InitRequest
  readonly next: Schedule['next']
}

const RESPONSE_TIMEOUT_SECONDS = 120
const MAX_LINE_LENGTH = 2 ** 24

const TIMEOUTS: readonly ActionName[] = ['Timeout', 'BecomePreCandidate', 'LeaderContactLapsed']

/**
 * Returns true if a host could plausibly give this input to a server in its current role. The
 * library may still reject the input.
 */
const isPlausible = (
  { action, received }: AdapterInput,
  options: readonly OptionName[],
  { role }: ObservedState = {},
): boolean => {
  const { requires, unless } = actions[action]
  if (unless !== undefined && options.includes(unless)) return false
  if (requires?.some((option) => options.includes(option)) === false) return false
  if (received !== undefined || action === 'Restart' || action === 'TakeSnapshot') return true
  return TIMEOUTS.includes(action) !== (role === 'Leader')
}

/**
 * Returns the action to record. On a heartbeat timeout, the leader chooses between AppendEntries
 * and InstallSnapshot, so the action depends on the messages that it sent.
 */
const recordedAction = (action: ActionName, sent: readonly ObservedMessage[]): ActionName => {
  if (action !== 'AppendEntries' && action !== 'InstallSnapshot') return action
  return sent.some((message) => 'entries' in message) ? 'AppendEntries' : 'InstallSnapshot'
}

/**
 * Runs a schedule against an adapter and returns the trace as NDJSON. Throws if the adapter fails
 * or does not support the requested cluster.
 */
export const drive = async (adapter: string, { cluster, next }: DriveScript): Promise<string> => {
  const conversation = spawnAdapter(adapter, MAX_LINE_LENGTH)
  const request = async <A>(requestLine: string, read: (line: string) => Either<string, A>) => {
    const response = await sendRequest(conversation, requestLine, RESPONSE_TIMEOUT_SECONDS, read)
    if (response._tag === 'Right') return response.right[0]
    throw new Error(`${adapter}: ${response.left}\n${conversation.stderrTail()}`)
  }
  try {
    const ready = await request(initText(cluster), readReadyResponse)
    if ('refused' in ready) throw new Error(`${adapter}: ${ready.refused}`)
    const { options = cluster.options, implementation = { name: adapter } } = ready
    const lastStates = new Map<string, ObservedState>()
    const view: ScheduleView = {
      servers: cluster.servers,
      does: new Set(ready.does),
      network: createNetwork(),
      isEnabled: (input) => isPlausible(input, options, lastStates.get(input.server)),
    }
    const lines = [
      // The driver gives every input and sees every message, so it logs every step.
      headerText({
        format: FORMAT,
        version: VERSION,
        ...cluster,
        options,
        implementation,
        complete: ['steps', 'received'],
      }),
    ]
    for (let input = next(view); input !== undefined; input = next(view)) {
      const { server, action, args, received } = input
      const result = await request(inputText(input), readStepResponse)
      if (!('state' in result)) continue
      const { state } = result
      const isSame = JSON.stringify(state) === JSON.stringify(lastStates.get(server) ?? state)
      lastStates.set(server, state)
      // Omit an input that had no visible effect. Keep messages and restarts, because they can
      // change state that the adapter does not report.
      if (isSame && result.sent.length === 0 && !received && action !== 'Restart') continue
      const sent = result.sent.map((one) => ({
        ...one,
        message: { ...one.message, source: server },
      }))
      view.network.send(sent)
      const inputFields = { ...(args && { args }), ...(received && { message: received.message }) }
      const messages = sent.map(({ message }) => message)
      lines.push(
        lineText({
          server,
          action: recordedAction(action, messages),
          ...inputFields,
          state,
          sent: messages,
        }),
      )
    }
    return `${lines.join('\n')}\n`
  } finally {
    await conversation.close()
  }
}

/**
 * Yields inputs that deliver all in-flight messages from each server in `path` to the next server,
 * in the order in which they were sent.
 */
function* deliveries(
  view: ScheduleView,
  path: readonly string[],
): Generator<AdapterInput, undefined> {
  for (const [k, source] of path.entries())
    for (const one of [...view.network.inFlight()]) {
      const isOnLink = one.message.source === source && one.message.dest === path[k + 1]
      const input = isOnLink ? inputToReceive(view, one) : undefined
      if (input === undefined) continue
      view.network.remove(one)
      yield input
    }
}

function* inputsOf(
  view: ScheduleView,
  file: string,
  lines: readonly string[],
): Generator<AdapterInput, undefined> {
  for (const [k, line] of lines.entries()) {
    const [server = '', word, value] = line.split(' ')
    const action = ACTIONS.find((name) => name === word)
    const args = value && (action === 'ClientRequest' ? { v: value } : { j: value })
    if (action !== undefined && view.servers.includes(server))
      yield { server, action, ...(args && { args }) }
    else if (word === '>') yield* deliveries(view, line.split(' > '))
    else if (line === 'lose') view.network.inFlight().slice().forEach(view.network.remove)
    else if (line !== '' && server !== '#')
      throw new Error(`${file}:${k + 2}: expected a line such as "s1 Timeout", "s1 > s2" or "lose"`)
  }
}

/** Reads a `.schedule` file. See `docs/results/bugs-found.md` for the format. */
export const readSchedule = (file: string): DriveScript => {
  const [first = '', ...lines] = readFileSync(file, 'utf8').split('\n')
  let inputs: Generator<AdapterInput, undefined> | undefined
  return {
    cluster: JSON.parse(first) as InitRequest,
    next: (view) => (inputs ??= inputsOf(view, file, lines)).next().value,
  }
}
