/**
 * Helpers for building and running library drivers. If a tool fails, the error includes its output.
 */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { runOrThrow } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT } from '../../../test/integrations/recorders/suites/Tools.ts'

export const SOURCES = join('private', 'libraries')

/** The time limit for an adapter's response, which is long enough that a busy machine cannot cause a failure. */
export const TIMEOUT_SECONDS = 600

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
