import { globSync, readFileSync } from 'node:fs'
import { basename, join, relative, resolve } from 'node:path'
import {
  diagnosticsFor,
  directoryWith,
  execute,
  executeOrThrow,
  type Language,
  objections,
  pathsOf,
} from '../Commands.ts'

const EDITION = '--edition=2024'
const OUTPUT = resolve('build', 'lint', 'rust')

/** Formats standard input, because rustfmt would follow a file's `mod` items into exempt files. */
const format = (path: string): readonly string[] => {
  const input = readFileSync(path, 'utf8')
  const { passed, stdout, output } = execute(['rustfmt', EDITION], { input })
  if (!passed) return [`${path}: ${output}`]
  return stdout === input ? [] : [`${path}: not formatted; run rustfmt ${EDITION}`]
}

/** Checks a file as a crate of its own, which can use only the standard library. */
const lintAlone = (path: string): readonly string[] => {
  const type = /^fn main\(/m.test(readFileSync(path, 'utf8')) ? 'bin' : 'lib'
  const output = [`--crate-type=${type}`, '--emit=metadata', `--out-dir=${OUTPUT}`]
  return objections(['clippy-driver', EDITION, ...output, '-Dwarnings', path])
}

const lintCrate = (cwd: string, paths: readonly string[]): readonly string[] => {
  const target = join(OUTPUT, basename(cwd))
  const args = ['--quiet', '--all-targets', '--message-format=short', `--target-dir=${target}`]
  // Only a compile error fails the command, because a lint may be in an exempt file.
  const output = executeOrThrow(['cargo', 'clippy', ...args, '--', '--cap-lints=warn'], { cwd })
  // Cargo ignores a file that no target includes. The `.d` files list the included ones.
  const lists = globSync(join(target, '**', '*.d')).map((file) => readFileSync(file, 'utf8'))
  const isIncluded = (path: string) =>
    lists.some((list) => list.includes(`\n${relative(cwd, path)}:`))
  return [
    ...diagnosticsFor(paths, output, cwd),
    ...paths.filter((path) => !isIncluded(path)).flatMap(lintAlone),
  ]
}

export const rust: Language = {
  name: 'Rust (rustfmt, Clippy)',
  includes: (file) => file.endsWith('.rs'),
  check: (files) => [
    ...pathsOf(files).flatMap(format),
    ...[...Map.groupBy(pathsOf(files), (path) => directoryWith('Cargo.toml', path))].flatMap(
      ([crate, paths]) =>
        crate === undefined ? paths.flatMap(lintAlone) : lintCrate(crate, paths),
    ),
  ],
}
