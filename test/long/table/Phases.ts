/** Recognizes the phases of writing a snapshot by a server's calls to `fs` and to its state machine. */
import fs from 'node:fs'
import { basename } from 'node:path'
import type { TableListener } from './Table.ts'

export const PHASES = [
  'before the marker',
  'after the marker',
  'during the check',
  'after the open',
  'between pieces',
  'before the sync',
  'after the sync',
  'before the tail copy',
  'during the tail copy',
  'before the rename',
  'after the rename',
  'after the directory sync',
  'after the next append',
] as const

export type SnapshotPhase = (typeof PHASES)[number]

/** Returns false for the phases that only a server's own snapshot has. */
export const occursInInstallation = (phase: SnapshotPhase): boolean => !/marker|tail/.test(phase)

/** Matches a journal record that holds a list of changes, as opposed to a piece of the snapshot. */
const CHANGES = /^([\da-f]{8} ){4}\[\{/

/** Wraps the functions of `fs` for the rest of the process. Returns the state machine's listener. */
export const watchPhases = (
  onPhase: (phase: SnapshotPhase, isInstallation: boolean) => void,
): TableListener => {
  const { openSync, appendFileSync, fdatasync, rename, fsync } = fs
  let origin: 'Marker' | 'Installation' | undefined
  let newFd: number | undefined
  let renamedFd: number | undefined
  let pieces = 0

  const reach = (phase: SnapshotPhase): void => {
    if (origin !== undefined) onPhase(phase, origin === 'Installation')
  }
  const reaching =
    (phase: SnapshotPhase, done: fs.NoParamCallback): fs.NoParamCallback =>
    (error) => {
      reach(phase)
      done(error)
    }

  Object.assign(fs, {
    openSync: (...args: Parameters<typeof openSync>) => {
      const fd = openSync(...args)
      if (basename(String(args[0])) === 'journal.new') {
        newFd = fd
        pieces = 0
        reach('after the open')
      }
      return fd
    },
    appendFileSync: (file: fs.PathOrFileDescriptor, text: string) => {
      const isTail = file === newFd && CHANGES.test(text)
      const isMarker = !isTail && CHANGES.test(text) && text.includes('"snapshotAt"')
      if (isMarker) {
        origin = 'Marker'
        reach('before the marker')
      }
      if (isTail) reach('before the tail copy')
      else if (file === newFd && pieces++ > 0) reach('between pieces')
      appendFileSync(file, text)
      if (isMarker) reach('after the marker')
      if (isTail) reach('during the tail copy')
      if (file === renamedFd) {
        renamedFd = undefined
        reach('after the next append')
      }
    },
    fdatasync: (fd: number, done: fs.NoParamCallback) => {
      if (fd !== newFd) return fdatasync(fd, done)
      reach('before the sync')
      return fdatasync(fd, reaching('after the sync', done))
    },
    rename: (from: string, to: string, done: fs.NoParamCallback) => {
      reach('before the rename')
      renamedFd = newFd
      newFd = undefined
      rename(from, to, reaching('after the rename', done))
    },
    fsync: (fd: number, done: fs.NoParamCallback) =>
      fsync(fd, reaching('after the directory sync', done)),
  })
  return {
    onCheck: () => reach('during the check'),
    onMerge: () => {
      origin = 'Installation'
    },
  }
}
