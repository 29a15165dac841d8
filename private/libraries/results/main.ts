/** `npm run verify -- results`: regenerates the results pages without running any library. */
import { reportError } from '../../../scripts/running/CommandLine.ts'
import { writeResultsPages } from '../runner/Pages.ts'

export const main = (args: readonly string[]): number => {
  if (args.length > 0) return reportError('Usage: npm run verify -- results')
  writeResultsPages()
  return 0
}
