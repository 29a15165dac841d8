/**
 * `npm run verify -- faults [--seconds N] [--seed N] [--rate N] [--clients N] [--megabytes N]
 * [--election-timeout MS] [--snapshot-every N] [--strict] [--bugs]`
 *
 * Runs the store under fault injection and prints the results of three oracles (see
 * examples/store/README.md). With `--bugs`, runs once per injected bug and fails if no
 * oracle detects that bug.
 */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { count } from '../../../src/report/Format.ts'
import { BUGS } from './Bugs.ts'
import { ORACLES, runTrial, type Trial } from './Trial.ts'
import { buildPorcupine } from '../../../scripts/running/Porcupine.ts'
import {
  exitOnSignals,
  printLine,
  printTableHeader,
  printTableRow,
  reportError,
  parseIntegerOption,
} from '../../../scripts/running/CommandLine.ts'

/** Runs one trial and prints its results. Returns true if it passed. */
const runAndReport = async (trial: Trial): Promise<boolean> => {
  printLine(`seed ${trial.seed}; saving the journals, traces, and history in ${trial.directory}`)
  const { counts, verdicts, errors } = await runTrial(trial)
  for (const [label, n] of [...counts].sort()) printLine(`${count(n).padStart(9)} ${label}`)
  for (const [oracle, verdict] of verdicts)
    printLine(`${verdict.passed ? '✔' : '✗'} ${oracle}: ${verdict.summary}`)
  for (const message of errors) printLine(`✗ ${message}`)
  return errors.length === 0 && [...verdicts.values()].every((verdict) => verdict.passed)
}

const detectsAllBugs = async (trial: Trial): Promise<boolean> => {
  printTableHeader('bug', ...ORACLES, 'run time')
  let missed = 0
  for (const bug of BUGS) {
    const { verdicts, counts } = await runTrial({
      ...trial,
      directory: join(trial.directory, bug),
      bug,
    })
    const times = ORACLES.map((oracle) => verdicts.get(oracle)?.foundAfterSeconds)
    printTableRow(
      bug,
      ...[...times, counts.get('seconds')].map((s) => (s === undefined ? 'not found' : `${s} s`)),
    )
    if (times.every((time) => time === undefined)) missed++
  }
  return missed === 0
}

const options = {
  seconds: { type: 'string', default: '0' },
  seed: { type: 'string', default: '1' },
  rate: { type: 'string', default: '100' },
  clients: { type: 'string', default: '3' },
  megabytes: { type: 'string', default: '0' },
  'election-timeout': { type: 'string', default: '500' },
  'snapshot-every': { type: 'string', default: '50' },
  strict: { type: 'boolean', default: false },
  bugs: { type: 'boolean', default: false },
} as const

/**
 * Returns exit code 0 if the run passes (with `--bugs`, if every bug is found), and 1 otherwise.
 */
export const main = async (args: string[]): Promise<number> => {
  exitOnSignals()
  try {
    const { values } = parseArgs({ args, options })
    const trial = {
      directory: join('build', 'faults'),
      seconds: parseIntegerOption('seconds', values.seconds, 0),
      seed: parseIntegerOption('seed', values.seed, 0),
      rate: parseIntegerOption('rate', values.rate, 1),
      clients: parseIntegerOption('clients', values.clients, 0),
      megabytes: parseIntegerOption('megabytes', values.megabytes, 0),
      electionTimeoutMs: parseIntegerOption('election-timeout', values['election-timeout'], 10),
      snapshotEvery: parseIntegerOption('snapshot-every', values['snapshot-every'], 1),
      strict: values.strict,
      porcupine: await buildPorcupine(),
    }
    return (await (values.bugs ? detectsAllBugs : runAndReport)(trial)) ? 0 : 1
  } catch (error) {
    // Exit immediately, which also stops any servers that are still running.
    return process.exit(reportError(error))
  }
}
