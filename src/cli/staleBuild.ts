/** Detects build output that does not match the sources of a checkout. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { PACKAGE_ROOT } from './io/PackagePaths.ts'

/** A source file as `scripts/build.mjs` recorded it before compiling. */
interface BuildInput {
  readonly file: string
  readonly mtimeMs: number
  readonly sha256: string
}

const hasChanged = (root: string, { file, mtimeMs, sha256 }: BuildInput): boolean => {
  const path = join(root, file)
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) return true
  if (stats.mtimeMs === mtimeMs) return false
  // Copying a checkout or undoing an edit changes the modification time, but not the contents.
  return createHash('sha256').update(readFileSync(path)).digest('hex') !== sha256
}

/** Returns an error message if a directory of `build` is missing or stale, and otherwise null. */
export const staleBuild = (
  output: 'bundle' | 'spec',
  root = fileURLToPath(PACKAGE_ROOT),
): string | null => {
  const record = join(root, 'build', 'inputs', `${output}.json`)
  const nextStep = `Run "npm run build" in ${root}`
  if (!existsSync(record) || !existsSync(join(root, 'build', output)))
    return `build/${output} is missing, or the last build did not finish. ${nextStep}`
  const inputs = JSON.parse(readFileSync(record, 'utf8')) as readonly BuildInput[]
  const changed = inputs.find((input) => hasChanged(root, input))
  if (changed === undefined) return null
  return `build/${output} is out of date, because ${changed.file} has changed. ${nextStep}`
}
