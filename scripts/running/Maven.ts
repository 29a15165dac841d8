/** Downloads and caches third-party JAR files. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { run } from './Process.ts'

/**
 * Returns the path of a JAR in `directory`, first downloading it with Maven if necessary. Throws if
 * the download fails or the SHA-256 checksum differs from `expected`.
 *
 * @param artifact the Maven coordinates, as `group:name:version` or `group:name:version:jar:classifier`
 */
export const mavenJar = async (
  artifact: string,
  expected: string,
  directory: string,
): Promise<string> => {
  const [, name, version, , ...classifier] = artifact.split(':')
  const file = resolve(directory, `${[name, version, ...classifier].join('-')}.jar`)
  if (!existsSync(file)) {
    const copy = ['dependency:copy', `-Dartifact=${artifact}`, `-DoutputDirectory=${directory}`]
    const { status, output } = await run('mvn', ['-B', '-ntp', ...copy])
    if (status !== 0)
      throw new Error(`Maven could not download ${artifact}:\n${output.slice(-2000)}`)
  }
  const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex')
  if (sha256 !== expected)
    throw new Error(
      `${file} has SHA-256 checksum ${sha256}, expected ${expected}. Delete the file and try again.`,
    )
  return file
}
