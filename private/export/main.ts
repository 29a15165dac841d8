/** `npm run verify -- export DIRECTORY`: writes the committed public tree, without its history. */
import { resolve } from 'node:path'
import { exitOnSignals, printLine, reportError } from '../../scripts/running/CommandLine.ts'
import { exportPublicTree, REMEDY } from './PublicTree.ts'

/** Returns the exit code: 0 if the tree was exported, 1 if it has leaks, and 2 for any other failure. */
export const main = (args: readonly string[]): number => {
  const [directory, ...rest] = args
  if (directory === undefined || directory.startsWith('-') || rest.length > 0)
    return reportError('Usage: npm run verify -- export DIRECTORY')
  // npm changes to the repository's root, and keeps the user's directory in INIT_CWD.
  const target = resolve(process.env['INIT_CWD'] ?? '.', directory)
  // With a handler, a signal waits for the synchronous export, so no unsearched copy is left behind.
  exitOnSignals()
  try {
    const leaks = exportPublicTree('.', target)
    if (leaks.length > 0) {
      printLine([...leaks, '', `Nothing was exported. ${REMEDY} Then commit.`].join('\n'))
      return 1
    }
    printLine(
      `The search found no leak. Exported HEAD, without any uncommitted change, to ${target}.`,
    )
    return 0
  } catch (error) {
    return reportError(error)
  }
}
