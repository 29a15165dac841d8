import { join, resolve } from 'node:path'
import {
  configPath,
  directoryWith,
  fromConda,
  type Language,
  objections,
  pathsOf,
} from '../Commands.ts'

/** Only the compiler's package has headers such as `stddef.h`. */
const clangTool = (program: string): string =>
  fromConda(program, '22.1.0', ['clang-tools', 'clang-22'])

const FLAGS = [
  '-xc',
  '-std=gnu23',
  '-Wall',
  '-Wextra',
  ...['adapters', 'recorders'].map((kind) => `-I${resolve('integrations', kind, 'c')}`),
]

/** Clang-tidy also reports the compiler's errors. The closest `compile_flags.txt` can add flags. */
const tidy = (path: string): readonly string[] => {
  const cwd = directoryWith('compile_flags.txt', path)
  const flags = cwd === undefined ? FLAGS : [...FLAGS, `@${join(cwd, 'compile_flags.txt')}`]
  const config = `--config-file=${configPath('clang-tidy.yml')}`
  return objections([clangTool('clang-tidy'), '--quiet', config, path, '--', ...flags], { cwd })
}

export const c: Language = {
  name: 'C (clang-format, clang-tidy)',
  includes: (file) => /\.[ch]$/.test(file),
  check: (files) => {
    const style = '--style={BasedOnStyle: LLVM, ColumnLimit: 100}'
    return [
      ...objections([clangTool('clang-format'), style, '--dry-run', '--Werror', ...pathsOf(files)]),
      ...pathsOf(files).flatMap(tidy),
    ]
  },
}
