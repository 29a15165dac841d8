import { appendFile, open, readFile, readdir, stat } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { resolve } from 'node:path'
import { performance } from 'node:perf_hooks'
import { fileURLToPath } from 'node:url'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, map, mapLeft, right } from 'fp-ts/lib/Either.js'
import { createText } from './atomicFile.ts'
import { converse } from './conversation.ts'
import type { Io } from './Io.ts'
import { printed } from '../../report/Printed.ts'
import { UNUSABLE } from '../ExitCode.ts'
import { createFiles } from './newFiles.ts'
import { showProblem, type Problem } from '../Problem.ts'
import { problemOfSystemError } from './systemError.ts'
import { watch } from './watch.ts'
import { notUtf8, textOfUtf8 } from '../../trace/lines.ts'

/** Compiled, this module is `build/src/cli/io/nodeIo.js`. */
const packageRoot = fileURLToPath(new URL('../../../../', import.meta.url))

/** Runs an operation on a file; what the operating system refuses becomes a problem. */
const attempt = async <A>(file: string, work: () => Promise<A>): Promise<Either<Problem, A>> => {
  try {
    return right(await work())
  } catch (error) {
    return left(problemOfSystemError(file, error))
  }
}

const decode = (file: string, bytes: Uint8Array): Either<Problem, string> =>
  mapLeft((before: string) => ({ file, line: before.split('\n').length, message: notUtf8 }))(
    textOfUtf8(bytes),
  )

const CHUNK_BYTES = 1 << 18

/** Opens first, so that a missing file is known before anything is read. */
const openChunks = async (path: string): Promise<AsyncIterable<Uint8Array>> => {
  const handle = await open(path)
  if ((await handle.stat()).isDirectory()) {
    await handle.close()
    throw Object.assign(new Error('is a directory'), { code: 'EISDIR' })
  }
  return handle.createReadStream({ highWaterMark: CHUNK_BYTES })
}

const standardInput = (): AsyncIterable<Uint8Array> => process.stdin

const readStandardInput = async (): Promise<Uint8Array> => {
  const pieces: Uint8Array[] = []
  for await (const piece of standardInput()) pieces.push(piece)
  return Buffer.concat(pieces)
}

const isFile = async (path: string): Promise<boolean> => {
  try {
    return (await stat(path)).isFile()
  } catch {
    return false
  }
}

/** What cannot be written is the business of `endUnheard`. */
const writeAndWait = (text: string): Promise<void> =>
  new Promise((done) => {
    process.stdout.write(text, (error) => {
      if (!error) done()
    })
  })

/** A reader that has gone (`| head`) is no error: the program ends without a word. */
const SIGPIPE_EXIT = 141
/** Whatever a command finds, nobody would read it: on a full disk that must not look like a verdict. */
const endUnheard = (name: string, stream: NodeJS.WriteStream): void => {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit(SIGPIPE_EXIT)
    if (stream !== process.stderr)
      process.stderr.write(printed(showProblem(problemOfSystemError(name, error))))
    process.exit(UNUSABLE)
  })
}

const filesBelow = (cwd: string) => {
  const at = (path: string): string => resolve(cwd, path)
  return {
    readText: async (path: string) => {
      const bytes = await attempt(path, () =>
        path === '-' ? readStandardInput() : readFile(at(path)),
      )
      return bytes._tag === 'Left' ? bytes : decode(path, bytes.right)
    },
    openFile: async (path: string) =>
      path === '-' ? right(standardInput()) : attempt(path, () => openChunks(at(path))),
    listDirectory: async (path: string) =>
      map((names: readonly string[]) => names.toSorted())(
        await attempt(path, () => readdir(at(path))),
      ),
    isFile: (path: string) => isFile(at(path)),
    appendText: (path: string, text: string) => attempt(path, () => appendFile(at(path), text)),
    createText: (path: string) => createText(path, at(path)),
    createFiles: (texts: ReadonlyMap<string, string>) => createFiles(cwd, texts),
    writeText: async (path: string, text: string) => {
      const sink = await createText(path, at(path))
      if (sink._tag === 'Left') return sink
      await sink.right.write(text)
      return sink.right.commit()
    },
  } satisfies Partial<Io>
}

/** The world as a process of Node sees it. */
export const nodeIo = (): Io => {
  endUnheard('standard output', process.stdout)
  endUnheard('standard error', process.stderr)
  return {
    ...filesBelow(process.cwd()),
    converse,
    watch,
    stdout: (lines) => writeAndWait(printed(lines)),
    stderr: (lines) => void process.stderr.write(printed(lines)),
    control: (text) => void process.stderr.write(text),
    stderrIsTerminal: process.stderr.isTTY,
    width: process.stdout.isTTY ? process.stdout.columns : 80,
    now: () => performance.now(),
    program: 'npx raft-conformance',
    cwd: process.cwd(),
    environment: process.env,
    packageRoot,
    cores: availableParallelism(),
    peakMemory: () => process.resourceUsage().maxRSS * 1024,
  }
}
