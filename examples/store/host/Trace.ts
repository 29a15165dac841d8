/**
 * The server's steps for `raft-conformance check`, in the folder that RAFT_TRACE names. A process may
 * be killed between persisting a step and logging it. So the line goes into the journal along with
 * the change, and if the trace lacks it at the next start, it is added then.
 */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import type { Constants, Outcome, Server } from 'raft-conformance'
import { headerWith, lineOf, restartLine } from 'raft-conformance/record'
import { openRecorder } from '../../../integrations/recorders/typescript/raftTrace.ts'

/** A line, and at which byte of the trace it belongs. */
export interface Due {
  readonly line: object
  readonly at: number
}

export interface Trace {
  readonly due: (before: Server, outcome: Outcome) => Due
  readonly write: (before: Server, outcome: Outcome) => void
}

/**
 * @param server as it was recovered
 * @param last what the journal's last record holds for the trace
 * @returns undefined where nothing is to be recorded
 */
export const openTrace = (constants: Constants, server: Server, last?: Due): Trace | undefined => {
  const { on, record, flush } = openRecorder(server.id, constants.servers, headerWith(constants))
  if (!on) return undefined
  const path = join(process.env['RAFT_TRACE'] ?? '', `${server.id}.ndjson`)
  const line = (before: Server, { server: after, effects, labels }: Outcome): object =>
    lineOf(constants, { before, after, effects, labels })
  if (last?.at === statSync(path).size) record(last.line)
  record(restartLine(constants, server, server))
  flush()
  return {
    due: (before, outcome) => ({ line: line(before, outcome), at: statSync(path).size }),
    write: (before, outcome) => {
      record(line(before, outcome))
      flush()
    },
  }
}
