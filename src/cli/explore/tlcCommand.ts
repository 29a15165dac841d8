/**
 * The `tlc` command, which runs the built-in model checker with TLC's command line and exit codes,
 * so that existing scripts can use it instead of TLC.
 */
import { dirname, join } from 'node:path'
import { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import type { Ending, Violation } from '../../tla/Tla.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { libraryOption } from '../spec/specOptions.ts'
import type { Subcommand } from '../Subcommand.ts'
import { exploreAndReport } from './explore.ts'

type ValueFormat = readonly [form: RegExp, inWords: string]

const ANY: ValueFormat = [/./, 'a value']

/**
 * Maps each supported TLC flag to the format of its value, or to undefined if it takes no value.
 * `-workers` and the flags after it cannot affect the verdict, so they are accepted but ignored.
 */
const FLAGS = new Map<string, ValueFormat | undefined>([
  ['-config', ANY],
  ['-deadlock', undefined],
  ['-simulate', [/^num=[1-9]\d{0,14}$/, 'num=N, where N is the number of behaviors']],
  ['-depth', [/^[1-9]\d{0,8}$/, 'a positive integer']],
  ['-seed', [/^-?\d+$/, 'an integer']],
  ['-workers', [/^(auto|[1-9]\d*)$/, 'a positive integer or auto']],
  ...['-checkpoint', '-fp', '-fpmem', '-lncheck', '-metadir'].map((flag) => [flag, ANY] as const),
  ...['-cleanup', '-difftrace', '-modelcheck', '-noGenerateSpecTE', '-nowarning'].map(
    (flag) => [flag, undefined] as const,
  ),
])

const SUPPORTED_FLAGS = [...FLAGS.keys()].join(' ')

const parse = (
  args: readonly string[],
): E.Either<string, { readonly module: string; readonly flags: ReadonlyMap<string, string> }> => {
  const flags = new Map<string, string>()
  const modules: string[] = []
  const rest = [...args]
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const format = FLAGS.get(arg)
    const value = (format && rest.shift()) ?? ''
    if (format && !format[0].test(value))
      return E.left(`invalid value "${value}" for ${arg}; expected ${format[1]}`)
    if (FLAGS.has(arg)) flags.set(arg, value)
    else if (arg.startsWith('-'))
      return E.left(`${arg} is not supported; the supported options are ${SUPPORTED_FLAGS}`)
    else modules.push(arg.replace(/\.tla$/, ''))
  }
  const [module, extra] = modules
  return module === undefined || extra !== undefined
    ? E.left('expected exactly one module, such as Spec or Spec.tla')
    : E.right({ module, flags })
}

/** TLC's exit codes, from `tlc2.output.EC.ExitStatus`. */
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

/**
 * Returns TLC's exit code for a model checking result. Reaching a limit counts as success, as in
 * TLC, because this command's only limit is the number of random behaviors.
 */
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
  if (E.isLeft(parsed)) {
    io.stderr([parsed.left])
    return USAGE
  }
  const { module, flags } = parsed.right
  const named = (flags.get('-config') ?? module).replace(/(\.cfg)?$/, '.cfg')
  const nextToModule = join(dirname(module), named)
  const config = !(await io.isFile(named)) && (await io.isFile(nextToModule)) ? nextToModule : named
  if ((flags.get('-workers') ?? '1') !== '1')
    io.stderr(['note: ignoring -workers because the built-in model checker is single-threaded'])
  const [runs, depth, seed] = ['-simulate', '-depth', '-seed'].map((flag) => flags.get(flag))
  const result = await exploreAndReport(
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
  return E.isLeft(result) ? exitOfProblem(result.left) : exitOfEnding(result.right.outcome.ending)
}

const HELP_FOOTER = `
Exit codes:
  0    no violation was found
  1    the command line is invalid
  10   an ASSUME or POSTCONDITION is false
  11   the model deadlocks
  12   an invariant is violated
  13   another property is violated
  14   an Assert failed
  75   an expression cannot be evaluated
  150  a module is missing or invalid
  151  the configuration is missing or invalid

Examples:
  $ raft-conformance tlc -workers auto -config Small.cfg Spec.tla
      check Spec.tla with the configuration Small.cfg`

export const tlcCommand: Subcommand = (io, finish) =>
  new Command('tlc')
    .summary("model-check with TLC's command line and exit codes")
    .description(
      'Run the built-in model checker with TLC\'s command line and exit codes, as a replacement for "java tlc2.TLC" in scripts. The output has the same format as that of "explore".',
    )
    .argument(
      '[arguments...]',
      `the module to check and any of these TLC options: ${SUPPORTED_FLAGS}`,
    )
    .addOption(libraryOption())
    .allowUnknownOption()
    .addHelpText('after', HELP_FOOTER)
    .action(async (args: readonly string[], { library }: { library: readonly string[] }) => {
      finish(await run(args, library, io))
    })
