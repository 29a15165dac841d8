/** Keeps impossible values, such as a negative index, from the safety monitor. */
import type { TraceLocation } from '../../safety/Findings.ts'
import { createLoggedFields, type LoggedFields } from '../../safety/LoggedFields.ts'
import { createMonitor, type SafetyMonitor } from '../../safety/Monitor.ts'
import { possibleLine } from '../../trace/ImpossibleValues.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'

const LOG_FIELDS = ['lastLogIndex', 'lastLogTerm', 'logTail'] as const

/** Returns the fields that the monitor must not carry over, because their new value was removed. */
const unknownFields = (line: TraceLine, { state = {} }: TraceLine, logged: LoggedFields) =>
  Object.keys(line.state ?? {})
    .filter((name) => !(name in state))
    .flatMap((name): readonly string[] => (/^(log|lastLog)/.test(name) ? LOG_FIELDS : [name]))
    .filter((name): name is keyof LoggedFields => logged[name as keyof LoggedFields])

/** Returns a monitor to which an impossible value is unknown. `firstImpossible` returns the first line with one. */
export const createTolerantMonitor = (
  ...[header, order, headerAt, logged = createLoggedFields()]: Parameters<typeof createMonitor>
) => {
  const monitor = createMonitor(header, order, headerAt, logged)
  let first: TraceLocation | undefined
  const add: SafetyMonitor['add'] = (line, at) => {
    const possible = possibleLine(line)
    if (possible === line) return monitor.add(line, at)
    first ??= at
    // With "complete":["changes"], an omitted variable is unchanged if the run logs it at all.
    const unknown = unknownFields(line, possible, logged)
    for (const name of unknown) logged[name] = false
    monitor.add(possible, at)
    for (const name of unknown) logged[name] = true
  }
  return { ...monitor, add, firstImpossible: () => first }
}
