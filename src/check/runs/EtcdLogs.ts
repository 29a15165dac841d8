/** Keeps the translated etcd logs of a run in memory, and corrects them for the fate of each membership change. */
import * as E from 'fp-ts/lib/Either.js'
import { correctedLines } from '../../trace/etcd/Rejections.ts'
import type { OpenTrace } from '../../trace/OpenTrace.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { mapFiles, type RunFiles } from './PerServerRun.ts'
import { type InputProblem, openSource, type TraceSource } from './TraceSources.ts'

/** The translations that the previews of some files have made. */
export interface Translations {
  /** Takes a translated log, and the servers that have lines in its preview. */
  readonly add: (source: TraceSource, trace: OpenTrace, writers: readonly string[]) => void
  /** Returns the run with its translations, so that the check does not repeat them. */
  readonly addTo: (run: RunFiles) => RunFiles
}

/**
 * Keeps translations as long as they can all belong to one run, whose check needs them all at once anyway.
 * Those of a whole suite might not fit in memory.
 */
export const createTranslations = (): Translations => {
  const kept = new Map<TraceSource, OpenTrace>()
  const [mentioned, withLog] = [new Set<string>(), new Set<string>()]
  let isSuite = false
  return {
    add: (source, trace, writers) => {
      const { servers } = trace.header
      const isOtherCluster = mentioned.size > 0 && !servers.some((id) => mentioned.has(id))
      isSuite ||= isOtherCluster || writers.some((id) => withLog.has(id))
      if (isSuite) return kept.clear()
      for (const id of servers) mentioned.add(id)
      for (const id of writers) withLog.add(id)
      kept.set(source, trace)
    },
    addTo: (run) => mapFiles(run, (source) => ({ ...source, decoded: kept.get(source) })),
  }
}

/**
 * Returns the run with its corrected translations in memory, or the first problem in one of its logs. Only
 * another server's log may show the fate of a change.
 */
export const correctEtcdLogs = async (run: RunFiles): Promise<E.Either<InputProblem, RunFiles>> => {
  const traces = new Map<TraceSource, OpenTrace>()
  for (const { source } of run.files) {
    const opened = await openSource(source)
    if (E.isLeft(opened)) return opened
    // A raft-trace that was converted from an etcd log has been corrected already.
    if (opened.right.changes === undefined) await opened.right.close()
    else traces.set(source, opened.right)
  }
  const replacements = correctedLines([...traces.values()].flatMap(({ changes }) => changes ?? []))
  const correct = (line: TraceLine): TraceLine => replacements.get(line) ?? line
  return E.right(
    mapFiles(run, (source) => ({
      ...source,
      decoded: traces.get(source) ?? source.decoded,
      correct,
    })),
  )
}
