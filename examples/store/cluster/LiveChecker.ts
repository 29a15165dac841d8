/** Runs `check --follow` in a child process to check a cluster's traces as they are written. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'

export interface LiveCheckStatus {
  /** True if the traces conform so far and the checker is working. */
  readonly passed: boolean
  /** The checker's latest progress line, or its final report once it has exited. */
  readonly summary: string
}

export interface LiveChecker {
  readonly status: () => LiveCheckStatus
  /** Makes the checker process the lines written so far and exit. Resolves to the final status. */
  readonly finish: () => Promise<LiveCheckStatus>
}

/** Starts the checker. Resolves once it has printed its first progress line or exited. */
export const startLiveChecker = async (traces: readonly string[]): Promise<LiveChecker> => {
  // Violations from deliberately injected bugs must not create GitHub Actions annotations.
  const env = { ...process.env, GITHUB_ACTIONS: undefined }
  const child = spawn(process.execPath, ['build/src/cli/bin.js', 'check', '--follow', ...traces], {
    env,
  })
  const kill = (): void => void child.kill('SIGKILL')
  process.on('exit', kill)
  let status: LiveCheckStatus = { passed: false, summary: '' }
  const lines = createInterface(child.stderr).on('line', (summary) => {
    status = { passed: summary.startsWith('so far: conforms'), summary }
  })
  const ended = Promise.all([text(child.stdout), once(child, 'close')]).then(([report]) => {
    process.off('exit', kill)
    const summary = report.replace(`${traces.join(' + ')}: `, '').trimEnd()
    status = {
      passed: child.exitCode === 0,
      summary: summary || `the checker failed: ${status.summary}`,
    }
    return status
  })
  await Promise.race([once(lines, 'line'), ended])
  return {
    status: () => status,
    finish: () => {
      if (!child.killed) child.kill('SIGINT')
      return ended
    },
  }
}
