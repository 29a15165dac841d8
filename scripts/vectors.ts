/**
 * `npm run vectors`: writes `traces/vectors`, as `npm run generate` does among other things. With
 * `--anew` no vector is kept, and all are searched for: that is how a version begins.
 */
import { parseArgs } from 'node:util'
import { generated, renew } from './generate.ts'
import { vectorFiles } from './vectors/Files.ts'

/** @returns the exit code */
export const main = async (args: readonly string[]): Promise<number> => {
  const { values } = parseArgs({ args: [...args], options: { anew: { type: 'boolean' } } })
  await renew({ ...generated.vectors, ...(values.anew && { texts: () => vectorFiles([]) }) })
  return 0
}
