/** Follows files while other processes append to them, like `tail -f`. */
import { open, stat } from 'node:fs/promises'
import { setTimeout } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { isObject } from '../../trace/Codec.ts'
import { jsonValue } from '../../trace/Json.ts'
import { MAX_LINE_LENGTH } from '../../trace/Read.ts'
import type { Watch } from './Io.ts'

const PAUSE_MS = 50
const SIGNALS = ['SIGINT', 'SIGTERM'] as const

const NEWLINE = Buffer.from('\n')

const isCompleteLine = (bytes: Buffer): boolean => isObject(jsonValue(bytes.toString()))

interface FollowedFile {
  readonly file: string
  position: number
  inode?: number
}

/**
 * Yields the complete lines of a growing file in chunks, or an empty chunk if there is no new line.
 * An incomplete last line is read again later, because its writer may crash and truncate the line
 * on restart. A last line that is valid JSON is complete even without its newline. A line that reaches MAX_LINE_LENGTH is yielded even if it is incomplete.
 */
async function* tail(followed: FollowedFile): AsyncIterable<Uint8Array> {
  const handle = await open(followed.file)
  try {
    followed.inode = (await handle.stat()).ino
    let awaitsNewline = false
    for (let buffer = Buffer.alloc(1 << 18); ;) {
      const { bytesRead } = await handle.read(buffer, 0, buffer.length, followed.position)
      const completeBytes = buffer.subarray(0, bytesRead).lastIndexOf('\n') + 1
      const isTooSmall = completeBytes === 0 && bytesRead === buffer.length
      if (isTooSmall && bytesRead < MAX_LINE_LENGTH) buffer = Buffer.alloc(2 * bytesRead)
      else if (
        completeBytes === 0 &&
        !isTooSmall &&
        isCompleteLine(buffer.subarray(0, bytesRead))
      ) {
        followed.position += bytesRead
        awaitsNewline = true
        yield Buffer.concat([buffer.subarray(0, bytesRead), NEWLINE])
      } else {
        const chunk = Buffer.from(buffer.subarray(0, isTooSmall ? bytesRead : completeBytes))
        followed.position += chunk.length
        // The newline of a line that was already yielded must not count as another line.
        const repeated = awaitsNewline
          ? (/^\r?\n/.exec(chunk.toString('latin1', 0, 2))?.[0].length ?? 0)
          : 0
        awaitsNewline &&= chunk.length === 0
        if (repeated === 0 || repeated < chunk.length) yield chunk.subarray(repeated)
      }
    }
  } finally {
    await handle.close()
  }
}

const FILE_CHANGED =
  'the file was removed, replaced, or truncated while being followed; restart the check'

/**
 * Returns a `Watch` for following files as they grow. The first SIGINT or SIGTERM then no longer
 * terminates the process, and is reported by `Watch.pause` instead.
 */
export const watch = (): Watch => {
  const followedFiles = new Map<string, FollowedFile>()
  let isInterrupted = false
  // Remove the handlers after the first signal, so that a second signal terminates the process.
  const interrupt = (): void => {
    isInterrupted = true
    for (const signal of SIGNALS) process.off(signal, interrupt)
  }
  for (const signal of SIGNALS) process.on(signal, interrupt)
  return {
    read: (file) => {
      const followed = { file, position: 0 }
      followedFiles.set(file, followed)
      return tail(followed)
    },
    pause: async () => {
      await setTimeout(PAUSE_MS)
      for (const { file, position, inode } of followedFiles.values()) {
        const now = await stat(file).catch(() => undefined)
        if (now?.ino !== inode || (now?.size ?? 0) < position)
          return E.left({ file, message: FILE_CHANGED })
      }
      return E.right(isInterrupted ? 'interrupted' : 'waited')
    },
  }
}
