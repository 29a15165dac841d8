/** Tests the header declarations of the example store's traces against the servers' real state. */
import { join } from 'node:path'
import test from 'ava'
import { openTrace } from '../../examples/store/host/Trace.ts'
import { diskOf, initialServer, recover } from '../../src/raft/Disk.ts'
import type { Event } from '../../src/raft/Event.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { step } from '../../src/raft/step.ts'
import { isObject } from '../../src/trace/Codec.ts'
import { sentIn, stateOf } from '../../src/trace/observe.ts'
import type { ObservedEntry } from '../../src/trace/Observed.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { readLocatedLines } from '../integrations/recorders/declarations.ts'
import { temporaryDirectory } from './temporaryDirectory.ts'

const constants = constantsOf(['s1', 's2', 's3'], {
  options: ['AsynchronousStorage', 'CheckQuorum', 'JointConsensus', 'LeaderNoOp'],
})

/** Returns the state that the lines describe if every change is logged. */
const accumulate = (lines: readonly TraceLine[]): Readonly<Record<string, unknown>> => {
  const variables: Record<string, unknown> = {}
  let log: readonly ObservedEntry[] = []
  for (const { state: { logTail, logLength, lastLogTerm: _, ...logged } = {} } of lines) {
    log = logTail
      ? [...log.slice(0, logTail.from - 1), ...logTail.entries]
      : log.slice(0, logLength)
    for (const [name, value] of Object.entries(logged)) {
      const old = variables[name]
      variables[name] = isObject(old) && isObject(value) ? { ...old, ...value } : value
    }
  }
  return { ...variables, log }
}

test("after every step and restart, the logged changes add up to the server's state", async (t) => {
  const directory = (process.env['RAFT_TRACE'] = temporaryDirectory(t))
  const hosts = new Map(
    constants.servers.map((id) => {
      const server = initialServer(constants, id)
      return [id, { server, trace: openTrace(constants, server) }]
    }),
  )
  /** Delivers an event, or restarts the server, and then delivers all resulting messages. */
  const run = async (id: string, event?: Event): Promise<void> => {
    const host = hosts.get(id)
    if (host === undefined) throw new Error(`unknown server ${id}`)
    const before = host.server
    const outcome = event && step(constants, before, event)
    host.server = outcome?.server ?? recover(constants, id, diskOf(constants, before))
    if (outcome === undefined) host.trace = openTrace(constants, host.server)
    else if (outcome.labels.length > 0) host.trace?.write(before, outcome)
    const { header, lines } = await readLocatedLines(join(directory, `${id}.ndjson`))
    t.like(header, { complete: ['changes', 'steps', 'received'], membership: 'on-append' })
    const { snapshot: _, ...real } = stateOf(constants, host.server)
    t.deepEqual(accumulate(lines), real)
    for (const message of sentIn(outcome?.effects ?? []))
      await run(message.dest, { _tag: 'Receive', message })
  }
  await run('s1', { _tag: 'ElectionTimeout' })
  for (const id of constants.servers) await run(id, { _tag: 'WriteCompleted' })
  await run('s1', { _tag: 'HeartbeatTimeout' })
  await run('s1', { _tag: 'ChangeConfiguration', newVoters: ['s1', 's2'] })
  const leader = hosts.get('s1')?.server
  t.like(leader, { commitIndex: 1 })
  t.deepEqual(leader && configurationOf(constants, leader).newVoters, ['s1', 's2'])
  for (const id of constants.servers) await run(id)
})
