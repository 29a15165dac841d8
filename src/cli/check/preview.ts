/**
 * Previews the first lines of trace files before they are checked. Bytes read from a pipe are
 * buffered so that the checker can still read the pipe from the beginning.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { openTrace } from '../../trace/read.ts'
import type { FileIo } from '../io/Io.ts'
import { previewOf, type TracePreview } from './perServerRun.ts'
import type { Problem } from '../Problem.ts'

/** A preview stops once it has read at least this many lines. */
const PREVIEW_LINES = 1000

interface BufferedStream {
  readonly chunks: Uint8Array[]
  readonly rest: AsyncIterator<Uint8Array>
}

async function* readAndBuffer({ chunks, rest }: BufferedStream): AsyncIterable<Uint8Array> {
  for (let next = await rest.next(); next.done !== true; next = await rest.next()) {
    chunks.push(next.value)
    yield next.value
  }
}

async function* replayFromStart({ chunks, rest }: BufferedStream): AsyncIterable<Uint8Array> {
  try {
    yield* chunks
    for (let next = await rest.next(); next.done !== true; next = await rest.next())
      yield next.value
  } finally {
    await rest.return?.()
  }
}

const previewStream = async (
  file: string,
  stream: BufferedStream,
): Promise<Either<Problem, TracePreview>> => {
  const trace = await openTrace(readAndBuffer(stream))
  if (isLeft(trace)) return left({ file, ...trace.left })
  const lines: TraceLine[] = []
  for await (const batch of trace.right.batches) {
    // The checker reports this parse error later, when it reaches the line.
    if (isLeft(batch)) break
    for (const { line } of batch.right.lines) lines.push(line)
    if (lines.length >= PREVIEW_LINES) break
  }
  return right(previewOf(file, trace.right.header, lines))
}

export interface Previewer {
  readonly preview: (file: string) => Promise<Either<Problem, TracePreview>>
  /** File access that replays the previewed bytes of a pipe the first time the pipe is opened. */
  readonly io: FileIo
}

/** Returns a previewer that reads the first lines of each file once and caches the result. */
export const createPreviewer = (io: FileIo): Previewer => {
  const pipes = new Map<string, BufferedStream>()
  const previews = new Map<string, Either<Problem, TracePreview>>()
  const readPreview = async (file: string): Promise<Either<Problem, TracePreview>> => {
    const opened = await io.openFile(file)
    if (opened._tag === 'Left') return opened
    const stream = { chunks: [], rest: opened.right[Symbol.asyncIterator]() }
    const first = await previewStream(file, stream)
    // Close regular files, which can be reopened, so that thousands of runs do not exhaust the file
    // descriptors.
    if (await io.isFile(file)) await stream.rest.return?.()
    else pipes.set(file, stream)
    return first
  }
  return {
    preview: async (file) => {
      const cached = previews.get(file) ?? (await readPreview(file))
      previews.set(file, cached)
      return cached
    },
    io: {
      ...io,
      openFile: (path) => {
        const stream = pipes.get(path)
        pipes.delete(path)
        return stream === undefined
          ? io.openFile(path)
          : Promise.resolve(right(replayFromStart(stream)))
      },
    },
  }
}
