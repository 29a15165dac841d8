/** States, inputs and outcomes as a vector has them: without what belongs to another role or option. */
import { difference } from '../../integrations/runners/typescript/difference.ts'
import type { ActionName, Label } from '../../src/raft/Actions.ts'
import { diskOf } from '../../src/raft/Disk.ts'
import { toEntries } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Disk, Server } from '../../src/raft/Server.ts'
import { allMessageFields, type Kind, messageFields, variables } from '../../src/trace/Variables.ts'
import type { Done, Setting, VectorOption } from './Step.ts'

export type Fields = Readonly<Record<string, unknown>>

/** The fields that are there only with one of these options. */
const optional: Readonly<Record<string, readonly VectorOption[]>> = {
  ...Object.fromEntries(
    Object.entries<Kind<unknown>>({ ...variables, ...allMessageFields }).flatMap(
      ([name, { option }]) => (option ? [[name, [option]]] : []),
    ),
  ),
  heardFromLeader: ['PreVote', 'CheckQuorum'],
  snapshot: ['Compaction'],
  incoming: ['Compaction'],
  machine: ['Compaction', 'ClientSessions', 'ConfigurationAppliedLate'],
  stored: ['AsynchronousStorage'],
}

const under = ({ options }: Setting, fields: Fields): Fields => {
  const kept: Record<string, unknown> = {}
  for (const name in fields)
    if (optional[name]?.some((one) => options.includes(one)) ?? true) kept[name] = fields[name]
  return kept
}

const diskShown = ({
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

export const stateShown = (setting: Setting, server: Server): Fields => {
  const { _tag: role, ...ofRole } = server.role
  const { incoming, stored } = server
  return under(setting, {
    role,
    ...diskShown(server),
    ...ofRole,
    incoming,
    stored: stored.map(toEntries),
  })
}

const messageShown = (setting: Setting, { type, source, dest, term, ...rest }: Message): Fields =>
  under(setting, { type, source, dest, term, ...rest })

export interface Input {
  readonly action: ActionName
  readonly args?: Fields
  readonly message?: Fields
}

export const inputShown = (setting: Setting, label: Label): Input => {
  if ('m' in label) return { action: label.action, message: messageShown(setting, label.m) }
  const { action, i: _i, ...args } = label
  return { action, ...(Object.keys(args).length > 0 && { args }) }
}

/** The inverse of `inputShown`. */
export const labelOf = (i: string, { action, args, message }: Input): Label => {
  if (message === undefined) return { action, i, ...args } as Label
  const absent = Object.entries<Kind<unknown>>(messageFields[message['type'] as Message['type']])
    .filter(([name]) => !(name in message))
    .map(([name, { nothing }]) => [name, nothing()] as const)
  const m: unknown = { ...message, ...Object.fromEntries(absent) }
  return { action, m } as Label
}

/** Whether a runner would take the second for the first. */
export const agrees = (expected: unknown, got: unknown): boolean =>
  difference(expected, got, []) === undefined

export interface Outcome {
  readonly after: Fields
  readonly sent: readonly Fields[]
  readonly durable: Fields
  readonly applied: Done['applied']
  readonly served?: Done['served']
}

/** All that is seen of a step. */
export const outcomeShown = (setting: Setting, done: Done): Outcome => ({
  after: stateShown(setting, done.server),
  sent: done.sent.map((message) => messageShown(setting, message)),
  durable: under(setting, diskShown(done.disk)),
  applied: done.applied.map(({ index, entry }) => ({ index, entry })),
  ...(setting.constants.options.ReadIndex && { served: done.served }),
})

/** What a vector expects of a step: of the disk, only what changes. */
export const outcomeExpected = (setting: Setting, before: Server, done: Done): Outcome => {
  const outcome = outcomeShown(setting, done)
  const was: Fields = diskShown(diskOf(setting.constants, before))
  const follows = setting.constants.options.ConfigurationAppliedLate
    ? []
    : ['commitIndex', 'lastApplied', 'machine']
  const changed = Object.entries(outcome.durable).filter(
    ([name, is]) => !follows.includes(name) && !agrees(is, was[name]),
  )
  return { ...outcome, durable: Object.fromEntries(changed) }
}
