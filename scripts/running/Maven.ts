/** Jars of others, each fetched once and held to its checksum. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { run } from './Process.ts'

/**
 * @param artifact as `group:name:version`
 * @returns the path of the jar, which lies in `folder`
 */
export const mavenJar = async (
  artifact: string,
  expected: string,
  folder: string,
): Promise<string> => {
  const file = resolve(folder, `${artifact.split(':').slice(1).join('-')}.jar`)
  if (!existsSync(file)) {
    const copy = ['dependency:copy', `-Dartifact=${artifact}`, `-DoutputDirectory=${folder}`]
    const { status, output } = await run('mvn', ['-B', '-ntp', ...copy])
    if (status !== 0) throw new Error(`Maven could not fetch ${artifact}:\n${output.slice(-2000)}`)
  }
  const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex')
  if (sha256 !== expected)
    throw new Error(
      `${file} has the SHA-256 ${sha256}, expected ${expected}; remove it and try again`,
    )
  return file
}
