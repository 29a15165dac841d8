/** Runs other programs to completion, and gives them a place to write. Neither outlives this process. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { beforeExit, HAS_PROCESS_GROUPS, killOnExit, shellFor } from './AdapterProcess.ts'
import type { Io } from './Io.ts'
import { problemOfSystemError } from './SystemError.ts'

/** The number of characters to keep of each stream. */
const TAIL_LENGTH = 16_000

export const runCommand: Io['runCommand'] = (command, cwd, timeoutSeconds) =>
  new Promise((resolve) => {
    const child = spawn(command, {
      shell: shellFor(process.platform, process.env),
      cwd,
      detached: HAS_PROCESS_GROUPS,
      stdio: ['ignore', 'pipe', 'pipe'],
      ...(timeoutSeconds !== undefined && {
        timeout: 1000 * timeoutSeconds,
        killSignal: 'SIGKILL',
      }),
    })
    killOnExit(child)
    const output = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => {
        output[name] = `${output[name]}${text}`.slice(-TAIL_LENGTH)
      })
    child.on('error', ({ message }) => (output.stderr = message))
    child.on('close', (code) => resolve({ code: code ?? undefined, ...output }))
  })

export const temporaryDirectory: Io['temporaryDirectory'] = () =>
  E.tryCatch(
    () => {
      const path = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
      // A program that was just killed may still create a file.
      const remove = (): void => rmSync(path, { recursive: true, force: true, maxRetries: 3 })
      const cancel = beforeExit(remove)
      return {
        path,
        remove: () => {
          cancel()
          remove()
        },
      }
    },
    (error) => problemOfSystemError(tmpdir(), error),
  )
