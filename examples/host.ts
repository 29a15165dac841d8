/**
 * A minimal host that runs three Raft servers in one process. Arrays stand in for the disks and the
 * network, and the script at the end stands in for the timers. A real host performs the same steps
 * in the same order.
 *
 * In a clone, run `npm run build` and `node build/examples/host.js`. In a project that has the
 * package, fp-ts, io-ts, typescript and @types/node, copy this file to host.mts and run:
 *
 *   npx tsc --strict --module nodenext --types node host.mts && node host.mjs
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import {
  applyChange,
  configure,
  type DiskChange,
  emptyDisk,
  encodeCommand,
  type Event,
  recover,
  type Server,
  type StateMachine,
  step,
} from 'raft-conformance'

const machine: StateMachine<string, string, null> = {
  codecs: { state: t.string, command: t.string, response: t.null },
  initial: '',
  apply: (state, command) => ({ state: state + command, response: null }),
}
// #region host
const configured = configure({ initialVoters: ['s1', 's2', 's3'], machine })
if (E.isLeft(configured)) throw new Error(configured.left)
const constants = configured.right
/** Each server's stable storage: one line of JSON per change. */
const disks: Record<string, string[]> = {}
const running = new Map<string, Server>()

/** Starts a server from the contents of its disk, both on first start and after a crash. */
const start = (id: string) => {
  const changes = (disks[id] ??= []).map((line) => JSON.parse(line) as DiskChange)
  running.set(id, recover(constants, id, changes.reduce(applyChange, emptyDisk(constants))))
}

/** Passes an event to a server, then delivers messages until the network is empty. */
const dispatch = (id: string, firstEvent: Event) => {
  const network: [string, Event][] = [[id, firstEvent]]
  for (const [to, event] of network) {
    const before = running.get(to)
    if (before === undefined) continue // Messages to a crashed server are lost.
    const { server, effects } = step(constants, before, event)
    running.set(to, server)
    // Perform the effects in order, so that state is on disk before messages that depend on it.
    for (const effect of effects) {
      if (effect._tag === 'Persist') disks[to]?.push(JSON.stringify(effect.change))
      if (effect._tag === 'Send')
        network.push([effect.message.dest, { _tag: 'Receive', message: effect.message }])
      if (effect._tag === 'Apply' && 'value' in effect.entry)
        console.log(`${to} applies ${effect.entry.value}`)
    }
  }
}
// #endregion

constants.servers.forEach(start)
dispatch('s1', { _tag: 'ElectionTimeout' }) // s1 starts an election and wins.
dispatch('s1', { _tag: 'ClientRequest', value: encodeCommand(machine, 'x') })
console.log('s1 crashes') // x is committed, so it must survive the crash.
running.delete('s1')
dispatch('s2', { _tag: 'ElectionTimeout' })
dispatch('s2', { _tag: 'ClientRequest', value: encodeCommand(machine, 'y') })
console.log('s1 restarts')
start('s1')
dispatch('s2', { _tag: 'HeartbeatTimeout' }) // The heartbeat tells the followers the commit index.
