/**
 * Records the server's steps for `raft-conformance check`, in the directory named by RAFT_TRACE.
 *
 * A process can be killed after it persists a step but before it traces the step. To close this
 * gap, the host stores the trace line in the same journal record as the change. On restart, the
 * host appends that line to the trace if the line is missing.
 */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import type { Constants, Outcome, Server } from 'raft-conformance'
import { headerWith, lineOf, restartLine } from 'raft-conformance/record'
import { openRecorder } from '../../../integrations/recorders/typescript/raftTrace.ts'

/** The host logs every step, with all changed variables, before it sends the step's messages. */
const DECLARATIONS = { complete: ['changes', 'steps', 'received'], membership: 'on-append' }

/** A trace line that is about to be written, and its byte offset `at` in the trace file. */
export interface PendingTraceLine {
  readonly line: object
  readonly at: number
}

export interface StepTracer {
  /** Returns the line that `write` will log for a step, without logging it. */
  readonly prepare: (before: Server, outcome: Outcome) => PendingTraceLine
  readonly write: (before: Server, outcome: Outcome) => void
}

/**
 * Opens the server's trace and logs a Restart. Returns undefined if tracing is disabled.
 *
 * @param server the state that was recovered from the journal
 * @param last the trace line in the journal's last record, which is logged first if it is missing
 */
export const openTrace = (
  constants: Constants,
  server: Server,
  last?: PendingTraceLine,
): StepTracer | undefined => {
  const header = { ...headerWith(constants), ...DECLARATIONS }
  const { on, record, flush } = openRecorder(server.id, constants.servers, header)
  if (!on) return undefined
  const path = join(process.env['RAFT_TRACE'] ?? '', `${server.id}.ndjson`)
  const line = (before: Server, { server: after, effects, labels }: Outcome): object =>
    lineOf(constants, { before, after, effects, labels })
  if (last?.at === statSync(path).size) record(last.line)
  record(restartLine(constants, null, server))
  flush()
  return {
    prepare: (before, outcome) => ({ line: line(before, outcome), at: statSync(path).size }),
    write: (before, outcome) => {
      record(line(before, outcome))
      flush()
    },
  }
}
