import { dirname, join } from 'node:path'
import {
  configPath,
  executeOrThrow,
  installed,
  type Language,
  objections,
  pathsOf,
} from '../Commands.ts'

/** Returns the path of the program in a package from PyPI. */
const fromPyPi = (name: string, version: string): string => {
  const environment = installed(`${name}-${version}`, (directory) => {
    executeOrThrow(['python3', '-m', 'venv', directory])
    executeOrThrow([join(directory, 'bin', 'pip'), 'install', '-q', `${name}==${version}`])
  })
  return join(environment, 'bin', name)
}

export const python: Language = {
  name: 'Python (ruff, mypy)',
  includes: (file) => file.endsWith('.py'),
  check: (files) => {
    const ruff = fromPyPi('ruff', '0.17.9')
    const args = ['--no-cache', '--config', configPath('ruff.toml'), ...pathsOf(files)]
    // Modules in different directories can have the same name.
    const sources = Map.groupBy(pathsOf(files.filter(({ isTest }) => !isTest)), dirname)
    return [
      ...objections([ruff, 'format', '--diff', ...args]),
      ...objections([ruff, 'check', ...args]),
      ...[...sources.values()].flatMap((paths) =>
        objections([fromPyPi('mypy', '2.5.0'), '--config-file', configPath('mypy.ini'), ...paths]),
      ),
    ]
  },
}
