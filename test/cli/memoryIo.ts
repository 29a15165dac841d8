import { left, right } from 'fp-ts/lib/Either.js'
import type { Io } from '../../src/cli/io/Io.ts'
import type { Problem } from '../../src/cli/Problem.ts'
import { printed } from '../../src/report/Printed.ts'

/** A world without a process, and what a command left in it. */
export type MemoryIo = {
  readonly io: Io
  readonly stdout: () => string
  readonly stderr: () => string
  /** The files by path, those written included. */
  readonly files: ReadonlyMap<string, string>
}

async function* inPieces(text: string, size: number): AsyncIterable<Uint8Array> {
  const bytes = new TextEncoder().encode(text)
  for (let at = 0; at < bytes.length; at += size)
    yield await Promise.resolve(bytes.subarray(at, at + size))
}

const missing = (file: string): Problem => ({
  file,
  message: 'no such file or directory; check the path',
})

/**
 * @param given the files that exist, by the path that the command will use
 * @param overrides for instance `{ stderrIsTerminal: true }`
 */
export const memoryIo = (
  given: Readonly<Record<string, string>> = {},
  overrides: Partial<Io> = {},
): MemoryIo => {
  const files = new Map(Object.entries(given))
  const out: string[] = []
  const err: string[] = []
  const found = (path: string) => {
    const text = files.get(path)
    return text === undefined ? left(missing(path)) : right(text)
  }
  const created = (path: string) => {
    const pieces: string[] = []
    return {
      write: (text: string) => Promise.resolve(void pieces.push(text)),
      commit: () => Promise.resolve(right(void files.set(path, pieces.join('')))),
      discard: () => Promise.resolve(),
    }
  }
  const io: Io = {
    stdout: (lines) => Promise.resolve(void out.push(printed(lines))),
    stderr: (lines) => void err.push(printed(lines)),
    control: (text) => void err.push(text),
    readText: (path) => Promise.resolve(found(path)),
    openFile: (path) => {
      const text = found(path)
      return Promise.resolve(text._tag === 'Left' ? text : right(inPieces(text.right, 7)))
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
    writeText: (path, text) => Promise.resolve(right(void files.set(path, text))),
    appendText: (path, text) =>
      Promise.resolve(right(void files.set(path, `${files.get(path) ?? ''}${text}`))),
    createText: (path) => Promise.resolve(right(created(path))),
    createFiles: (texts) => {
      for (const [path, text] of texts) files.set(path, text)
      return Promise.resolve(right(undefined))
    },
    watch: () => {
      throw new Error('no test has said how the files grow')
    },
    converse: () => {
      throw new Error('no test has said what the process answers')
    },
    stderrIsTerminal: false,
    width: 80,
    now: () => 0,
    cwd: '/project',
    environment: {},
    packageRoot: '/package/',
    program: 'npx raft-conformance',
    cores: 2,
    peakMemory: () => 0,
    ...overrides,
  }
  return { io, stdout: () => out.join(''), stderr: () => err.join(''), files }
}
