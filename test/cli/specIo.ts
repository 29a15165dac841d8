/** An in-memory `Io` that reads files it lacks, such as the specification, from the real disk. */
import type { Io } from '../../src/cli/io/Io.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { memoryIo, type MemoryIo } from './memoryIo.ts'

const { packageRoot, readText, listDirectory } = nodeIo()

export const specIo = (
  files: Readonly<Record<string, string>>,
  overrides: Partial<Io> = {},
): MemoryIo => {
  const memory = memoryIo(files, { packageRoot, listDirectory, ...overrides })
  return {
    ...memory,
    io: {
      ...memory.io,
      readText: (path) => (memory.files.has(path) ? memory.io.readText(path) : readText(path)),
    },
  }
}
