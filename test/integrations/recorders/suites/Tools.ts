/** Builds the programs that use a recorder, and runs `raft-conformance` on their traces. */
import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { run, runOrThrow } from '../../../../scripts/running/Process.ts'

/** The path of the compiled `raft-conformance` executable. */
export const PROGRAM = 'build/src/cli/bin.js'
export const BUILD_ROOT = join('build', 'libraries')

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

/**
 * Copies a Go module to the build directory and installs a recorder with `raft-conformance init`,
 * as a user would. Returns the path of the copy.
 */
export const withRecorder = async (
  module: string,
  name: string,
  ...flags: readonly string[]
): Promise<string> => {
  const directory = resolve(BUILD_ROOT, name)
  rmSync(directory, { recursive: true, force: true })
  cpSync(module, directory, { recursive: true })
  await runOrThrow(process.execPath, [PROGRAM, 'init', ...flags, directory])
  return directory
}

/** Compiles a Go package or its tests, and returns the path of the executable. */
export const compileGo = async (
  directory: string,
  target: 'program' | 'tests',
  source: string,
  ...flags: readonly string[]
): Promise<string> => {
  const program = join(directory, source, target)
  const subcommand = target === 'tests' ? ['test', '-c', '-vet=off'] : ['build']
  await runOrThrow('go', [
    '-C',
    join(directory, source),
    ...subcommand,
    ...flags,
    '-ldflags=-s',
    '-o',
    program,
  ])
  return program
}
