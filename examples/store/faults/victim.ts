/**
 * `victim.js [BUG] CONFIG` runs a store server whose parent process can inject disk faults and
 * clock jumps by sending it IPC messages.
 */
import fs from 'node:fs'
import { startNode } from 'raft-conformance/node'
import { withRules } from '../../../src/host/ReplacedRules.ts'
import { readConfig } from '../Config.ts'
import { exitOnErrors, serve } from '../serve.ts'
import { NO_SYNC } from './Bugs.ts'
import { type DiskFault, wrapDisk } from './Disk.ts'
import { fillableStore } from './Filler.ts'
import { PROXY_PORT_OFFSET } from './Links.ts'

exitOnErrors()
const [file = '', bug] = process.argv.slice(2).reverse()
const { directory, httpAddress } = readConfig(file)

const injectDiskFault = wrapDisk(directory)

// The runtime reads only the monotonic clock, so shift that clock as well as the wall clock.
let clockOffsetMs = 0
for (const clock of [Date, performance]) {
  const now = clock.now.bind(clock)
  clock.now = () => now() + clockOffsetMs
}

process.on('message', (fault: DiskFault | number) => {
  if (typeof fault === 'number') clockOffsetMs += fault
  else injectDiskFault(fault)
})

if (bug === NO_SYNC)
  Object.assign(fs, {
    fdatasync: (_file: number, done: fs.NoParamCallback) => setImmediate(done, null),
  })
const mutants =
  bug === undefined ? [] : (await import('../../../scripts/mutants/mutants.ts')).mutants
const rules = mutants.find(({ name }) => name === bug)?.replaces

await serve(file, {
  start: (settings) => startNode(withRules(settings, rules)),
  machine: fillableStore,
  redirect: (address) =>
    address.name === httpAddress.name
      ? address
      : { ...address, port: address.port + PROXY_PORT_OFFSET },
})
