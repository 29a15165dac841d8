/**
 * Records a trace by driving a library through its adapter. Unlike `fuzz`, this driver does not
 * consult the specification. A run can therefore continue after a bug, and can include inputs that
 * the library should reject.
 */
import * as E from 'fp-ts/lib/Either.js'
import { type AdapterFailure, createClient } from '../../../src/adapter/Client.ts'
import { recordedSchedule } from '../../../src/adapter/RecordedSchedule.ts'
import type { Schedule, ScheduleView } from '../../../src/adapter/Schedule.ts'
import {
  clusterOf,
  createTranscript,
  hasNoEffect,
  headerOf,
  type Transcript,
} from '../../../src/adapter/Transcript.ts'
import { spawnAdapter } from '../../../src/cli/io/adapterProcess.ts'
import { stable } from '../../../src/raft/Configuration.ts'
import type { InitRequest } from '../../../src/trace/Adapter.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { MAX_LINE_LENGTH } from '../../../src/trace/read.ts'
import { headerText, lineText } from '../../../src/trace/write.ts'
import { TIMEOUT_SECONDS } from './tools.ts'

/**
 * Returns a view that takes each server's status from its last response, and leaves it to the
 * library to reject an input. The library must therefore take `UpdateTerm` automatically.
 */
const uncheckedView = ({ view }: Transcript, cluster: InitRequest): ScheduleView => ({
  ...view,
  isStatusKnown: () => true,
  statusOf: (server) => {
    const { log = [], snapshot, ...state } = view.latest(server)?.state ?? {}
    return {
      role: state.role ?? 'Follower',
      currentTerm: state.currentTerm ?? 0,
      votedFor: state.votedFor ?? null,
      heardFromLeader: state.heardFromLeader ?? false,
      end: [
        state.lastLogTerm ?? log.at(-1)?.term ?? snapshot?.lastIncludedTerm ?? 0,
        state.lastLogIndex ?? (snapshot?.lastIncludedIndex ?? 0) + log.length,
      ],
      configuration: {
        ...stable(cluster.initialVoters ?? cluster.servers),
        ...state.configuration,
      },
    }
  },
  isEnabled: () => true,
  hasDeviated: () => false,
})

/**
 * Runs a schedule against an adapter and returns the trace as NDJSON. Throws if the adapter fails or
 * refuses the cluster, or if the schedule has to skip an input.
 */
export const drive = async (
  adapter: string,
  cluster: InitRequest,
  schedule: Schedule,
): Promise<string> => {
  const client = createClient(() => spawnAdapter(adapter, MAX_LINE_LENGTH), {
    initTimeout: TIMEOUT_SECONDS,
    responseTimeout: TIMEOUT_SECONDS,
  })
  const orThrow = E.getOrElseW(({ message, request, stderr }: AdapterFailure) => {
    throw new Error(`${adapter}: ${message}\nrequest: ${request}\n${stderr}`)
  })
  try {
    const ready = orThrow(await client.begin(cluster))
    if ('refused' in ready) throw new Error(`${adapter}: ${ready.refused}`)
    const header = headerOf(cluster, ready)
    const transcript = createTranscript(header, ready)
    const inputs = schedule(uncheckedView(transcript, cluster))
    let next = inputs.next()
    for (; next.done !== true; next = inputs.next()) {
      const input = next.value
      const response = orThrow(await client.send(input))
      if (!('state' in response)) continue
      const before = transcript.view.latest(input.server) ?? response
      const lines = transcript.observe(input, response)
      // Omit an input that had no visible effect. Keep messages and restarts, because they can
      // change state that the adapter does not report.
      if (!hasNoEffect(before, response) || input.received || input.action === 'Restart')
        transcript.lines.push(...lines)
    }
    if (next.value > 0) throw new Error(`${adapter}: ${next.value} inputs could not be replayed`)
    return [headerText(header), ...transcript.lines.map(lineText), ''].join('\n')
  } finally {
    await client.close()
  }
}

/** Replays the inputs of a trace, given as NDJSON, and returns the new trace. */
export const replay = (adapter: string, trace: string): Promise<string> => {
  const [header, ...lines] = trace
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line))
  return drive(adapter, clusterOf(header as TraceHeader), recordedSchedule(lines as TraceLine[]))
}
