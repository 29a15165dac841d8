/** Helpers for building the Go drivers. */
import { cpSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { PROGRAM, runOrThrow } from './tools.ts'

/**
 * Copies a Go module to the build directory and installs a recorder with `raft-conformance init`,
 * as a user would. Returns the path of the copy.
 */
export const withRecorder = async (
  module: string,
  name: string,
  ...flags: readonly string[]
): Promise<string> => {
  const directory = resolve('build', 'libraries', name)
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
