/** Measures a workload at its sizes, in this checkout and beside another. */
import { join } from 'node:path'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { measure, type Measurement } from './Measure.ts'
import type { BenchWorkload } from './Workloads.ts'

export interface BenchSettings {
  /** Another built checkout. */
  readonly baseline: string | undefined
  readonly seed: number
  /** Multiplies every size. */
  readonly scale: number
  /** A measurement is repeated until its runs have taken this long. */
  readonly seconds: number
}

/** The medians of the runs of a workload at one size. */
export interface Row {
  readonly size: number | undefined
  readonly seconds: number
  readonly peakMemoryBytes: number
  /** How many times as fast as the baseline the runs were, or else the baseline's other exit code. */
  readonly baseline?: { readonly ratio: number } | { readonly code: number }
}

const LARGER = 10

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? NaN

interface Turn {
  readonly ours: Measurement
  readonly theirs: Measurement | undefined
}

const summarize = (size: number | undefined, turns: readonly Turn[]): Row => {
  const other = turns.find(({ ours, theirs = ours }) => theirs.code !== ours.code)?.theirs
  const ratios = turns.flatMap(({ ours, theirs }) =>
    theirs ? [theirs.seconds / ours.seconds] : [],
  )
  return {
    size,
    seconds: median(turns.map(({ ours }) => ours.seconds)),
    peakMemoryBytes: median(turns.map(({ ours }) => ours.peakMemoryBytes)),
    ...(ratios.length > 0 && {
      baseline: other ? { code: other.code } : { ratio: median(ratios) },
    }),
  }
}

/** The checkouts take turns, because the speed of a shared machine drifts from minute to minute. */
const measureRow = (
  { name, code = 0, prepare }: BenchWorkload,
  size: number | undefined,
  { baseline, seed, seconds }: BenchSettings,
): Promise<Row> =>
  withTemporaryDirectory(async (directory) => {
    const invoke = await prepare({ directory, size: size ?? 1, seed, writer: baseline ?? '.' })
    const runIn = (checkout: string): Promise<Measurement> =>
      withTemporaryDirectory((parent) => measure(invoke(checkout, join(parent, 'out'))))
    const turns: Turn[] = []
    let elapsed = 0
    do {
      const theirs = baseline === undefined ? undefined : await runIn(baseline)
      const ours = await runIn('.')
      if (ours.code !== code)
        throw new Error(
          `${name}: exit code ${ours.code}, expected ${code}:\n${ours.output.slice(-2000)}`,
        )
      turns.push({ ours, theirs })
      elapsed += ours.seconds + (theirs?.seconds ?? 0)
    } while (elapsed < seconds)
    return summarize(size, turns)
  })

/** Returns the row for each size of a workload. Throws if a run in this checkout has the wrong exit code. */
export const measureWorkload = async (
  workload: BenchWorkload,
  settings: BenchSettings,
): Promise<readonly [usual: Row, larger?: Row]> => {
  if (workload.size === undefined) return [await measureRow(workload, undefined, settings)]
  const size = Math.ceil(workload.size[0] * settings.scale)
  return [
    await measureRow(workload, size, settings),
    await measureRow(workload, LARGER * size, settings),
  ]
}
