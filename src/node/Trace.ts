/**
 * Records a server's steps for `raft-conformance check`, in one file per server.
 *
 * A process can be killed after it persists a step but before it logs the step. To close this gap, the
 * line is first saved in a separate file. On restart, the saved line is appended to the trace if the
 * step turns out to be on disk.
 */
import fs from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { parse } from 'fp-ts/lib/Json.js'
import * as t from 'io-ts'
import type { HostStep } from '../host/HostStep.ts'
import { membersOf, serverSet } from '../raft/Configuration.ts'
import type { Constants, Server, ServerId } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import { headerWith, restartLine, stepLines } from '../trace/observe.ts'

/** The runtime logs every step, with all changed variables, before it sends the step's messages. */
const DECLARATIONS = { complete: ['changes', 'steps', 'received'], membership: 'on-append' }

export interface Tracer {
  /** Saves a step's line before its Persist effect is performed. */
  readonly prepare: (step: HostStep) => void
  readonly record: (step: HostStep) => void
}

const preparedCodec = t.type({ offset: t.number, persisted: t.string, text: t.string })
const headerCodec = t.type({ servers: t.readonlyArray(t.string) })

const jsonLine = (value: object): string => `${JSON.stringify(value)}\n`

/** Returns a string that every Persist effect changes. The log is written by Write effects. */
const persistedState = ({ currentTerm, votedFor, snapshot }: Server): string =>
  JSON.stringify([currentTerm, votedFor, snapshot.lastIncludedIndex])

const read = (path: string): Buffer =>
  fs.existsSync(path) ? fs.readFileSync(path) : Buffer.alloc(0)

/** Opens the server's trace in `directory` and logs a restart with the recovered state. */
export const openTrace = (directory: string, constants: Constants, server: Server): Tracer => {
  fs.mkdirSync(directory, { recursive: true })
  const name = server.id.replace(/[^\w.@-]/g, '_')
  const path = join(directory, `${name}.ndjson`)
  const preparedPath = join(directory, `.${name}.prepared`)
  const existing = read(path)
  const header: unknown = E.toUnion(parse(existing.toString('utf8', 0, existing.indexOf('\n'))))
  let servers = headerCodec.is(header) ? header.servers : []
  /** The length of the complete lines after the header, in bytes. */
  let offset = existing.lastIndexOf('\n') - existing.indexOf('\n')
  if (existing.length > 0) fs.truncateSync(path, existing.lastIndexOf('\n') + 1)
  /** Adds any new ids to the header. This copies the file, but happens only when a server joins. */
  const declare = (ids: readonly ServerId[]): void => {
    if (ids.every((id) => servers.includes(id))) return
    servers = serverSet([...servers, ...ids])
    const { initialVoters } = constants
    const first = { ...headerWith({ ...constants, servers }), initialVoters, ...DECLARATIONS }
    const old = read(path)
    fs.writeFileSync(`${preparedPath}.new`, jsonLine(first))
    fs.appendFileSync(`${preparedPath}.new`, old.subarray(old.indexOf('\n') + 1))
    fs.renameSync(`${preparedPath}.new`, path)
  }
  const append = (text: string): void => {
    fs.appendFileSync(path, text)
    offset += Buffer.byteLength(text)
  }
  const textOf = (step: HostStep): string => {
    const source = step.event._tag === 'Receive' ? [step.event.message.source] : []
    declare([...source, ...membersOf(configurationOf(constants, step.after))])
    return stepLines(constants, step).map(jsonLine).join('')
  }
  declare([server.id, ...constants.servers])
  const prepared: unknown = E.toUnion(parse(read(preparedPath).toString()))
  if (
    preparedCodec.is(prepared) &&
    prepared.offset === offset &&
    prepared.persisted === persistedState(server)
  )
    append(prepared.text)
  append(jsonLine(restartLine(constants, null, server)))
  return {
    prepare: (step) =>
      fs.writeFileSync(
        preparedPath,
        JSON.stringify({ offset, persisted: persistedState(step.after), text: textOf(step) }),
      ),
    record: (step) => append(textOf(step)),
  }
}
