/** Runs linters, and installs each one when it is first needed. */
import { spawnSync, type SpawnSyncOptions } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { cachePath } from '../running/Cache.ts'

/** The checks of one language. */
export interface Language {
  readonly name: string
  readonly includes: (file: string) => boolean
  /**
   * Checks files, and returns the output of each tool that objects. Throws
   * if a tool cannot be installed, or if the files cannot be compiled for a linter that needs that.
   */
  readonly check: (files: readonly NewFile[]) => readonly string[]
}

export interface NewFile {
  /** The absolute path. */
  readonly path: string
  /** A test needs no type annotations. */
  readonly isTest: boolean
}

type Command = readonly [program: string, ...args: string[]]

export const pathsOf = (files: readonly NewFile[]): readonly string[] =>
  files.map(({ path }) => path)

export const configPath = (name: string): string => resolve('scripts', 'lint', 'config', name)

/** Runs a command to its end. Throws if the program cannot be started. */
export const execute = ([program, ...args]: Command, options: SpawnSyncOptions = {}) => {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    ...options,
    encoding: 'utf8',
    maxBuffer: 1 << 26,
  })
  if (error) throw new Error(`cannot run ${program} (${error.message}); install it and try again`)
  return { passed: status === 0, stdout, output: stdout + stderr }
}

/** Returns the output of a command if it fails, and otherwise nothing. */
export const objections = (command: Command, options?: SpawnSyncOptions): readonly string[] => {
  const { passed, output } = execute(command, options)
  return passed ? [] : [`${command.join(' ')}\n${output}`]
}

/** Runs a command that must succeed, and returns its output. */
export const executeOrThrow = (command: Command, options?: SpawnSyncOptions): string => {
  const { passed, output } = execute(command, options)
  if (!passed) throw new Error(`${command.join(' ')}\n${output}`)
  return output
}

/** Matches a diagnostic that begins with `FILE:LINE:` or `FILE(LINE,`, and its indented details. */
const DIAGNOSTIC = /^(\S.*?)[:(]\d+[:,].*(?:\n\s.*)*/gm

/** Returns the diagnostics for the given files, from a tool that also examines their exempt neighbors. */
export const diagnosticsFor = (paths: readonly string[], output: string, cwd: string) =>
  [...output.matchAll(DIAGNOSTIC)]
    .filter(([, file = '']) => paths.includes(resolve(cwd, file)))
    .map(([diagnostic, file = '']) => resolve(cwd, file) + diagnostic.slice(file.length))

/** Runs such a tool. A failure without any diagnostic means that the tool itself failed. */
export const objectionsTo = (paths: readonly string[], command: Command, cwd: string) => {
  const { passed, output } = execute(command, { cwd })
  if (!passed && output.match(DIAGNOSTIC) === null) return [`${command.join(' ')}\n${output}`]
  return diagnosticsFor(paths, output, cwd)
}

/** Returns the closest directory above a path that has the named file, such as `go.mod`. */
export const directoryWith = (name: string, path: string): string | undefined => {
  const parent = dirname(path)
  if (parent === path) return undefined
  return existsSync(join(parent, name)) ? parent : directoryWith(name, parent)
}

/** Returns the cache directory with the given name, and first calls `install` unless it has succeeded there. */
export const installed = (name: string, install: (directory: string) => void): string => {
  const directory = cachePath(name)
  const marker = join(directory, '.installed')
  if (existsSync(marker)) return directory
  process.stderr.write(`installing ${name} ...\n`)
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(dirname(directory), { recursive: true })
  install(directory)
  writeFileSync(marker, '')
  return directory
}

/** Returns the path of a program, given the version and the names of its packages in conda-forge. */
export const fromConda = (program: string, version: string, names = [program]): string => {
  const prefix = installed([...names, version].join('-'), (directory) => {
    const source = ['-c', 'conda-forge', ...names.map((name) => `${name}=${version}`)]
    executeOrThrow(['micromamba', 'create', '-y', '-q', '-p', directory, ...source])
  })
  return join(prefix, 'bin', program)
}

/** Returns the path of the program in the Go package `PARENT/NAME`. */
export const fromGo = (parent: string, name: string, version: string): string => {
  const bin = installed(`${name}-${version}`, (GOBIN) => {
    const env = { ...process.env, GOBIN }
    executeOrThrow(['go', 'install', `${parent}/${name}@v${version}`], { env })
  })
  return join(bin, name)
}
