import { posix } from 'node:path'
import { isRight, left, right } from 'fp-ts/lib/Either.js'
import type { Io } from '../../src/cli/io/Io.ts'
import type { Problem } from '../../src/cli/Problem.ts'
import { sanitizeLines } from '../../src/report/Sanitize.ts'

/** An in-memory `Io`, with accessors for the output that a command has written. */
export type MemoryIo = {
  readonly io: Io
  readonly stdout: () => string
  readonly stderr: () => string
  /** The contents of each file by path, including the files that the command wrote. */
  readonly files: ReadonlyMap<string, string>
}

async function* inChunks(text: string, size: number): AsyncIterable<Uint8Array> {
  const bytes = new TextEncoder().encode(text)
  for (let at = 0; at < bytes.length; at += size)
    yield await Promise.resolve(bytes.subarray(at, at + size))
}

const missing = (file: string): Problem => ({
  file,
  message: 'no such file or directory; check the path',
})

/**
 * Returns an `Io` whose files and output streams are kept in memory.
 *
 * @param initialFiles the contents of each file, keyed by the exact path that the command will use
 * @param overrides replacements for members of `Io`, such as `{ stderrIsTerminal: true }`
 */
export const memoryIo = (
  initialFiles: Readonly<Record<string, string>> = {},
  overrides: Partial<Io> = {},
): MemoryIo => {
  const files = new Map(Object.entries(initialFiles))
  const out: string[] = []
  const err: string[] = []
  const found = (path: string) => {
    const text = files.get(path)
    return text === undefined ? left(missing(path)) : right(text)
  }
  const created = (path: string) => {
    const chunks: string[] = []
    return {
      write: (text: string) => Promise.resolve(void chunks.push(text)),
      commit: () => Promise.resolve(right(void files.set(path, chunks.join('')))),
      discard: () => Promise.resolve(),
    }
  }
  const io: Io = {
    stdout: (lines) => Promise.resolve(void out.push(sanitizeLines(lines))),
    stderr: (lines) => void err.push(sanitizeLines(lines)),
    control: (text) => void err.push(text),
    readText: (path) => Promise.resolve(found(path)),
    openFile: (path) => {
      const text = found(path)
      return Promise.resolve(text._tag === 'Left' ? text : right(inChunks(text.right, 7)))
    },
    listDirectory: (path) => {
      const prefix = `${path.replace(/\/$/, '')}/`
      const names = [...files.keys()]
        .filter((file) => file.startsWith(prefix))
        .map((file) => file.slice(prefix.length).replace(/\/.*/, ''))
      return Promise.resolve(
        names.length === 0 ? left(missing(path)) : right([...new Set(names)].sort()),
      )
    },
    isFile: (path) => Promise.resolve(files.has(path)),
    isDirectory: async (path) => right(isRight(await io.listDirectory(path))),
    realPath: (path) => Promise.resolve(posix.resolve('/', path)),
    clearOutput: (path) => Promise.resolve(right(void files.delete(path))),
    writeText: (path, text) => Promise.resolve(right(void files.set(path, text))),
    appendText: (path, text) =>
      Promise.resolve(right(void files.set(path, `${files.get(path) ?? ''}${text}`))),
    createText: (path) => Promise.resolve(right(created(path))),
    createFiles: (texts) => {
      for (const [path, text] of texts) files.set(path, text)
      return Promise.resolve(right(undefined))
    },
    trapSignals: () => ({ pause: () => undefined, release: () => Promise.resolve() }),
    watch: () => {
      throw new Error('memoryIo does not implement watch; pass it as an override')
    },
    spawnAdapter: () => {
      throw new Error('memoryIo does not implement spawnAdapter; pass it as an override')
    },
    runCommand: () => {
      throw new Error('memoryIo does not implement runCommand; pass it as an override')
    },
    temporaryDirectory: () => {
      throw new Error('memoryIo does not implement temporaryDirectory; pass it as an override')
    },
    joinParent: () => undefined,
    startCopy: () => {
      throw new Error('memoryIo does not implement startCopy; pass it as an override')
    },
    startWorker: () => {
      throw new Error('memoryIo does not implement startWorker; pass it as an override')
    },
    maxWorkers: 0,
    stderrIsTerminal: false,
    width: 80,
    now: () => 0,
    cwd: '/project',
    environment: {},
    packageRoot: '/package/',
    program: 'npx raft-conformance',
    cores: 2,
    peakMemory: () => 0,
    heap: () => ({ used: 0, young: 0, limit: Infinity }),
    collectGarbage: () => undefined,
    ...overrides,
  }
  return { io, stdout: () => out.join(''), stderr: () => err.join(''), files }
}
