import { readFileSync } from 'node:fs'
import { extname } from 'node:path'
import { fromConda, fromGo, type Language, objections, pathsOf } from '../Commands.ts'

export const shell: Language = {
  name: 'shell (shfmt, ShellCheck)',
  includes: (file) =>
    /\.(ba)?sh$/.test(file) ||
    (extname(file) === '' && /^#!.*\b(ba)?sh\b/.test(readFileSync(file, 'utf8'))),
  check: (files) => {
    const shfmt = fromGo('mvdan.cc/sh/v3/cmd', 'shfmt', '3.15.0')
    return [
      ...objections([shfmt, '--indent=2', '--diff', ...pathsOf(files)]),
      ...objections([fromConda('shellcheck', '0.11.0'), ...pathsOf(files)]),
    ]
  },
}
