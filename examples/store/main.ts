/** The store's command line. See examples/store/README.md. */
import { createJournal, restoreBackup } from 'raft-conformance/node'
import { match, P } from 'ts-pattern'
import { readConfig } from './Config.ts'
import { downloadBackup } from './downloadBackup.ts'
import { exitOnErrors, serve } from './serve.ts'

const USAGE =
  'expected "init CONFIG" to create the data directory of a new server, "start CONFIG" to run it, ' +
  '"backup CONFIG FILE" to back up its cluster, or "restore CONFIG FILE" to create a new cluster from a backup'

const init = (config: string): void => {
  const { directory, cluster, id, initialVoters } = readConfig(config)
  createJournal(directory, { cluster, id, initialVoters })
  process.stdout.write(`created ${directory} for ${id}\n`)
}

const backUp = async (config: string, file: string): Promise<void> => {
  await downloadBackup(readConfig(config), file)
  process.stdout.write(`saved ${file}\n`)
}

const restore = (config: string, file: string): void => {
  const { directory, cluster, id, initialVoters } = readConfig(config)
  if (initialVoters.some((voter) => voter !== id))
    throw new Error(
      `${config}: a restored cluster begins with one voter; restore only that server, with itself as initialVoters, and then init and add each other server`,
    )
  restoreBackup(file, directory, { cluster, id })
  process.stdout.write(`restored ${file} to ${directory} for ${id}\n`)
}

const path = P.string.minLength(1)

exitOnErrors()
await match(process.argv.slice(2))
  .with(['init', path], ([, config]) => init(config))
  .with(['start', path], ([, config]) => serve(config))
  .with(['backup', path, path], ([, config, file]) => backUp(config, file))
  .with(['restore', path, path], ([, config, file]) => restore(config, file))
  .otherwise(() => Promise.reject(new Error(USAGE)))
