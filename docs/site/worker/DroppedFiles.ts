/** Reads files in the browser with the command line's rules for directories and compression. */
import * as E from 'fp-ts/lib/Either.js'
import type { InputProblem, TraceSource } from '../../../src/check/runs/TraceSources.ts'
import { type DirectoryTree, expandPaths } from '../../../src/cli/TraceDirectories.ts'
import { decompressed } from '../../../src/trace/Gzip.ts'

/** A file or folder that the user dropped or chose, or one inside such a folder. */
export interface DroppedEntry {
  /** Starts with the name of the dropped item, as in `run/s1.ndjson`. */
  readonly path: string
  /** Absent for a folder. */
  readonly blob?: Blob
}

const CHUNK_BYTES = 1 << 18

async function* chunksOf(blob: Blob): AsyncIterable<Uint8Array> {
  for (let at = 0; at < blob.size; at += CHUNK_BYTES)
    yield new Uint8Array(await blob.slice(at, at + CHUNK_BYTES).arrayBuffer())
}

/** Implements `Gunzip`. Safari's streams are not iterable, so both ends are connected by hand. */
async function* gunzip(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const input = chunks[Symbol.asyncIterator]()
  const compressed = new ReadableStream({
    pull: async (controller) => {
      const next = await input.next()
      if (next.done === true) controller.close()
      else controller.enqueue(next.value)
    },
  })
  const output = compressed.pipeThrough<Uint8Array>(new DecompressionStream('gzip')).getReader()
  for (let next; !(next = await output.read()).done;) if (next.value.length > 0) yield next.value
}

/** A browser refuses to read a file that has been written to since the user chose it. */
const UNREADABLE = 'cannot read the file, which may have changed; drop it again'

const sourceOf = (file: string, blob: Blob): TraceSource => {
  const open = () =>
    blob
      .slice(0, 1)
      .arrayBuffer()
      .then(
        () => E.right(chunksOf(blob)),
        () => E.left({ file, message: UNREADABLE }),
      )
  return decompressed<InputProblem>({ file, open }, gunzip)
}

const treeOf = (
  entries: readonly DroppedEntry[],
  files: ReadonlyMap<string, Blob>,
): DirectoryTree => {
  const children = new Map<string, Set<string>>()
  for (const { path } of entries) {
    const names = path.split('/')
    for (const [depth, name] of names.entries()) {
      const parent = names.slice(0, depth).join('/')
      children.set(parent, (children.get(parent) ?? new Set<string>()).add(name))
    }
  }
  return {
    sep: '/',
    isFile: (path) => Promise.resolve(files.has(path)),
    isDirectory: (path) => Promise.resolve(E.right(!files.has(path))),
    realPath: (path) => Promise.resolve(path),
    listDirectory: (path) => Promise.resolve(E.right([...(children.get(path) ?? [])].toSorted())),
  }
}

/**
 * Returns a source for each dropped file, and for each trace file in a dropped folder. Returns a
 * problem if a folder has no trace file, or if two entries have the same path.
 *
 * @param onNote receives a message about each ignored entry
 */
export const sourcesOf = async (
  entries: readonly DroppedEntry[],
  onNote: (note: string) => void,
): Promise<E.Either<InputProblem, readonly TraceSource[]>> => {
  const files = new Map<string, Blob>()
  const seen = new Set<string>()
  for (const { path, blob } of entries) {
    if (seen.has(path))
      return E.left({
        file: path,
        message: 'two files or folders have this name; rename one of them',
      })
    seen.add(path)
    if (blob !== undefined) files.set(path, blob)
  }
  const roots = [...new Set(entries.map(({ path }) => path.replace(/\/.*/s, '')))]
  const paths = await expandPaths(treeOf(entries, files), roots, onNote)
  return E.map((found: readonly string[]) =>
    found.map((path) => sourceOf(path, files.get(path) as Blob)),
  )(paths)
}
