import { Command, InvalidArgumentError, Option } from 'commander'
import type { ExitCode } from './ExitCode.ts'
import { EXIT_INVALID_INPUT } from './ExitCode.ts'
import type { Io } from './io/Io.ts'
import { showProblem } from './Problem.ts'
import type { Problem } from './Problem.ts'

/**
 * Creates a subcommand with its arguments, options, and help. The subcommand's action must pass its
 * exit code to `finish`.
 */
export type Subcommand = (io: Io, finish: (code: ExitCode) => void) => Command

/** The options that `subcommand` adds to every command. */
export type CommonOptions = { readonly json: boolean; readonly debug: boolean }

/**
 * The meaning of each exit code, for a command's help. Omit the codes that cannot occur. Code 2 can
 * always occur and has a default description.
 */
export type ExitCodeHelp = {
  readonly ok: string
  readonly failed?: string
  readonly invalidInput?: string
  readonly inconclusive?: string
}

/** The help text of a command. Each example is a complete command line with an explanation. */
export type CommandHelp = {
  readonly name: string
  readonly summary: string
  readonly description: string
  readonly exits: ExitCodeHelp
  readonly examples: readonly (readonly [command: string, remark: string])[]
}

const helpFooter = ({ exits, examples }: CommandHelp): string =>
  [
    '',
    'Exit codes:',
    ...[exits.ok, exits.failed, exits.invalidInput ?? 'invalid input', exits.inconclusive].flatMap(
      (meaning, code) => (meaning === undefined ? [] : [`  ${code}  ${meaning}`]),
    ),
    '',
    'Examples:',
    ...examples.flatMap(([command, explanation]) => [`  $ ${command}`, `      ${explanation}`]),
  ].join('\n')

/** Joins the lines of each paragraph, so that the help wraps to the width of the terminal. */
const unwrap = (text: string): string => text.replace(/(?<!\n)\n(?!\n)/g, ' ')

/** Returns a command with the common options and a help text that lists exit codes and examples. */
export const subcommand = (help: CommandHelp): Command =>
  new Command(help.name)
    .summary(help.summary)
    .description(unwrap(help.description))
    .addOption(new Option('--json', 'print the result as JSON').default(false))
    .addOption(new Option('--debug', 'print the stack trace of an internal error').default(false))
    .addHelpText('after', helpFooter(help))

/** Returns an option parser that accepts a decimal integer from `min` to `max`, inclusive. */
export const integer =
  (min: number, max: number = Number.MAX_SAFE_INTEGER) =>
  (text: string): number => {
    const value = /^-?\d+$/.test(text) ? Number(text) : Number.NaN
    if (Number.isNaN(value) || value < min || value > max)
      throw new InvalidArgumentError(
        max === Number.MAX_SAFE_INTEGER
          ? `Expected an integer of at least ${min}.`
          : `Expected an integer from ${min} to ${max}.`,
      )
    return value
  }

/** Parses an option value as a probability from 0 to 1, or throws `InvalidArgumentError`. */
export const probability = (text: string): number => {
  const value = /^(\d+\.?\d*|\.\d+)$/.test(text) ? Number(text) : Number.NaN
  if (!(value >= 0 && value <= 1)) throw new InvalidArgumentError('Expected a number from 0 to 1.')
  return value
}

/**
 * Parses an argument or an option value as a path. Throws `InvalidArgumentError` if it is empty, as an unset
 * shell variable is.
 */
export const inputPath = (text: string): string => {
  if (text === '') throw new InvalidArgumentError('Expected a path.')
  return text
}

/** Collects the paths of a variadic argument or a repeated option. */
export const inputPaths = (text: string, previous: readonly string[] = []): string[] => [
  ...previous,
  inputPath(text),
]

/**
 * Parses an option value as a path to write to. Throws `InvalidArgumentError` if it is empty or
 * starts with a dash. Otherwise, `--junit --strict` would write a file named "--strict".
 */
export const outputPath = (text: string): string => {
  if (inputPath(text).startsWith('-'))
    throw new InvalidArgumentError(`Expected a path. If you mean this name, write ./${text}`)
  return text
}

const MAX_RATE = 1000
const MIN_RATE = 0.001

/**
 * Parses an option value as an average number of events per second, where 0 means never. Throws
 * `InvalidArgumentError` if the value is out of range.
 */
export const rate = (text: string): number => {
  const value = /^(\d+\.?\d*|\.\d+)$/.test(text) ? Number(text) : Number.NaN
  if (value !== 0 && !(value >= MIN_RATE && value <= MAX_RATE))
    throw new InvalidArgumentError(`Expected 0, or a number from ${MIN_RATE} to ${MAX_RATE}.`)
  return value
}

/** Prints one JSON document to standard output. */
export const printJson = (io: Io, document: unknown): Promise<void> =>
  io.stdout(JSON.stringify(document, null, 2).split('\n'))

/**
 * Prints a problem to standard error and returns exit code 2. With `--json`, also prints the
 * problem to standard output as a JSON document.
 */
export const reportProblem = async (
  io: Io,
  options: { readonly json: boolean },
  problem: Problem,
): Promise<ExitCode> => {
  io.stderr(showProblem(problem))
  if (options.json) await printJson(io, { verdict: 'unusable', problem })
  return EXIT_INVALID_INPUT
}
