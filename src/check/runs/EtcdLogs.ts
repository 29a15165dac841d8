/** Corrects the etcd logs of a run for the fate of each membership change, which only another server's log may show. */
import * as E from 'fp-ts/lib/Either.js'
import { correctedLines } from '../../trace/etcd/Rejections.ts'
import type { Lines } from '../../trace/Lines.ts'
import type { NumberedLine, OpenTrace } from '../../trace/OpenTrace.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { mapFiles, type RunFiles } from './PerServerRun.ts'
import { type InputProblem, openSource, type TraceSource } from './TraceSources.ts'

const withLines = async (
  trace: OpenTrace,
  replacements: ReadonlyMap<TraceLine, TraceLine>,
): Promise<OpenTrace> => {
  const replace = (it: NumberedLine) => ({ ...it, line: replacements.get(it.line) ?? it.line })
  const batches: Lines<NumberedLine>[] = []
  for await (const batch of trace.batches)
    batches.push(
      E.isLeft(batch) ? batch : E.right({ ...batch.right, lines: batch.right.lines.map(replace) }),
    )
  return { ...trace, batches }
}

/** Returns the run with its corrected translations in memory, or the first problem in one of its logs. */
export const correctEtcdLogs = async (run: RunFiles): Promise<E.Either<InputProblem, RunFiles>> => {
  const traces = new Map<TraceSource, OpenTrace>()
  for (const { source } of run.files) {
    const opened = await openSource(source)
    if (E.isLeft(opened)) return opened
    traces.set(source, opened.right)
  }
  const replacements = correctedLines([...traces.values()].flatMap(({ changes }) => changes ?? []))
  for (const [source, trace] of traces) traces.set(source, await withLines(trace, replacements))
  return E.right(mapFiles(run, (source) => ({ ...source, decoded: traces.get(source) })))
}
