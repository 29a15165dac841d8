/**
 * Records the CPU time of each test file, for the list at the end of `.ci/run`. If `TEST_COSTS` names
 * a file, a test process appends lines of the form "SECONDS NAME" to it. One name can have several lines.
 */
import { appendFileSync, readFileSync } from 'node:fs'

const log = process.env['TEST_COSTS']
// A test that starts ava itself is charged for it, so the inner run must not record the same time again.
delete process.env['TEST_COSTS']

const TICKS_PER_SECOND = 100

/** Returns the CPU time of this process and its finished children. Node has no API for the latter. */
const ticksUsed = (): number => {
  const afterCommand = readFileSync('/proc/self/stat', 'utf8').replace(/^.*\) /s, '')
  // These are utime, stime, cutime and cstime in proc_pid_stat(5).
  const times = afterCommand.split(' ').slice(11, 15)
  return times.reduce((sum, ticks) => sum + Number(ticks), 0)
}

let account: string | undefined
let ticksCharged = 0

const settle = (file: string): void => {
  const ticks = ticksUsed()
  appendFileSync(file, `${(ticks - ticksCharged) / TICKS_PER_SECOND} ${account}\n`)
  ticksCharged = ticks
}

/**
 * Charges the CPU time from now on to a test file. The first file also pays for starting the process.
 *
 * @param url the URL of the compiled file
 */
export const chargeTo = (url: string): void => {
  if (log === undefined) return
  const name = url.replace(/^.*\/build\/(.+)\.js$/, '$1')
  if (account === undefined) process.on('exit', () => settle(log))
  else if (name !== account) settle(log)
  account = name
}
