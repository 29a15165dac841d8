/** Checks the traces that a library's recorder writes while its adapter runs. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { falseDeclarations } from '../../../test/integrations/recorders/Declarations.ts'
import {
  checkFiles,
  failuresOf,
  tracesIn,
} from '../../../test/integrations/recorders/suites/CheckOutput.ts'
import { showsKnownBug } from './Attribution.ts'
import type { Library } from './Library.ts'

const deliveryOf = ({ server, message = {} }: TraceLine): string =>
  [server, message.term, message.prevLogIndex, message.leaderCommit, message.entries?.length].join()

/**
 * Copies the recording of a run. A recorder cannot know that the search has shortened a request, so the
 * copy gets that mark from the run's own lines.
 */
export const copyRecording = (from: string, to: string, lines: readonly TraceLine[]): void => {
  cpSync(from, to, { recursive: true })
  const requests = lines.filter(({ message }) => message?.entries !== undefined)
  const mark = (text: string): string => {
    const line = JSON.parse(text) as TraceLine
    const at = requests.findIndex((each) => deliveryOf(each) === deliveryOf(line))
    const [request] = at < 0 ? [] : requests.splice(at, 1)
    return request?.shortened === true ? JSON.stringify({ ...line, shortened: true }) : text
  }
  for (const file of tracesIn(to))
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^.+$/gm, mark))
}

/**
 * Checks the recordings of runs that passed through the adapter, and returns a message for each fault. A
 * recording may show a known bug, because it can have finer steps and other declarations than the run.
 */
export const checkRecordings = async (
  library: Library,
  directories: readonly string[],
  accept: readonly string[],
): Promise<readonly string[]> => {
  const runs = directories.map(tracesIn).filter((files) => files.length > 0)
  if (runs.length === 0) return ['no passing run was recorded']
  const failed = (await checkFiles(runs.flat(), accept)).filter((it) => it.verdict === 'failed')
  // A bug in the library can look like a missing line, so only passing runs are audited.
  const passed = runs.filter(
    ([first = '']) => !failed.some(({ file }) => file === first || file === dirname(first)),
  )
  return [
    ...failed
      .filter((output) => !showsKnownBug(library, output))
      .map((it) => `${it.file}: only the recorder's trace fails: ${failuresOf(it).join()}`),
    ...(await Promise.all(passed.map(falseDeclarations))).flat(),
  ]
}
