/** Runs before each test file, so that tests use the program's V8 flags. */
import { setFlagsFromString } from 'node:v8'
import { setV8Flags } from '../src/cli/V8Flags.ts'

setV8Flags()
// The tests keep every core busy, so the optimizing compiler competes with them. Optimize only
// functions that are 15 times as hot as by default, or 3 times in the longer runs of the slow tier.
const budget = process.env['SWEEPS'] === 'full' ? 200_000 : 1_000_000
// Later versions of Node do not have this flag.
if (process.versions.node.startsWith('20.')) setFlagsFromString(`--interrupt-budget=${budget}`)
