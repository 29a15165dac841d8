/** Runs as part of `npm version`, and gives the command line the new version. */
import { readFileSync, writeFileSync } from 'node:fs'

const MODULE = 'src/cli/version.ts'

/** Writes the version in package.json to the module, and returns the exit code. */
export const main = (): number => {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string }
  writeFileSync(MODULE, readFileSync(MODULE, 'utf8').replace(/= '.*'/, `= '${version}'`))
  return 0
}
