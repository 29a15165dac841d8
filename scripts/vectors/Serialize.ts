/**
 * Converts states, inputs and outcomes to their JSON form in a vector. Fields that belong to
 * another role or to a disabled option are omitted.
 */
import { difference } from '../../integrations/runners/typescript/difference.ts'
import type { ActionName, Label } from '../../src/raft/Actions.ts'
import { isVoter } from '../../src/raft/Configuration.ts'
import { diskOf } from '../../src/raft/Disk.ts'
import { toEntries } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Disk, Server } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import {
  allMessageFields,
  type ValueKind,
  messageFields,
  variables,
} from '../../src/trace/Variables.ts'
import { withRequiredProgress } from './RequiredProgress.ts'
import type { ActionResult, ReachableState, Setting, VectorOption, VectorStep } from './Step.ts'

export type Fields = Readonly<Record<string, unknown>>

/** Maps a field to Raft options. The field is serialized only if one of them is enabled. */
const optional: Readonly<Record<string, readonly VectorOption[]>> = {
  ...Object.fromEntries(
    Object.entries<ValueKind<unknown>>({ ...variables, ...allMessageFields }).flatMap(
      ([name, { option }]) => (option ? [[name, [option]]] : []),
    ),
  ),
  heardFromLeader: ['PreVote', 'CheckQuorum'],
  snapshot: ['Compaction'],
  incoming: ['Compaction'],
  machine: ['Compaction', 'ClientSessions', 'ConfigurationAppliedLate'],
  stored: ['AsynchronousStorage'],
}

const enabledFields = ({ options }: Setting, fields: Fields): Fields => {
  const kept: Record<string, unknown> = {}
  for (const name in fields)
    if (optional[name]?.some((one) => options.includes(one)) ?? true) kept[name] = fields[name]
  return kept
}

const serializeDisk = ({
  currentTerm,
  votedFor,
  log,
  commitIndex,
  lastApplied,
  snapshot,
  machine,
}: Disk) => ({
  currentTerm,
  votedFor,
  log: toEntries(log),
  commitIndex,
  lastApplied,
  snapshot,
  machine,
})

export const serializeState = (setting: Setting, server: Server): Fields => {
  const { _tag: role, ...ofRole } = server.role
  const { incoming, stored } = server
  return enabledFields(setting, {
    role,
    ...serializeDisk(server),
    ...ofRole,
    incoming,
    stored: stored.map(toEntries),
  })
}

const serializeMessage = (
  setting: Setting,
  { type, source, dest, term, ...rest }: Message,
): Fields => enabledFields(setting, { type, source, dest, term, ...rest })

export interface VectorInput {
  readonly action: ActionName
  readonly args?: Fields
  readonly message?: Fields
}

export const serializeInput = (setting: Setting, label: Label): VectorInput => {
  if ('m' in label) return { action: label.action, message: serializeMessage(setting, label.m) }
  const { action, i: _i, ...args } = label
  return { action, ...(Object.keys(args).length > 0 && { args }) }
}

/** Converts a serialized input to an action label for server `i`. Inverts `serializeInput`. */
export const labelOf = (i: string, { action, args, message }: VectorInput): Label => {
  if (message === undefined) return { action, i, ...args } as Label
  const absent = Object.entries<ValueKind<unknown>>(
    messageFields[message['type'] as Message['type']],
  )
    .filter(([name]) => !(name in message))
    .map(([name, { defaultValue }]) => [name, defaultValue()] as const)
  const m: unknown = { ...message, ...Object.fromEntries(absent) }
  return { action, m } as Label
}

/** Returns true if `got` has every field of `expected`, with the same value. */
export const agrees = (expected: unknown, got: unknown): boolean =>
  difference(expected, got, []) === undefined

export interface VectorOutcome {
  readonly after: Fields
  readonly sent: readonly Fields[]
  readonly durable: Fields
  readonly applied: ActionResult['applied']
  readonly served?: ActionResult['served']
  readonly electionTimerReset?: boolean
}

/** Returns the full observable outcome of a step. */
export const serializeOutcome = (setting: Setting, done: ActionResult): VectorOutcome => ({
  after: serializeState(setting, done.server),
  sent: done.sent.map((message) => serializeMessage(setting, message)),
  durable: enabledFields(setting, { ...serializeDisk(done.disk), deleted: done.deleted }),
  applied: done.applied.map(({ index, entry }) => ({ index, entry })),
  ...(setting.constants.options.ReadIndex && { served: done.served }),
  electionTimerReset: done.electionTimerReset,
})

/**
 * Returns true if a step is correct with or without a reset of the election timer. Leaders and
 * non-voters need no timer, a restart replaces it, and a leader that steps down needs a reset only if
 * it had stopped its timer.
 */
const isResetOptional = ({ constants }: Setting, before: Server, done: VectorStep): boolean =>
  done.server.role._tag === 'Leader' ||
  !isVoter(configurationOf(constants, done.server), before.id) ||
  done.actions.includes('Restart') ||
  (before.role._tag === 'Leader' && !done.electionTimerReset)

/**
 * Returns a vector's expected outcome, whose `durable` lists only the fields that changed. If an
 * AppendEntries request changed the log, it also has the number of deleted entries.
 */
export const expectedOutcome = (start: ReachableState, done: VectorStep): VectorOutcome => {
  const { setting, before } = start
  const server = withRequiredProgress(start, done.server)
  const { electionTimerReset: _reset, ...outcome } = serializeOutcome(setting, { ...done, server })
  const was: Fields = serializeDisk(diskOf(setting.constants, before))
  const volatile = setting.constants.options.ConfigurationAppliedLate
    ? []
    : ['commitIndex', 'lastApplied', 'machine']
  const { deleted, ...disk } = outcome.durable
  const changed = Object.entries(disk).filter(
    ([name, is]) => !volatile.includes(name) && !agrees(is, was[name]),
  )
  const durable = Object.fromEntries(changed)
  const storesEntries = 'log' in durable && done.actions.includes('HandleAppendEntriesRequest')
  return {
    ...outcome,
    durable: storesEntries ? { ...durable, deleted } : durable,
    ...(!isResetOptional(setting, before, done) && { electionTimerReset: done.electionTimerReset }),
  }
}
