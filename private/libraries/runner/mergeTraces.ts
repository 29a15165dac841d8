/** Puts the traces of a threaded library's servers in real-time order, which reveals stale reads. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { tracesIn } from '../../../test/integrations/recorders/suites/CheckOutput.ts'
import { emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'

interface NumberedLine {
  readonly initial?: object
  /** The position of a line among the lines of all servers. */
  readonly note?: number
}

/** Replaces the files in a directory with one file, ordered by each line's `note`. Returns its path. */
export const mergeTraces = (directory: string): string => {
  const files = tracesIn(directory).map((file) =>
    readFileSync(file, 'utf8')
      .split('\n')
      .slice(0, -1) // A panic can leave the last line incomplete.
      .map((line) => JSON.parse(line) as NumberedLine),
  )
  const initial = files.flatMap(([header]) => Object.entries(header?.initial ?? {}))
  const header = {
    ...files[0]?.[0],
    ...(initial.length > 0 && { initial: Object.fromEntries(initial) }),
    order: 'real-time',
  }
  const lines = files
    .flatMap((file) => file.slice(1))
    .toSorted((a, b) => (a.note ?? 0) - (b.note ?? 0))
    .map((line) => ({ ...line, note: undefined }))
  const path = join(emptyDirectory(directory), 'run.ndjson')
  writeFileSync(path, [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(''))
  return path
}
