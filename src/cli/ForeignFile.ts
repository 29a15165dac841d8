/** Keeps a command from replacing a file that it did not write. */
import * as E from 'fp-ts/lib/Either.js'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'

/** Describes the files that a command writes, and therefore may replace. */
export interface OwnOutput {
  /** Completes the sentence "the file exists and is not ...", with what to do about it. */
  readonly rejection: string
  /** Returns true for a replaceable file, given its text from the first character that is not a space. */
  readonly recognizes: (start: string, file: string) => boolean
}

/** The number of characters within which every output can be recognized. */
const START_LENGTH = 4096

const readStart = async (chunks: AsyncIterable<Uint8Array>): Promise<string> => {
  let start = ''
  for await (const chunk of chunks) {
    start = `${start}${new TextDecoder().decode(chunk)}`.trimStart()
    if (start.length >= START_LENGTH) break
  }
  return start.slice(0, START_LENGTH)
}

/** Returns a problem for the first of `files` that exists and is not the command's own output. */
export const findForeignFile = async (
  io: Io,
  files: readonly string[],
  { rejection, recognizes }: OwnOutput,
): Promise<Problem | undefined> => {
  for (const file of files) {
    if (!(await io.isFile(file))) continue
    const opened = await io.openFile(file)
    if (E.isLeft(opened)) return opened.left
    if (!recognizes(await readStart(opened.right), file))
      return { file, message: `the file exists and is not ${rejection}` }
  }
  return undefined
}

const CANONICAL_HEADER = /^\{"format":"raft-trace",.*?"implementation":\{"name":"([^"]*)".*"seed":/

/** Returns true if a text begins with the header that we write for a seeded run of `implementation`. */
export const isSeededTraceOf = (implementation: string, start: string): boolean =>
  CANONICAL_HEADER.exec(start)?.[1] === implementation
