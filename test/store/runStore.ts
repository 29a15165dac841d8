import { spawnSync } from 'node:child_process'
import type { ExecutionContext } from 'ava'
import { TEST_TIMEOUT_MS } from '../Timeout.ts'

/** Runs the store's command line until it exits. */
export const runStore = (...args: string[]) =>
  spawnSync(process.execPath, ['build/examples/store/main.js', ...args], {
    encoding: 'utf8',
    timeout: TEST_TIMEOUT_MS,
  })

/** Asserts that the command exits with code 2 and prints nothing but one matching line. */
export const assertRefused = (
  t: ExecutionContext,
  args: readonly string[],
  message: RegExp,
): void => {
  const { status, stdout, stderr } = runStore(...args)
  t.deepEqual({ status, stdout }, { status: 2, stdout: '' }, stderr)
  t.regex(stderr, /^.+\n$/)
  t.regex(stderr, message)
}
