/**
 * `npm run verify -- fuzz [planted|correct|mutants|golden] [NAME...] [--runs N] [--seeds N]`
 *
 * Measures how well `fuzz` finds bugs, with no flags other than the number of runs and `--fail-fast`.
 *
 * - `planted` tests each planted bug of the two Rafts in this directory. A model wrote the Rafts and
 *   their bugs, and they change along with `fuzz`. At least 90% of the bugs must be found.
 * - `correct` tests the same Rafts without a bug, and `OTHER_RAFTS`, once per seed. Nothing may be found.
 * - `mutants` tests each mutant of the core through an adapter. It only reports the result, because some
 *   mutants differ from the core in ways that no adapter reports.
 * - `golden` only replays the golden traces, on the mutants of basic Raft and of the options that they test.
 *   The survivors must be those that `GoldenReplay.ts` lists.
 */
import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { parseIntegerOption, printLine, reportError } from '../../../scripts/running/CommandLine.ts'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import type { Io } from '../../../src/cli/io/Io.ts'
import { main as run } from '../../../src/cli/program.ts'
import { duration } from '../../../src/report/Format.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'
import { coreAdapter, inMemoryAdapter } from '../../fuzz/coreAdapter.ts'
import { goldenMutants, replayOnMutant, survivorKindOf } from '../../fuzz/GoldenReplay.ts'
import type { FuzzOutput } from '../../cli/fuzz/fuzzOn.ts'
import { specIo } from '../../cli/specIo.ts'
import type { Mutant } from '../../../scripts/mutants/Mutant.ts'
import { mutants } from '../../../scripts/mutants/mutants.ts'

interface Subject {
  readonly name: string
  readonly spawn: Io['spawnAdapter']
  readonly seed?: number
}

const MIN_FOUND = 0.9

/** Builds the two Rafts, and returns the command that starts each one's adapter. */
const buildRafts = (): readonly (readonly [language: string, command: string])[] => {
  const program = resolve('build/fuzz/go-raft')
  execFileSync('go', ['-C', 'test/long/fuzz/go', 'build', '-o', program])
  return [
    ['python', 'python3 test/long/fuzz/python/adapter.py'],
    ['go', program],
  ]
}

const OTHER_RAFTS = [
  ['staged', 'python3 test/integrations/staged/adapter.py'],
  ['raft.py', 'python3 examples/adapters/raft.py'],
  ['raft.mjs', 'node examples/adapters/raft.mjs'],
] as const

const commandSubject = (name: string, command: string): Subject => ({
  name,
  spawn: (_command, maxLineLength) => spawnAdapter(command, maxLineLength),
})

/** Reports the votes as a set, as the protocol requires, even if a mutant counts one twice. */
const show = (state: ObservedState): ObservedState => ({
  ...state,
  ...(state.votesGranted && { votesGranted: [...new Set(state.votesGranted)] }),
})

const SUBJECTS: Readonly<Record<string, (seeds: number) => readonly Subject[]>> = {
  planted: () =>
    buildRafts().flatMap(([language, command]) =>
      execFileSync('sh', ['-c', `${command} --list-bugs`], { encoding: 'utf8' })
        .trimEnd()
        .split('\n')
        .map((line) => line.replace(/\t.*/, ''))
        .map((bug) => commandSubject(`${language}/${bug}`, `RAFT_BUG=${bug} ${command}`)),
    ),
  correct: (seeds) =>
    [...buildRafts(), ...OTHER_RAFTS].flatMap(([name, command]) =>
      Array.from({ length: seeds }, (_, k) => ({
        ...commandSubject(`${name}/${k + 1}`, command),
        seed: k + 1,
      })),
    ),
  mutants: () =>
    mutants.map(({ name, replaces, options }) => {
      const used = OPTIONS.filter((option) => options[option])
      const core = { grain: 'step', rules: replaces, executes: true, options: used } as const
      return { name, spawn: () => inMemoryAdapter(coreAdapter({ ...core, show })) }
    }),
}

const measure = async ({ name, spawn, seed = 1 }: Subject, runs: number): Promise<FuzzOutput> => {
  const { io, stdout, stderr } = specIo({}, { spawnAdapter: spawn, now: () => performance.now() })
  const flags = ['--adapter', name, '--runs', String(runs), '--seed', String(seed), '--json']
  // Only the search depends on the seed.
  if (seed > 1) flags.push('--only', 'search')
  if ((await run(['fuzz', '--fail-fast', ...flags], io)) === 2) printLine(stderr().trimEnd())
  const output = JSON.parse(stdout()) as FuzzOutput
  const {
    verdict,
    findings: [finding],
    search,
  } = output
  printLine(
    finding === undefined
      ? `${name}: ${verdict}, ${search?.runs ?? 0} runs, ${search?.events ?? 0} events`
      : `${name}: ${finding.name} in ${finding.source}, ${duration(finding.foundAfterMs)}, ${finding.events} events`,
  )
  return output
}

/** Counts the mutants that the golden traces catch. Returns true if the survivors are the expected ones. */
const measureGolden = async (selected: readonly Mutant[]): Promise<boolean> => {
  let isExpected = true
  const totals: string[] = []
  for (const options of [[], ['LeaderNoOp']] as const) {
    const variant = options.length === 0 ? 'without LeaderNoOp' : 'with LeaderNoOp'
    let caught = 0
    for (const mutant of selected) {
      const finding = await replayOnMutant(mutant, options)
      const kind = survivorKindOf(mutant)
      printLine(`${mutant.name} ${variant}: ${finding ?? `survived (${kind ?? 'UNEXPECTED'})`}`)
      if (finding !== undefined) caught++
      isExpected &&= (finding === undefined) === (kind !== undefined)
    }
    totals.push(`The golden traces catch ${caught} of ${selected.length} mutants ${variant}.`)
  }
  for (const line of totals) printLine(line)
  if (!isExpected) printLine('The survivors differ from those in test/fuzz/GoldenReplay.ts.')
  return isExpected
}

const median = (numbers: readonly number[]): number =>
  numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0

/** Runs the command. Returns 0 if the results are as expected, 1 if not, and 2 if it could not run. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        runs: { type: 'string', default: '300' },
        seeds: { type: 'string', default: '20' },
      },
    })
    const [kind = 'planted', ...prefixes] = positionals
    const isSelected = ({ name }: { readonly name: string }): boolean =>
      prefixes.length === 0 || prefixes.some((prefix) => name.startsWith(prefix))
    if (kind === 'golden' && goldenMutants.some(isSelected))
      return (await measureGolden(goldenMutants.filter(isSelected))) ? 0 : 1
    const subjects = (SUBJECTS[kind]?.(parseIntegerOption('seeds', values.seeds, 1)) ?? []).filter(
      isSelected,
    )
    if (subjects.length === 0)
      throw new Error(
        'expected planted, correct, mutants or golden, and then any prefixes of names',
      )
    const outputs: FuzzOutput[] = []
    for (const subject of subjects)
      outputs.push(await measure(subject, parseIntegerOption('runs', values.runs, 1)))
    const findings = outputs.flatMap((output) => output.findings)
    printLine(`${findings.length} of ${subjects.length} had a finding.`)
    if (findings.length > 0)
      printLine(
        `The medians are ${duration(median(findings.map(({ foundAfterMs }) => foundAfterMs)))} and ${median(findings.map(({ events }) => events))} events.`,
      )
    if (kind === 'correct') return outputs.every(({ verdict }) => verdict === 'passed') ? 0 : 1
    return kind === 'mutants' || findings.length >= MIN_FOUND * subjects.length ? 0 : 1
  } catch (error) {
    return reportError(error)
  }
}
