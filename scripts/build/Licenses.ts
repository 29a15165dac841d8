import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Metafile } from 'esbuild'

/**
 * Returns the name and license text of each package in a bundle. Throws if a package has no license
 * file.
 *
 * @param more the directories of other third-party code that ships with the bundle
 */
export const licensesIn = ({ inputs }: Metafile, ...more: readonly string[]): readonly string[] => {
  const packages = Object.keys(inputs).flatMap(
    (path) => /^node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [],
  )
  return [...new Set(packages), ...more].map((directory) => {
    const file = readdirSync(directory).find((name) => /^licen[cs]e/i.test(name))
    if (file === undefined) throw new Error(`${directory} has no license file`)
    return `${directory.replace(/^\w+\//, '')}\n\n${readFileSync(join(directory, file), 'utf8')}`
  })
}
