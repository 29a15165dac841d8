/** Corrects the translated etcd logs of a run for the fate of each membership change. */
import * as E from 'fp-ts/lib/Either.js'
import { correctedLines } from '../../trace/etcd/Rejections.ts'
import type { OpenTrace } from '../../trace/OpenTrace.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { mapFiles, type RunFiles } from './PerServerRun.ts'
import { type InputProblem, openSource, type TraceSource } from './TraceSources.ts'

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
