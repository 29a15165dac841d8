import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'

/** Creates a temporary directory that is removed when the test ends. Returns its path. */
export const temporaryDirectory = (t: ExecutionContext): string => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-store-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  return directory
}
