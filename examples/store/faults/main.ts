/**
 * `npm run verify -- faults [--seconds N --seed N --rate N --bugs]`: the store under faults, and what three
 * judges say of it (docs/Hosting.md). With `--bugs` once for each known bug, which must be found.
 */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { count } from '../../../src/report/Figures.ts'
import { BUGS } from './Bugs.ts'
import { JUDGES, runTrial, type Trial } from './Trial.ts'
import { porcupine } from '../../../test/oracles/Porcupine.ts'
import {
  exitAtSignals,
  say,
  sayHead,
  sayRow,
  unusable,
  wholeNumber,
} from '../../../scripts/running/CommandLine.ts'

const holds = async (trial: Trial): Promise<boolean> => {
  say(`seed ${trial.seed}; journals, traces and the history are kept in ${trial.folder}`)
  const { counts, verdicts, troubles } = await runTrial(trial)
  for (const [what, n] of [...counts].sort()) say(`${count(n).padStart(9)} ${what}`)
  for (const [judge, verdict] of verdicts)
    say(`${verdict.holds ? '✔' : '✗'} ${judge}: ${verdict.says}`)
  for (const trouble of troubles) say(`✗ ${trouble}`)
  return troubles.length === 0 && [...verdicts.values()].every((verdict) => verdict.holds)
}

const findsBugs = async (trial: Trial): Promise<boolean> => {
  sayHead('bug', ...JUDGES, 'the run took')
  let missed = 0
  for (const bug of BUGS) {
    const { verdicts, counts } = await runTrial({ ...trial, folder: join(trial.folder, bug), bug })
    const times = JUDGES.map((judge) => verdicts.get(judge)?.foundAfter)
    sayRow(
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
  bugs: { type: 'boolean', default: false },
} as const

/** @returns the exit code */
export const main = async (args: string[]): Promise<number> => {
  exitAtSignals()
  try {
    const { values } = parseArgs({ args, options })
    const trial = {
      folder: join('build', 'faults'),
      seconds: wholeNumber('seconds', values.seconds, 0),
      seed: wholeNumber('seed', values.seed, 0),
      rate: wholeNumber('rate', values.rate, 1),
      porcupine: await porcupine(),
    }
    return (await (values.bugs ? findsBugs : holds)(trial)) ? 0 : 1
  } catch (error) {
    // Servers that still run end with this process.
    return process.exit(unusable(error))
  }
}
