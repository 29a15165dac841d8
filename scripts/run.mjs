/**
 * `npm run NAME [-- ARGUMENTS]`: makes the clone ready, then does the job of `scripts/NAME.ts`.
 *
 * A job is a module that exports `main`, which takes the arguments and returns the exit code.
 */
import process from 'node:process'
import { makeReady, root } from './build.mjs'

// A reader that has gone (`| head`) is no error.
process.stdout.on('error', (error) => {
  if (error.code === 'EPIPE') process.exit(141)
  throw error
})

const [name, ...args] = process.argv.slice(2)
process.chdir(root)
// The site has packages of its own, which most people do without.
const withSite = /site|lint|cluster/.test(name) || args.includes('--browser')
if (await makeReady(withSite ? ['.', 'docs/site'] : ['.'])) {
  const built = (module) => import(`../build/${module}.js`)
  const { main } = await built(name)
  const { setV8Flags } = await built('src/cli/v8Flags')
  setV8Flags()
  process.exitCode = await main(args)
} else {
  process.exitCode = 2
}
