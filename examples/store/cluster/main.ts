/**
 * `npm run demo -- cluster [--port N --folder DIR]`: five servers of the store on loopback, `check --follow`
 * beside them, a page that shows both, and a shell (docs/Hosting.md).
 */
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { insist } from './Client.ts'
import { clusterOf, FIVE, LOOPBACK, placesOf } from './Cluster.ts'
import { followTraces } from './Follower.ts'
import { servePage } from './Page.ts'
import { HELP, obey } from './Shell.ts'
import { exitAtSignals, say, unusable, wholeNumber } from '../../../scripts/running/CommandLine.ts'

/** With few batches, so that the check keeps up. */
const config = () => ({ batchInterval: 20 })

const runCluster = async (port: number, folder: string): Promise<boolean> => {
  const hear = (id: string, line: string): void =>
    say(line.startsWith(id) ? line : `${id}: ${line}`)
  const cluster = clusterOf({
    folder,
    servers: placesOf(FIVE, port),
    isRecorded: true,
    config,
    hear,
  })
  await cluster.start()
  const follower = await followTraces(cluster.traces)
  const page = await servePage(port, cluster, follower)
  await insist(cluster, ['GET', '/keys/greeting'])
  say(`\nwatch  http://${LOOPBACK}:${port}
write  curl -L -X PUT -d hello ${LOOPBACK}:${port + 1}/keys/greeting
read   curl -L ${LOOPBACK}:${port + 2}/keys/greeting
files  ${folder}\n\n${HELP}`)
  const shell = createInterface({ input: process.stdin, output: process.stdout })
  let prompt = (): void => shell.prompt()
  shell.on('close', () => (prompt = () => undefined))
  prompt()
  for await (const line of shell) {
    if (line.trim() === 'quit') break
    say(await obey(cluster, follower, line).catch(String))
    prompt()
  }
  process.stdin.destroy()
  shell.close()
  page.close().closeAllConnections()
  await cluster.kill()
  const { holds, says } = await follower.finish()
  say(holds ? says.replace(/, with the options[^]*/, '') : says)
  return holds
}

const options = {
  port: { type: 'string', default: '7400' },
  folder: { type: 'string', default: join('build', 'cluster') },
} as const

/** @returns the exit code: 1 if the traces do not conform */
export const main = async (args: string[]): Promise<number> => {
  exitAtSignals()
  try {
    const { port, folder } = parseArgs({ args, options }).values
    return (await runCluster(wholeNumber('port', port, 1), folder)) ? 0 : 1
  } catch (error) {
    return process.exit(unusable(error))
  }
}
