/** `npm run verify -- canonical` replays behaviors of Ongaro's raft.tla on the core. */
import { parseArgs } from 'node:util'
import {
  COMMITTED_FILE,
  COMMITTED_SEEDS,
  readCommitted,
  writeCommitted,
} from '../../../scripts/canonical/Behavior.ts'
import { generateBehaviors } from '../../../scripts/canonical/Generate.ts'
import { replay, replayCommitted, type ReplayResult } from '../../../scripts/canonical/Replay.ts'
import { parseIntegerOption, printLine, reportError } from '../../../scripts/running/CommandLine.ts'
import { count, plural } from '../../../src/report/Format.ts'
import { mutants } from '../../../scripts/mutants/mutants.ts'

const USAGE = `Usage: npm run verify -- canonical [COMMAND]

Without a command, replays the committed behaviors. CLONE is a clone of ongardie/raft.tla.

  mutants                                  Also replay them on each mutant of basic Raft
  fresh CLONE [--behaviors N] [--seed N]   Generate and replay other behaviors (default: 1,000)
  update CLONE                             Regenerate the committed behaviors`

const report = ({ behaviors, steps, messages, differences, mismatches }: ReplayResult): number => {
  for (const mismatch of mismatches) printLine(mismatch)
  printLine(
    `${plural(behaviors, 'behavior')}, ${plural(steps, 'step')}, ${plural(messages, 'message')}: ${plural(mismatches.length, 'mismatch', 'mismatches')}`,
  )
  for (const [name, times] of Object.entries(differences))
    printLine(`  ${name.padEnd(24)}${count(times).padStart(7)}`)
  return mismatches.length === 0 ? 0 : 1
}

const replayMutants = (): number => {
  const behaviors = readCommitted()
  // If the core itself had a mismatch, every mutant would appear to be detected.
  if (report(replay(behaviors)) !== 0) return 1
  const basic = mutants.filter(({ options }) => !Object.values(options).includes(true))
  const missed = basic.filter(({ replaces }) =>
    behaviors.every((behavior) => replay([behavior], replaces).mismatches.length === 0),
  )
  printLine(`${basic.length - missed.length} of ${basic.length} mutants of basic Raft detected`)
  for (const { name, describe } of missed) printLine(`  missed ${name}: ${describe}`)
  return 0
}

const replayFresh = async (clone: string, args: string[]): Promise<number> => {
  const { values } = parseArgs({
    args,
    options: {
      behaviors: { type: 'string', default: '1000' },
      seed: { type: 'string', default: String(COMMITTED_SEEDS + 1) },
    },
  })
  const seed = parseIntegerOption('seed', values.seed, 0)
  const behaviors = parseIntegerOption('behaviors', values.behaviors, 1)
  return report(replay(await generateBehaviors(clone, seed, behaviors)))
}

const update = async (clone: string): Promise<number> => {
  writeCommitted([...(await generateBehaviors(clone, 1, COMMITTED_SEEDS))])
  printLine(`${COMMITTED_FILE}: written`)
  return 0
}

/** Returns the exit code: 1 if the core does not follow a behavior, and 2 for invalid input. */
export const main = async (args: readonly string[]): Promise<number> => {
  const [command, clone, ...options] = args
  if (args.includes('--help')) {
    printLine(USAGE)
    return 0
  }
  if (clone?.startsWith('-') === true) return reportError(USAGE)
  try {
    if (command === undefined) return report(replayCommitted())
    if (command === 'mutants' && clone === undefined) return replayMutants()
    if (command === 'fresh' && clone !== undefined) return await replayFresh(clone, options)
    if (command === 'update' && clone !== undefined && options.length === 0)
      return await update(clone)
    return reportError(USAGE)
  } catch (error) {
    return reportError(error)
  }
}
