/** Runs the trace checker page's own code on files in memory. */
import { check, type Remedy } from '../../../docs/site/worker/check.ts'

/** Checks files as if they were dropped. A path with a slash is that of a file in a dropped folder. */
export const checkOnSite = (
  files: Readonly<Record<string, string | Uint8Array<ArrayBuffer>>>,
  remedies: readonly Remedy[] = [],
): ReturnType<typeof check> =>
  check({
    entries: Object.entries(files).map(([path, data]) => ({ path, blob: new Blob([data]) })),
    remedies,
  })

/** Checks one trace under the name `run.ndjson`. Rejects if the page cannot step through it. */
export const drawnRunOf = async (text: string) => {
  const { summary, runs } = await checkOnSite({ 'run.ndjson': text })
  const [run] = runs
  if (run?.recent === undefined) throw new Error(summary.first?.headline)
  return { ...run, recent: run.recent }
}
