import { cpSync, existsSync, globSync, readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import {
  directoryWith,
  executeOrThrow,
  fromGo,
  type Language,
  objections,
  objectionsTo,
  pathsOf,
} from '../Commands.ts'

/**
 * Returns a directory in which a module compiles. A library's harness imports the recorder of the same
 * name, which `init` installs in a copy.
 */
const compilable = (module: string): string => {
  const importsRecorder = globSync('**/*.go', { cwd: module }).some((file) =>
    /^\s*"\S+\/rafttrace"$/m.test(readFileSync(join(module, file), 'utf8')),
  )
  if (!importsRecorder || existsSync(join(module, 'rafttrace'))) return module
  const copy = resolve('build', 'lint', basename(module))
  rmSync(copy, { recursive: true, force: true })
  cpSync(module, copy, { recursive: true })
  const init = ['init', '--recorder', basename(module), copy]
  executeOrThrow([process.execPath, 'build/src/cli/bin.js', ...init])
  return copy
}

/** Checks the package in a directory. Outside a module, it can import only the standard library. */
const analyze = ([directory, paths]: readonly [string, readonly string[]]): readonly string[] => {
  const module = directoryWith('go.mod', join(directory, 'go.mod'))
  const cwd =
    module === undefined ? directory : join(compilable(module), relative(module, directory))
  const targets = module === undefined ? globSync('*.go', { cwd }) : ['.']
  const own = paths.map((path) => join(cwd, basename(path)))
  // A compile error in an exempt file would otherwise hide all findings.
  executeOrThrow(['go', 'list', '-export', '-test', ...targets], { cwd })
  const staticcheck = fromGo('honnef.co/go/tools/cmd', 'staticcheck', '0.8.2')
  return [
    ...objectionsTo(own, ['go', 'vet', ...targets], cwd),
    ...objectionsTo(own, [staticcheck, ...targets], cwd),
  ]
}

export const go: Language = {
  name: 'Go (gofmt, go vet, staticcheck)',
  includes: (file) => file.endsWith('.go'),
  check: (files) => [
    ...objections(['gofmt', '-d', ...pathsOf(files)]),
    ...[...Map.groupBy(pathsOf(files), dirname)].flatMap(analyze),
  ],
}
