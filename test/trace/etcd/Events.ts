/** Builds etcd trace events for the tests of their translation. */
import type { EtcdEvent, EtcdMessage } from '../../../src/trace/etcd/Event.ts'
import { type EtcdTrace, traceOfEtcd } from '../../../src/trace/etcd/Translator.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'

export const message = (type: string, from: string, to: string, more: Partial<EtcdMessage>) => ({
  type,
  from,
  to,
  term: 1,
  entries: 0,
  logTerm: 0,
  index: 0,
  commit: 0,
  reject: false,
  ...more,
})

/**
 * Returns an etcd event of server 2, a follower in term 1 with one committed log entry and a
 * configuration of three voters.
 */
export const event = (name: string, more: Partial<EtcdEvent> = {}): EtcdEvent => ({
  name,
  nid: '2',
  state: { term: 1, vote: '0', commit: 1 },
  role: 'StateFollower',
  log: 1,
  conf: [['1', '2', '3'], []],
  ...more,
})

export const leader = { role: 'StateLeader', state: { term: 1, vote: '2', commit: 1 } } as const

/** Returns the events of `newRaft`. Only the last one shows the recovered state. */
export const restart = (recovered: Partial<EtcdEvent> = {}): readonly EtcdEvent[] => {
  const unloaded = {
    ...recovered,
    state: { term: 0, vote: '0', commit: 0 },
    conf: [[], []],
  } as const
  return [
    event('InitState', unloaded),
    event('ApplyConfChange', unloaded),
    event('BecomeFollower', recovered),
  ]
}

export const applies = (
  before: string[],
  newconf: string[],
  more: Partial<EtcdEvent> = {},
): EtcdEvent => event('ApplyConfChange', { conf: [before, []], prop: { cc: { newconf } }, ...more })

/** The start of a server that has no state. */
export const joining = restart({ state: { term: 0, vote: '0', commit: 0 }, log: 0, conf: [[], []] })

/** The start of server 2 with one bootstrap entry. */
export const bootstrapped = [...joining, event('BecomeFollower'), applies([], ['1', '2', '3'])]

export const translated = (events: readonly EtcdEvent[]) =>
  traceOfEtcd(events.map((one, k) => ({ event: one, number: k + 1 })))

/** Returns the translation of the events. Throws if it fails. */
export const traceOf = (...events: readonly EtcdEvent[]): EtcdTrace => {
  const trace = translated(events)
  if (trace._tag === 'Left') throw new Error(trace.left.message)
  return trace.right
}

/** Returns the lines for events that follow the bootstrap of server 2. */
export const linesOf = (...events: readonly EtcdEvent[]): readonly TraceLine[] =>
  traceOf(...bootstrapped, ...events).lines.map(({ line }) => line)
