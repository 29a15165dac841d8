import { devNull } from 'node:os'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'

/**
 * Returns a problem if an option would write the same file as another, or one of the inputs.
 *
 * @param outputs each option's name and path, where the path is undefined if the option is not set
 */
export const findSharedOutput = async (
  io: Io,
  outputs: readonly (readonly [string, string | undefined])[],
  inputs: readonly string[] = [],
): Promise<Problem | undefined> => {
  const uses = new Map<string, string>()
  for (const file of inputs) uses.set(await io.realPath(file), 'an input')
  for (const [option, file] of outputs) {
    if (file === undefined || file === devNull) continue
    const target = await io.realPath(file)
    const other = uses.get(target)
    if (other !== undefined)
      return { file, message: `${other} and ${option} name the same file; give each its own` }
    uses.set(target, option)
  }
  return undefined
}
