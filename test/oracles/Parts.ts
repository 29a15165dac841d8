/** Runs that a trace tells a part of, as they are and corrupted: what the header then has to say. */
import { corrupted } from '../check/corrupted.ts'
import { changingRun, cutRun, lessOf, losingRun } from '../check/partsOfRuns.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import type { Trace } from './TraceData.ts'

/** As many runs as there are sets of options: `changingRun` takes them in turn. */
const RUNS = 6
const LINES = 40
/** Of more lost lines `check` may find none, within its limit. */
const MOST_LOST = 5

export interface Part extends Trace {
  readonly kind: string
  readonly subject: string
}

const wholeRun = (seed: number, network?: 'ordered'): Trace => {
  const { header, steps } = changingRun(seed, network)
  return { header, lines: steps.map(({ line }) => line) }
}

/** Whether a line tells of something that a restart finds on disk. */
const isDurable = ({ state }: TraceLine): boolean =>
  [state?.currentTerm, state?.votedFor, state?.logTail].some((told) => told !== undefined)

/** The run of the seed, or of the first behind it, in which a restart shows what lost lines did. */
const losing = (seed: number): Trace => {
  const run = changingRun(seed)
  const { header, lines, lost } = losingRun({ ...run, steps: run.steps.slice(0, LINES) })
  return lost.length <= MOST_LOST && lost.some(isDurable) ? { header, lines } : losing(seed + RUNS)
}

/** The same, from a logger that does not own up to what it has lost. */
const notOwnedUp = (seed: number): Trace => {
  const { header, lines } = losing(seed)
  return { header: { ...header, logMayLoseTail: false }, lines }
}

const kinds: Readonly<Record<string, (seed: number) => Trace>> = {
  'cut out of a run': (seed) =>
    cutRun(changingRun(seed), 20 + 3 * seed, seed % 2 === 0 ? undefined : lessOf),
  'of ordered links': (seed) => wholeRun(seed, 'ordered'),
  'with lost lines': (seed) => losing(seed),
}

/** What came out of order, as if the links kept it. */
const disordered = (seed: number): Trace => {
  const { header, lines } = wholeRun(seed)
  return { header: { ...header, network: 'ordered' }, lines }
}

export const partsOfRuns = (): readonly Part[] => {
  const seeds = Array.from({ length: RUNS }, (_, seed) => seed)
  const part = (kind: string, subject: string, { header, lines }: Trace): Part => ({
    ...{ kind, subject, header },
    lines: lines.slice(0, LINES),
  })
  return [
    ...Object.entries(kinds).flatMap(([kind, traceOf]) =>
      seeds.flatMap((seed) => {
        const trace = part(kind, `trace ${seed} ${kind}`, traceOf(seed))
        const wrong = corrupted(trace, 31 * seed)
        return [trace, part(kind, `${trace.subject}, corrupted: ${wrong.kind}`, wrong)]
      }),
    ),
    ...seeds.map((seed) => part('of ordered links', `disordered trace ${seed}`, disordered(seed))),
    ...seeds.map((seed) => part('with lost lines', `incomplete trace ${seed}`, notOwnedUp(seed))),
  ]
}
