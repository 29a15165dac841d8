/** Helpers for building the Go harnesses, and running the stand-alone programs in Go. */
import { cpSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { type ProcessResult, run } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT, emptyDirectory, PROGRAM, runOrThrow, SOURCES } from './Tools.ts'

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

/**
 * Returns a function that runs the package `reproducers/NAME` of a library. It uses the released
 * `module`, or a copy with the fix in `reproducers/NAME/fix.patch`. The function throws if the fix
 * breaks one of the library's own tests, which `testArgs` selects for `go test`.
 */
export const goReproducer =
  (library: string, module: string, testArgs: readonly string[], name: string) =>
  async (isFixed: boolean): Promise<ProcessResult> => {
    const directory = emptyDirectory(resolve(BUILD_ROOT, `${library}-reproducers`))
    const go = (...args: readonly string[]) => runOrThrow('go', ['-C', directory, ...args])
    cpSync(join(SOURCES, library, 'reproducers'), directory, { recursive: true })
    if (isFixed) {
      const { Dir } = JSON.parse(await go('mod', 'download', '-json', module)) as { Dir: string }
      const copy = join(directory, 'library')
      await runOrThrow('cp', ['-R', Dir, copy])
      await runOrThrow('chmod', ['-R', 'u+w', copy])
      await runOrThrow('patch', ['-p1', '-d', copy, '-i', join(directory, name, 'fix.patch')])
      await runOrThrow('go', ['-C', copy, 'test', '-vet=off', ...testArgs])
      await go('mod', 'edit', `-replace=${module}=./library`)
    }
    await go('build', '-ldflags=-s', '-o', 'program', `./${name}`)
    return run(join(directory, 'program'), [])
  }
