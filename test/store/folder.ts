import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'

/** A folder that lasts as long as the test. */
export const folderOf = (t: ExecutionContext): string => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-store-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  return folder
}
