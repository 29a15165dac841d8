/** Reads traces that are compressed with gzip, without holding them in memory. */
import * as E from 'fp-ts/lib/Either.js'

/** The platform's decompressor. Its stream throws an `Error` unless the input is complete gzip data. */
export type Gunzip = (chunks: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>

interface FileProblem {
  readonly file: string
  readonly message: string
}

/** A file that can be opened any number of times. */
interface Reopenable<Problem> {
  readonly file: string
  readonly open: () => Promise<E.Either<Problem, AsyncIterable<Uint8Array>>>
}

/** Returns true if the bytes begin with the signature of gzip (RFC 1952). */
const startsAsGzip = (bytes: ArrayLike<number>): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b

const isCompressed = async (chunks: AsyncIterable<Uint8Array>): Promise<boolean> => {
  const start: number[] = []
  for await (const chunk of chunks) if (start.push(...chunk.subarray(0, 2)) >= 2) break
  return startsAsGzip(start)
}

/** Reads a stream to its end. Returns the message of its error, or undefined if it has none. */
const findDamage = async (chunks: AsyncIterable<Uint8Array>): Promise<string | undefined> => {
  const iterator = chunks[Symbol.asyncIterator]()
  try {
    while ((await iterator.next()).done !== true);
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

/**
 * Returns a source for the contents of a file, which are decompressed if they begin as gzip data.
 * Such a file is validated in full when it is first opened, because gzip has its checksum at the end.
 * Otherwise, a damaged line could be reported as a mistake of the program that wrote the trace.
 */
export const decompressed = <Problem>(
  { file, open }: Reopenable<Problem>,
  gunzip: Gunzip,
): Reopenable<Problem | FileProblem> => {
  const needsGunzip = async (): Promise<E.Either<Problem | FileProblem, boolean>> => {
    const start = await open()
    if (E.isLeft(start)) return start
    if (!(await isCompressed(start.right))) return E.right(false)
    const whole = await open()
    if (E.isLeft(whole)) return whole
    const damage = await findDamage(gunzip(whole.right))
    if (damage === undefined) return E.right(true)
    return E.left({
      file,
      message: `cannot decompress the file (${damage}), expected complete gzip data; copy it again, or if a crash cut it short, check the output of gzip -dc`,
    })
  }
  let examined: ReturnType<typeof needsGunzip> | undefined
  return {
    file,
    open: async () => {
      const isGzip = await (examined ??= needsGunzip())
      if (E.isLeft(isGzip)) return isGzip
      return isGzip.right ? E.map(gunzip)(await open()) : open()
    },
  }
}
