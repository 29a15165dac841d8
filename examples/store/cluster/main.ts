/**
 * `npm run demo -- cluster [--port N] [--folder DIR]`
 *
 * Runs five store servers on loopback and checks their traces with `check --follow`. Also serves a
 * dashboard and opens an interactive shell. See examples/store/README.md.
 */
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { sendWithRetry } from './Client.ts'
import { createStoreCluster, FIVE_SERVERS, LOOPBACK } from './Cluster.ts'
import { startLiveChecker } from './LiveChecker.ts'
import { serveDashboard } from './Dashboard.ts'
import { HELP, runCommand } from './Shell.ts'
import {
  exitOnSignals,
  printLine,
  reportError,
  parseIntegerOption,
} from '../../../scripts/running/CommandLine.ts'

const runCluster = async (port: number, directory: string): Promise<boolean> => {
  const onOutput = (name: string, line: string): void =>
    printLine(line.startsWith(name) ? line : `${name}: ${line}`)
  const cluster = createStoreCluster({
    directory,
    names: FIVE_SERVERS,
    firstPort: port,
    recordTraces: true,
    onOutput,
  })
  await cluster.start()
  const checker = await startLiveChecker(cluster.traces())
  const page = await serveDashboard(port, cluster, checker)
  await sendWithRetry(cluster, ['GET', '/keys/greeting'])
  printLine(`\nwatch  http://${LOOPBACK}:${port}
write  curl -L -X PUT -d hello ${LOOPBACK}:${port + 11}/keys/greeting
read   curl -L ${LOOPBACK}:${port + 21}/keys/greeting
files  ${directory}\n\n${HELP}`)
  const shell = createInterface({ input: process.stdin, output: process.stdout })
  let prompt = (): void => shell.prompt()
  shell.on('close', () => (prompt = () => undefined))
  prompt()
  for await (const line of shell) {
    if (line.trim() === 'quit') break
    printLine(await runCommand(cluster, checker, line).catch(String))
    prompt()
  }
  process.stdin.destroy()
  shell.close()
  page.close().closeAllConnections()
  await cluster.kill()
  const { passed, summary } = await checker.finish()
  printLine(summary)
  return passed
}

const options = {
  port: { type: 'string', default: '7400' },
  folder: { type: 'string', default: join('build', 'cluster') },
} as const

/** Runs the demo. Returns exit code 0 if the traces pass the check, and 1 otherwise. */
export const main = async (args: string[]): Promise<number> => {
  exitOnSignals()
  try {
    const { port, folder } = parseArgs({ args, options }).values
    return (await runCluster(parseIntegerOption('port', port, 1), folder)) ? 0 : 1
  } catch (error) {
    return process.exit(reportError(error))
  }
}
