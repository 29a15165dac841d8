/** `check --follow` beside a cluster, as a process of its own. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'

export interface Judgement {
  /** The check has found nothing, and has not failed. */
  readonly holds: boolean
  /** How far it is; once it has ended, its report. */
  readonly says: string
}

export interface Follower {
  readonly now: () => Judgement
  /** Lets it check all that has been written, and end. */
  readonly finish: () => Promise<Judgement>
}

/** Resolves when the check has said its first word. */
export const followTraces = async (traces: readonly string[]): Promise<Follower> => {
  // What is found here on purpose is not to annotate a job of CI.
  const env = { ...process.env, GITHUB_ACTIONS: undefined }
  const child = spawn(process.execPath, ['build/src/cli/bin.js', 'check', '--follow', ...traces], {
    env,
  })
  const kill = (): void => void child.kill('SIGKILL')
  process.on('exit', kill)
  let now: Judgement = { holds: false, says: '' }
  const lines = createInterface(child.stderr).on('line', (says) => {
    now = { holds: says.startsWith('so far: conforms'), says }
  })
  const ended = Promise.all([text(child.stdout), once(child, 'close')]).then(([report]) => {
    process.off('exit', kill)
    const says = report.replace(`${traces.join(' + ')}: `, '').trimEnd()
    now = { holds: child.exitCode === 0, says: says || `the check has failed: ${now.says}` }
    return now
  })
  await Promise.race([once(lines, 'line'), ended])
  return {
    now: () => now,
    finish: () => {
      if (!child.killed) child.kill('SIGINT')
      return ended
    },
  }
}
