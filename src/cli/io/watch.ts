/** Reads files while others write them. */
import { open, stat } from 'node:fs/promises'
import { setTimeout } from 'node:timers/promises'
import { left, right } from 'fp-ts/lib/Either.js'
import { LONGEST_LINE } from '../../trace/read.ts'
import type { Watch } from './Io.ts'

const PAUSE_MS = 50
const SIGNALS = ['SIGINT', 'SIGTERM'] as const

interface Reading {
  readonly file: string
  position: number
  inode?: number
}

/** Half a line is read again later: its writer may be killed, and cut it off when it restarts. */
async function* growing(reading: Reading): AsyncIterable<Uint8Array> {
  const handle = await open(reading.file)
  try {
    reading.inode = (await handle.stat()).ino
    for (let buffer = Buffer.alloc(1 << 18); ;) {
      const { bytesRead } = await handle.read(buffer, 0, buffer.length, reading.position)
      const whole = buffer.subarray(0, bytesRead).lastIndexOf('\n') + 1
      const isTooSmall = whole === 0 && bytesRead === buffer.length
      if (isTooSmall && bytesRead < LONGEST_LINE) buffer = Buffer.alloc(2 * bytesRead)
      else {
        const piece = Buffer.from(buffer.subarray(0, isTooSmall ? bytesRead : whole))
        reading.position += piece.length
        yield piece
      }
    }
  } finally {
    await handle.close()
  }
}

const message = 'the file was removed, replaced or cut, expected it only to grow; check it anew'

export const watch = (): Watch => {
  const readings: Reading[] = []
  let isInterrupted = false
  // A second signal finds no listener, and ends the process at once.
  const interrupt = (): void => {
    isInterrupted = true
    for (const signal of SIGNALS) process.off(signal, interrupt)
  }
  for (const signal of SIGNALS) process.on(signal, interrupt)
  return {
    read: (file) => {
      const reading = { file, position: 0 }
      readings.push(reading)
      return growing(reading)
    },
    pause: async () => {
      await setTimeout(PAUSE_MS)
      for (const { file, position, inode } of readings) {
        const now = await stat(file).catch(() => undefined)
        if (now?.ino !== inode || (now?.size ?? 0) < position) return left({ file, message })
      }
      return right(isInterrupted ? 'interrupted' : 'waited')
    },
  }
}
