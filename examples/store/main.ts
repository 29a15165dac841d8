/** The store's command line. See docs/internals/example-store.md. */
import { createJournal } from 'raft-conformance/node'
import { readConfig } from './Config.ts'
import { exitOnErrors, serve } from './serve.ts'

exitOnErrors()
const [command, file = '', ...extra] = process.argv.slice(2)
if ((command !== 'init' && command !== 'start') || file === '' || extra.length > 0)
  throw new Error(
    'expected "init CONFIG" to create the data directory of a new server, or "start CONFIG" to run it',
  )
if (command === 'start') await serve(file)
else {
  const { directory, cluster, id, initialVoters } = readConfig(file)
  createJournal(directory, { cluster, id, initialVoters })
  process.stdout.write(`created ${directory} for ${id}\n`)
}
