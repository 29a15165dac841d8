/**
 * Runs three servers of one build of the core in this process, with messages passed in memory.
 *
 * Usage: node contestant.js PROJECT COMMAND PHASE...
 *
 * A phase such as `100x64` makes 100 proposals of 64 commands, each after the previous proposal has
 * committed. Prints the CPU time of each phase in microseconds, one per line. Throws unless every
 * server has applied every command.
 */
import { resolve } from 'node:path'
import process from 'node:process'
import { pathToFileURL } from 'node:url'
import { printLine } from '../../../scripts/running/CommandLine.ts'
import type * as DiskModule from '../../../src/raft/Disk.ts'
import type { Event } from '../../../src/raft/Event.ts'
import type * as ServerModule from '../../../src/raft/Server.ts'
import type * as StepModule from '../../../src/raft/step.ts'

const [project = '.', command = '', ...phases] = process.argv.slice(2)

const load = (name: string): Promise<unknown> =>
  import(pathToFileURL(resolve(project, 'build', 'src', 'raft', `${name}.js`)).href)

const { initialServer } = (await load('Disk')) as typeof DiskModule
const { constantsOf, ofPeer } = (await load('Server')) as typeof ServerModule
const { step } = (await load('step')) as typeof StepModule

const constants = constantsOf(['s1', 's2', 's3'])
const hosts = Object.fromEntries(
  constants.servers.map((id) => [id, { server: initialServer(constants, id), applied: 0 }]),
)

/** Passes an event to s1, and then delivers messages until none is in flight. */
const settle = (first: Event): void => {
  const queue = [{ host: ofPeer(hosts, 's1'), event: first }]
  for (const { host, event } of queue) {
    const { server, effects } = step(constants, host.server, event)
    host.server = server
    for (const effect of effects) {
      if (effect._tag === 'Apply') host.applied += 1
      if (effect._tag !== 'Send') continue
      const { message } = effect
      queue.push({ host: ofPeer(hosts, message.dest), event: { _tag: 'Receive', message } })
    }
  }
}

settle({ _tag: 'ElectionTimeout' })
const request = { _tag: 'ClientRequest', value: command } as const
let proposed = 0
for (const phase of phases) {
  const [proposals = 0, batch = 0] = phase.split('x').map(Number)
  const event: Event =
    batch === 1 ? request : { _tag: 'Batch', events: Array.from({ length: batch }, () => request) }
  const before = process.cpuUsage()
  for (let k = 0; k < proposals; k++) settle(event)
  const { user, system } = process.cpuUsage(before)
  printLine(String(user + system))
  proposed += proposals * batch
}

// The followers learn of the last commit from the next request.
settle({ _tag: 'HeartbeatTimeout' })
for (const [id, { applied }] of Object.entries(hosts))
  if (applied !== proposed)
    throw new Error(`${id} applied ${String(applied)} commands, expected ${String(proposed)}`)
