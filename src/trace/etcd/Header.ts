/** Completes the headers of translated etcd logs with facts that only the whole run shows. */
import * as E from 'fp-ts/lib/Either.js'
import { RECORD_FROM_CREATION } from './Start.ts'
import { OPTIONS, type TraceHeader } from '../RaftTrace.ts'

/** The `note` that marks a header as derived from etcd's events. */
export const ETCD_NOTE = 'translated from the trace log of etcd-io/raft'

/** Returns true for the header of a log that etcd has written. A user can edit neither its header nor its fields. */
export const isEtcdLog = ({ note }: Pick<TraceHeader, 'note'>): boolean => note === ETCD_NOTE

/**
 * Returns a function that completes the header of each file of one run. An etcd log has no header,
 * and one server's events need not show every server, the initial voters, or every option. The
 * function changes nothing unless all headers come from etcd logs. Returns an error message if the
 * servers do not start with the same entries.
 */
export const etcdHeaderCompletion = (
  headers: readonly TraceHeader[],
): E.Either<string, (header: TraceHeader) => TraceHeader> => {
  if (headers.some(({ note }) => note !== ETCD_NOTE)) return E.right((header) => header)
  const logs = headers
    .flatMap(({ initial = {} }) => Object.values(initial))
    .map((it) => it.log ?? [])
  const lengths = new Set(logs.map(({ length }) => length).filter((length) => length > 0))
  const [term = 1, another] = new Set(logs.flatMap((log) => log.at(-1)?.term ?? []))
  if (lengths.size > 1 || another !== undefined)
    return E.left(
      `the servers start with different logs, expected the same entries or none; ${RECORD_FROM_CREATION}`,
    )
  const used = new Set(headers.flatMap(({ options = [] }) => options))
  if (used.has('JointConsensus')) used.delete('SingleServerChanges')
  const [initialVoters] = headers.flatMap((it) => (it.initialVoters ? [it.initialVoters] : []))
  return E.right((header) => ({
    ...(initialVoters !== undefined && { initialVoters }),
    ...header,
    ...(headers.some(({ mayLoseLines }) => mayLoseLines) && { mayLoseLines: true }),
    servers: [...new Set(headers.flatMap(({ servers }) => servers))],
    options: OPTIONS.filter((name) => used.has(name)),
    complete: (header.complete ?? []).filter((name) =>
      headers.every(({ complete }) => complete?.includes(name)),
    ),
    // If no message shows the term of the initial snapshot, nothing depends on its value.
    initial: Object.fromEntries(
      Object.entries(header.initial ?? {}).map(([id, state]) => [
        id,
        { ...state, log: (state.log ?? []).map((entry) => ({ ...entry, term })) },
      ]),
    ),
  }))
}
