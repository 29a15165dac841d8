import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'

/**
 * Returns a problem if two options would write the same file.
 *
 * @param outputs each option's name and path, where the path is undefined if the option is not set
 */
export const findSharedOutput = async (
  io: Io,
  outputs: readonly (readonly [string, string | undefined])[],
): Promise<Problem | undefined> => {
  const writers = new Map<string, string>()
  for (const [option, file] of outputs) {
    if (file === undefined) continue
    const target = await io.realPath(file)
    const other = writers.get(target)
    if (other !== undefined)
      return { file, message: `${other} and ${option} name the same file; give each its own` }
    writers.set(target, option)
  }
  return undefined
}
