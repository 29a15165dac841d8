/**
 * Helpers for building and running library drivers. If a tool fails, the error includes its output.
 */
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import process from 'node:process'
import { printLine } from '../../../scripts/running/CommandLine.ts'
import { run } from '../../../scripts/running/Process.ts'

/** The path of the compiled `raft-conformance` executable. */
export const PROGRAM = 'build/src/cli/bin.js'
export const SOURCES = join('private', 'libraries')
export const BUILD_ROOT = join('build', 'libraries')

/** The time limit for an adapter's response, which is long enough that a busy machine cannot cause a failure. */
export const TIMEOUT_SECONDS = 600

/** Runs a command and returns its standard output. Throws if the exit code is not 0. */
export const runOrThrow = async (command: string, args: readonly string[]): Promise<string> => {
  const { status, stdout, output } = await run(command, args)
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}:\n${output.slice(-4000)}`)
  return stdout
}

/**
 * Runs `raft-conformance` with `--json` and returns the parsed output, whatever the verdict. Throws
 * if the command exits with code 2 or prints nothing.
 */
export const runJson = async (args: readonly string[]): Promise<unknown> => {
  const { status, stdout, output } = await run(process.execPath, [PROGRAM, ...args, '--json'])
  if (status === 2 || stdout === '') throw new Error(`${args.join(' ')}:\n${output.slice(-2000)}`)
  return JSON.parse(stdout)
}

/** Creates a directory, or deletes its contents. Returns the directory. */
export const emptyDirectory = (directory: string): string => {
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  return directory
}

/** Prints a result with any problems listed below it. Returns true if there are no problems. */
export const report = (summary: string, problems: readonly string[]): boolean => {
  printLine([`${problems.length === 0 ? '✓' : '✗'} ${summary}`, ...problems].join('\n  '))
  return problems.length === 0
}

/** Returns a shell command that runs `env` with the given arguments, quoted as needed. */
export const commandLine = (args: readonly string[]): string =>
  [
    'env',
    ...args.map((word) =>
      /^[\w=:./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`,
    ),
  ].join(' ')

/**
 * Builds a Rust driver and returns the path of the executable. Uses a debug build, because
 * optimizing would take longer than all of the runs.
 */
export const cargoBuild = async (library: string, program: string): Promise<string> => {
  const directory = join(BUILD_ROOT, 'cargo')
  await runOrThrow('cargo', [
    'build',
    '--locked',
    '--manifest-path',
    join(SOURCES, library, 'Cargo.toml'),
    '--config=profile.dev.debug=false',
    '--config=profile.dev.incremental=false',
    '--target-dir',
    directory,
  ])
  return join(directory, 'debug', program)
}

/**
 * Installs a released version of a Python library, unless it is already installed. Returns the
 * `env` arguments that run one of the library's driver scripts.
 */
export const python = async (
  library: string,
  version: string,
  script: string,
): Promise<readonly string[]> => {
  const directory = join(BUILD_ROOT, `${library}-${version}`)
  if (!existsSync(join(directory, library)))
    await runOrThrow('python3', [
      '-m',
      'pip',
      'install',
      '--target',
      directory,
      '--no-deps',
      '--require-hashes',
      '-r',
      join(SOURCES, library, `${version}.txt`),
    ])
  const path = [directory, join('integrations', 'recorders', 'python')].join(delimiter)
  return [`PYTHONPATH=${path}`, 'python3', '-B', join(SOURCES, library, script)]
}
