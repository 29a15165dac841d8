/** Runs `check --follow` in a child process to check a cluster's traces as they are written. */
import { spawn } from 'node:child_process'
import { dirname } from 'node:path'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'

export interface LiveCheckStatus {
  /** True if the run has passed so far and the checker is working. */
  readonly passed: boolean
  /** True if the checker has reported a safety violation or a failing deviation. */
  readonly failed: boolean
  /** The checker's latest progress line, or its final report once it has exited. */
  readonly summary: string
}

export interface LiveChecker {
  readonly status: () => LiveCheckStatus
  /** Makes the checker process the lines written so far and exit. Resolves to the final status. */
  readonly finish: () => Promise<LiveCheckStatus>
}

/** Starts the checker. Resolves once it has printed its first progress line or exited. */
export const startLiveChecker = async (
  traces: readonly string[],
  options: readonly string[] = [],
): Promise<LiveChecker> => {
  // Violations from deliberately injected bugs must not create GitHub Actions annotations.
  const env = { ...process.env, GITHUB_ACTIONS: undefined }
  const args = ['build/src/cli/bin.js', 'check', '--follow', ...options, '--', ...traces]
  const child = spawn(process.execPath, args, { env })
  const kill = (): void => void child.kill('SIGKILL')
  process.on('exit', kill)
  let status: LiveCheckStatus = { passed: false, failed: false, summary: '' }
  const lines = createInterface(child.stderr).on('line', (summary) => {
    // The checker exits as soon as the run can no longer pass.
    status = { passed: summary.startsWith('so far:'), failed: false, summary }
  })
  const ended = Promise.all([text(child.stdout), once(child, 'close')]).then(([report]) => {
    process.off('exit', kill)
    const summary = report.replaceAll(`${dirname(traces[0] ?? '')}: `, '').trimEnd()
    status = {
      passed: child.exitCode === 0,
      // A crash also has exit code 1, but prints no report.
      failed: child.exitCode === 1 && summary !== '',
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
