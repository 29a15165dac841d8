import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import {
  configPath,
  directoryWith,
  executeOrThrow,
  installed,
  type Language,
  objections,
  pathsOf,
} from '../Commands.ts'

/** Returns a class path with the dependencies in a POM. */
const classPathOf = (pom: string): string => {
  const hash = createHash('sha256').update(readFileSync(pom)).digest('hex').slice(0, 12)
  const jars = installed(`jars-${hash}`, (directory) => {
    const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${directory}`]
    executeOrThrow(['mvn', '-B', '-q', '-f', pom, ...goal])
  })
  return join(jars, '*')
}

/** Compiles the files in a directory against the dependencies in the closest `pom.xml`. */
const compile = ([directory, paths]: readonly [string, readonly string[]]): readonly string[] => {
  const project = directoryWith('pom.xml', join(directory, 'pom.xml'))
  const shared = ['adapters', 'recorders'].map((kind) => resolve('integrations', kind, 'java'))
  const sourcePath = [directory, project ?? directory, ...shared].join(delimiter)
  const classPath = project === undefined ? [] : ['-cp', classPathOf(join(project, 'pom.xml'))]
  const output = ['-proc:none', '-implicit:none', '-d', resolve('build', 'lint', 'classes')]
  return objections(['javac', ...output, '-sourcepath', sourcePath, ...classPath, ...paths])
}

/** The formatter uses the compiler's parser. */
const EXPORTS = ['api', 'code', 'file', 'parser', 'tree', 'util'].map(
  (name) => `--add-exports=jdk.compiler/com.sun.tools.javac.${name}=ALL-UNNAMED`,
)

export const java: Language = {
  name: 'Java (google-java-format, Checkstyle, javac)',
  includes: (file) => file.endsWith('.java'),
  check: (files) => {
    const paths = pathsOf(files)
    const flags = ['-XX:TieredStopAtLevel=1', '-cp', classPathOf(configPath('pom.xml'))]
    const format = [
      'com.google.googlejavaformat.java.Main',
      '--aosp',
      '-n',
      '--set-exit-if-changed',
    ]
    const checkstyle = ['com.puppycrawl.tools.checkstyle.Main', '-c', configPath('checkstyle.xml')]
    return [
      ...objections(['java', ...EXPORTS, ...flags, ...format, ...paths]),
      ...objections(['java', ...flags, ...checkstyle, ...paths]),
      ...[...Map.groupBy(paths, dirname)].flatMap(compile),
    ]
  },
}
