/** Builds Java programs against the jars that a library's `pom.xml` selects. */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { runOrThrow } from '../../../scripts/running/Process.ts'
import { SOURCES } from './Tools.ts'

/** Flags that save CPU time in a short-lived JVM. */
const JVM_FLAGS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']

/**
 * Returns the build steps for a library.
 *
 * @param jars the directory in which to install the jars
 * @param expected the SHA-256 checksum of all the jars, concatenated in the order of their names
 */
export const mavenProject = (library: string, jars: string, expected: string) => {
  const installJars = async (): Promise<void> => {
    if (!existsSync(jars))
      await runOrThrow('mvn', [
        '-B',
        '-ntp',
        '-f',
        join(SOURCES, library, 'pom.xml'),
        'dependency:copy-dependencies',
        `-DoutputDirectory=${jars}`,
      ])
    const hash = createHash('sha256')
    for (const jar of readdirSync(jars).toSorted()) hash.update(readFileSync(join(jars, jar)))
    const sha256 = hash.digest('hex')
    if (sha256 !== expected)
      throw new Error(
        `${jars} has SHA-256 checksum ${sha256}, expected ${expected}. Delete the directory and try again.`,
      )
  }

  /** Compiles Java files into a directory. Returns the flags that run them, ahead of the library's classes. */
  const compile = async (
    directory: string,
    files: readonly string[],
  ): Promise<readonly string[]> => {
    const classPath = [directory, join(jars, '*')].join(delimiter)
    await runOrThrow('javac', [
      ...JVM_FLAGS.map((flag) => `-J${flag}`),
      '--release=25',
      '-cp',
      classPath,
      '-sourcepath',
      directory,
      '-d',
      directory,
      ...files,
    ])
    return [...JVM_FLAGS, '-cp', classPath]
  }

  return { installJars, compile }
}
