/** Reads the sources in which a report locates rules and actions. */
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { SourceFiles } from '../../report/Counterexamples.ts'
import type { Io } from '../io/Io.ts'

/** Returns the modules of the core and the specification, and skips any that cannot be read. */
export const readSourceFiles = async (io: Io): Promise<SourceFiles> => {
  const files = new Map<string, string>()
  for (const directory of ['src/raft', 'spec']) {
    const names = await io.listDirectory(join(io.packageRoot, directory))
    if (E.isLeft(names)) continue
    for (const name of names.right.filter((entry) => /\.(?:ts|tla)$/.test(entry))) {
      const text = await io.readText(join(io.packageRoot, directory, name))
      if (E.isRight(text)) files.set(`${directory}/${name}`, text.right)
    }
  }
  return files
}
