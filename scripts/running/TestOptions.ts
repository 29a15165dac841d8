/** The command line of `npm test`. */
import { parseArgs } from 'node:util'

export const TEST_USAGE = `Usage: npm test -- [OPTIONS] [FILE | DIRECTORY]...

Builds the project, and runs the named tests in full, or else the quick tests.
With NIGHTLY=1, the longest tests take the nightly workflow's additional inputs.

  --slow               Run the slow tests, and every sweep in full
  --browser            Build the site and test it in Chromium
  --shard K/N          Run only the Kth of N parts of the selected tests
  --coverage           Also check coverage
  -m, --match PATTERN  Run only the tests whose titles match, such as '*vote*'
  -w, --watch          Build and run again whenever a source file changes
  -h, --help           Print this help

ava's other options, such as --fail-fast, also work. "npx ava --help" lists them.
"npx ava FILE.ts" runs a quick test without compiling it.`

/** `--watch` is absent, because `scripts/run.mjs` handles it before the build. */
const OWN_OPTIONS = {
  slow: { type: 'boolean', default: false },
  browser: { type: 'boolean', default: false },
  shard: { type: 'string', default: '1/1' },
  coverage: { type: 'boolean', default: false },
  help: { type: 'boolean', short: 'h', default: false },
} as const

/** ava ignores an unknown option, so listing its options turns a misspelled one into an error. */
const AVA_OPTIONS = {
  color: { type: 'boolean' },
  concurrency: { type: 'string', short: 'c' },
  config: { type: 'string' },
  'fail-fast': { type: 'boolean' },
  match: { type: 'string', short: 'm', multiple: true },
  'no-color': { type: 'boolean' },
  'no-worker-threads': { type: 'boolean' },
  'node-arguments': { type: 'string' },
  serial: { type: 'boolean', short: 's' },
  tap: { type: 'boolean', short: 't' },
  timeout: { type: 'string', short: 'T' },
  'update-snapshots': { type: 'boolean', short: 'u' },
  verbose: { type: 'boolean', short: 'v' },
} as const

/** Parses the arguments, and collects the options for ava. Throws if an option is unknown. */
export const parseTestOptions = (args: readonly string[]) => {
  const { values, positionals, tokens } = parseArgs({
    args: [...args],
    options: { ...OWN_OPTIONS, ...AVA_OPTIONS },
    allowPositionals: true,
    tokens: true,
  })
  const forwarded = tokens
    .filter((token) => token.kind === 'option')
    .filter(({ name }) => name in AVA_OPTIONS)
    .map(({ name, value }) => (value === undefined ? `--${name}` : `--${name}=${value}`))
  // A batch prefixes each title with its file's name, which a pattern should not have to include.
  const prefixed = (values.match ?? []).map((pattern) => pattern.replace(/^!?/, '--match=$&* › '))
  return { values, positionals, avaOptions: [...forwarded, ...prefixed] }
}
