/** `tlc`: the built-in engine behind TLC's command line and exit codes, for scripts that expect these. */
import { dirname, join } from 'node:path'
import { Command } from 'commander'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import type { Ending, Violation } from '../../tla/Tla.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { libraryOption } from '../spec/specOptions.ts'
import type { Subcommand } from '../Subcommand.ts'
import { exploreAndTell } from './explore.ts'

type Value = readonly [form: RegExp, inWords: string]

const ANY: Value = [/./, 'a value']

/** With the value that each takes. Those from -workers on change no verdict, and are passed over. */
const FLAGS = new Map<string, Value | undefined>([
  ['-config', ANY],
  ['-deadlock', undefined],
  ['-simulate', [/^num=[1-9]\d{0,14}$/, 'num=N, the number of runs']],
  ['-depth', [/^[1-9]\d{0,8}$/, 'a number from 1 on']],
  ['-seed', [/^-?\d+$/, 'a whole number']],
  ['-workers', [/^(auto|[1-9]\d*)$/, 'a number, or auto']],
  ...['-checkpoint', '-fp', '-fpmem', '-lncheck', '-metadir'].map((flag) => [flag, ANY] as const),
  ...['-cleanup', '-difftrace', '-modelcheck', '-noGenerateSpecTE', '-nowarning'].map(
    (flag) => [flag, undefined] as const,
  ),
])

const KNOWN = [...FLAGS.keys()].join(' ')

const parse = (
  args: readonly string[],
): Either<string, { readonly module: string; readonly flags: ReadonlyMap<string, string> }> => {
  const flags = new Map<string, string>()
  const modules: string[] = []
  const rest = [...args]
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const wanted = FLAGS.get(arg)
    const value = (wanted && rest.shift()) ?? ''
    if (wanted && !wanted[0].test(value)) return left(`${arg} takes ${wanted[1]}, not "${value}"`)
    if (FLAGS.has(arg)) flags.set(arg, value)
    else if (arg.startsWith('-')) return left(`${arg} is not supported; these are: ${KNOWN}`)
    else modules.push(arg.replace(/\.tla$/, ''))
  }
  const [module, another] = modules
  return module === undefined || another !== undefined
    ? left('name one module, as Spec or Spec.tla')
    : right({ module, flags })
}

/** The numbers are those of TLC's `tlc2.output.EC.ExitStatus`. */
const [USAGE, EVALUATION, MODULE, CONFIGURATION] = [1, 75, 150, 151]
const VIOLATED: Readonly<Record<Violation['kind'], number>> = {
  assumption: 10,
  postcondition: 10,
  deadlock: 11,
  invariant: 12,
  unnamed: 12,
  'initial predicate': 13,
  'action property': 13,
  'temporal property': 13,
  assertion: 14,
}

/** The only limit here is the number of random runs, and to reach it is a success for TLC. */
const exitOfEnding = (ending: Ending): number => {
  if (ending._tag === 'Violated') return VIOLATED[ending.violation.kind]
  return ending._tag === 'EvaluationError' ? EVALUATION : 0
}

const exitOfProblem = ({ code = '', file = '' }: Problem): number => {
  if (code.startsWith('TLA3')) return EVALUATION
  return code.startsWith('CFG') || file.endsWith('.cfg') ? CONFIGURATION : MODULE
}

const run = async (
  args: readonly string[],
  library: readonly string[],
  io: Io,
): Promise<number> => {
  const parsed = parse(args)
  if (parsed._tag === 'Left') {
    io.stderr([parsed.left])
    return USAGE
  }
  const { module, flags } = parsed.right
  const named = (flags.get('-config') ?? module).replace(/(\.cfg)?$/, '.cfg')
  const beside = join(dirname(module), named)
  const config = !(await io.isFile(named)) && (await io.isFile(beside)) ? beside : named
  if ((flags.get('-workers') ?? '1') !== '1') io.stderr(['note: this engine uses one worker'])
  const [runs, depth, seed] = ['-simulate', '-depth', '-seed'].map((flag) => flags.get(flag))
  const result = await exploreAndTell(
    config,
    {
      ...{ spec: `${module}.tla`, library, json: false, debug: false },
      ...{ engine: 'builtin', workers: 1, memo: true, temporal: true },
      ...(flags.has('-deadlock') && { checkDeadlock: false }),
      ...(runs !== undefined && {
        simulate: Number(runs.slice('num='.length)),
        ...(depth !== undefined && { depth: Number(depth) }),
        ...(seed !== undefined && { seed: Number(BigInt.asUintN(32, BigInt(seed))) }),
      }),
    },
    io,
  )
  return result._tag === 'Left'
    ? exitOfProblem(result.left)
    : exitOfEnding(result.right.outcome.ending)
}

const AFTER_HELP = `
Exit codes:
  0 no violation     10 ASSUME or POSTCONDITION    11 deadlock
  12 invariant       13 other property             14 Assert
  75 evaluation      150 module    151 configuration    1 command line

Examples:
  $ raft-conformance tlc -workers auto -config Small.cfg Spec.tla`

export const tlcCommand: Subcommand = (io, finish) =>
  new Command('tlc')
    .summary("explore, with TLC's command line and exit codes")
    .description(
      'Stands in for "java tlc2.TLC" in a script. Engine and report are those of explore.',
    )
    .argument('[arguments...]', `the module, and of TLC's options ${KNOWN}`)
    .addOption(libraryOption())
    .allowUnknownOption()
    .addHelpText('after', AFTER_HELP)
    .action(async (args: readonly string[], { library }: { library: readonly string[] }) => {
      finish(await run(args, library, io))
    })
