import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Metafile } from 'esbuild'

/**
 * Whose work a bundle holds, each with its licence.
 *
 * @param more folders of what goes with it
 */
export const licencesIn = ({ inputs }: Metafile, ...more: readonly string[]): readonly string[] => {
  const packages = Object.keys(inputs).flatMap(
    (path) => /^node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [],
  )
  return [...new Set(packages), ...more].map((folder) => {
    const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name))
    if (file === undefined) throw new Error(`${folder} has no licence`)
    return `${folder.replace(/^\w+\//, '')}\n\n${readFileSync(join(folder, file), 'utf8')}`
  })
}
