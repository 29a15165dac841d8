import { homedir } from 'node:os'
import { join } from 'node:path'

/** Returns the path of a tool in the user's cache directory, which all clones share. */
export const cachePath = (name: string): string => {
  const { XDG_CACHE_HOME: cacheHome = '' } = process.env
  return join(cacheHome === '' ? join(homedir(), '.cache') : cacheHome, 'raft-conformance', name)
}
