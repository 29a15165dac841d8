import { Command, CommanderError, Help } from 'commander'
import type { Option } from 'commander'
import type { ExitCode } from './ExitCode.ts'
import { HOLDS, UNUSABLE } from './ExitCode.ts'
import type { Io } from './io/Io.ts'
import { problemOfDiagnostic, showProblem } from './Problem.ts'
import type { Subcommand } from './Subcommand.ts'
import { problemOfSystemError, systemErrorCode } from './io/systemError.ts'
import { TlaError } from '../tla/Embedding.ts'
import { version } from './version.ts'

/** In the order of the help. Each is loaded when it is needed: that is a good part of a short run. */
const subcommands: ReadonlyMap<string, () => Promise<Subcommand>> = new Map([
  ['conform', async () => (await import('./conform/conform.ts')).conformCommand],
  ['check', async () => (await import('./check/check.ts')).checkCommand],
  ['leader', async () => (await import('./leader/leader.ts')).leaderCommand],
  ['replay', async () => (await import('./replay/replay.ts')).replayCommand],
  ['simulate', async () => (await import('./simulate/simulate.ts')).simulateCommand],
  ['explore', async () => (await import('./explore/explore.ts')).exploreCommand],
  ['tlc', async () => (await import('./explore/likeTlc.ts')).tlcCommand],
  ['init', async () => (await import('./init.ts')).initCommand],
])

/** The one that is named first, or all of them, for the help and to guess what was meant. */
const load = async ([name = '']: readonly string[]): Promise<readonly Subcommand[]> => {
  const named = subcommands.get(name)
  return named === undefined
    ? Promise.all([...subcommands.values()].map((one) => one()))
    : [await named()]
}

const DESCRIPTION = `Raft as a purely functional core beside a TLA+ specification,
held together in both directions by machine.`

const EXIT_CODES = `
Exit codes, the same for every command but tlc:
  0  all was done and holds
  1  found: a divergence, a violated property, a difference
  2  the input cannot be used; one message says where and why
  3  undecided: a limit was reached

"raft-conformance help COMMAND" explains a command.`

/** That a switch is off unless it is given need not be said. */
const describeOption = (option: Option): string =>
  new Help().optionDescription(option).replace(/ \(default: false\)$/, '')

const linesOf = (text: string): readonly string[] => text.replace(/\n$/, '').split('\n')

const program = (io: Io, finish: (code: number) => void, commands: readonly Subcommand[]) => {
  const root = new Command('raft-conformance')
    .description(DESCRIPTION)
    .version(version, '-V, --version', 'print the version')
    .addHelpText('after', EXIT_CODES)
    .showHelpAfterError('(--help shows what is possible)')
    .showSuggestionAfterError()
    .configureHelp({ optionDescription: describeOption })
    .exitOverride()
    .configureOutput({
      writeOut: (text) => void io.stdout(linesOf(text)),
      writeErr: (text) => {
        io.stderr(linesOf(text))
      },
      getOutHelpWidth: () => io.width,
      getErrHelpWidth: () => io.width,
    })
  commands.forEach((make) => root.addCommand(make(io, finish).copyInheritedSettings(root)))
  return root
}

const messageOf = (thrown: unknown): string =>
  thrown instanceof Error ? thrown.message : String(thrown)

const stackOf = (thrown: unknown): string =>
  thrown instanceof Error && thrown.stack !== undefined ? thrown.stack : messageOf(thrown)

/** The last resort: what no command foresaw. Exit code 2, since nothing was decided. */
const reportThrown = (thrown: unknown, debug: boolean, io: Io): ExitCode => {
  if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? HOLDS : UNUSABLE
  if (thrown instanceof TlaError) {
    io.stderr(showProblem(problemOfDiagnostic(thrown.diagnostic)))
    return UNUSABLE
  }
  if (systemErrorCode(thrown) !== undefined) {
    io.stderr(showProblem(problemOfSystemError(undefined, thrown)))
    return UNUSABLE
  }
  io.stderr(
    debug
      ? ['internal error, please report it:', ...linesOf(stackOf(thrown))]
      : [`internal error, please report it: ${messageOf(thrown)} (--debug shows the stack)`],
  )
  return UNUSABLE
}

/**
 * Runs a command line.
 *
 * @param args what follows the program's name
 * @param given the commands that there are, if not those of raft-conformance
 * @returns the exit code; never throws
 */
export const main = async (
  args: readonly string[],
  io: Io,
  given?: readonly Subcommand[],
): Promise<number> => {
  const ended: { code: number } = { code: HOLDS }
  const finish = (code: number): void => {
    ended.code = code
  }
  try {
    const root = program(io, finish, given ?? (await load(args)))
    if (args.length === 0) {
      io.stderr(linesOf(root.helpInformation()))
      return UNUSABLE
    }
    await root.parseAsync(args, { from: 'user' })
    return ended.code
  } catch (thrown) {
    return reportThrown(thrown, args.includes('--debug'), io)
  }
}
