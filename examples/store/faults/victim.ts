/** A server of the store whose disk and clocks obey its parent: `victim.js CONFIG [BUG]`. */
import fs from 'node:fs'
import { readConfig } from '../Config.ts'
import { serve } from '../serve.ts'
import { step } from '../../../src/raft/step.ts'
import { NO_SYNC } from './Bugs.ts'
import { type DiskFault, wrapDisk } from './Disk.ts'

const [file = '', bug] = process.argv.slice(2)

const breakDisk = wrapDisk(readConfig(file).folder)

// The host does not read the time of day, so the clock that should never jump does so too.
let shift = 0
for (const clock of [Date, performance]) {
  const now = clock.now.bind(clock)
  clock.now = () => now() + shift
}

process.on('message', (order: DiskFault | number) => {
  if (typeof order === 'number') shift += order
  else breakDisk(order)
})

if (bug === NO_SYNC)
  Object.assign(fs, {
    fdatasync: (_file: number, done: fs.NoParamCallback) => setImmediate(done, null),
  })
const mutants = bug === undefined ? [] : (await import('../../../test/mutants/mutants.ts')).mutants
const rules = mutants.find(({ name }) => name === bug)?.replaces

await serve(file, (constants, server, event, policy) =>
  step(constants, server, event, policy, rules),
)
