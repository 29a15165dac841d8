/**
 * A minimal host that runs three Raft servers in one process. Arrays stand in for the disks and the
 * network, and the script at the end stands in for the timers. A real host performs the same steps
 * in the same order.
 */
import * as t from 'io-ts'
import { applyChange, configure, emptyDisk, encodeCommand, recover, step } from 'raft-conformance'

const machine = {
  codecs: { state: t.string, command: t.string, response: t.null },
  initial: '',
  apply: (state, command) => ({ state: state + command, response: null }),
}
// #region host
const { right: constants } = configure({ initialVoters: ['s1', 's2', 's3'], machine })
/** Each server's stable storage: one line of JSON per change. */
const disks = { s1: [], s2: [], s3: [] }
const running = new Map()

/** Starts a server from the contents of its disk, both on first start and after a crash. */
const start = (id) => {
  const changes = disks[id].map((line) => JSON.parse(line))
  running.set(id, recover(constants, id, changes.reduce(applyChange, emptyDisk(constants))))
}

/** Passes an event to a server, then delivers messages until the network is empty. */
const dispatch = (id, firstEvent) => {
  const network = [[id, firstEvent]]
  for (const [to, event] of network) {
    if (!running.has(to)) continue // Messages to a crashed server are lost.
    const { server, effects } = step(constants, running.get(to), event)
    running.set(to, server)
    // Perform the effects in order, so that state is on disk before messages that depend on it.
    for (const { _tag, change, message, entry } of effects) {
      if (_tag === 'Persist') disks[to].push(JSON.stringify(change))
      if (_tag === 'Send') network.push([message.dest, { _tag: 'Receive', message }])
      if (_tag === 'Apply') console.log(`${to} applies ${entry.value}`)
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
