/** Simulates the experiment in Figure 16 of the paper: the time to replace a crashed leader. */
import { type ElectionTiming, timeWithoutLeaderMs } from '../../docs/site/timing/Elections.ts'

/** The percentiles to report, which are also the columns of `published`. */
export const PERCENTILES = [0, 10, 25, 50, 75, 90, 99, 100] as const

/**
 * The published downtime percentiles in milliseconds, keyed by election timeout range. They were
 * read from the curves in Diego Ongaro's dissertation (https://github.com/ongardie/dissertation, CC
 * BY 4.0), which contains the same figure.
 */
const published: Readonly<Record<string, readonly number[]>> = {
  '150-150': [9865, 19969, 28492, 41104, 60664, 84933, 527964, 527964],
  '150-151': [86, 434, 737, 1199, 1944, 3132, 6013, 8231],
  '150-155': [85, 119, 154, 287, 435, 609, 1242, 2143],
  '150-175': [84, 107, 121, 141, 164, 291, 467, 610],
  '150-200': [87, 111, 125, 147, 167, 194, 352, 512],
  '150-300': [93, 125, 144, 171, 208, 244, 415, 603],
  '100-200': [66, 85, 100, 120, 145, 166, 277, 335],
  '50-100': [37, 48, 56, 67, 80, 96, 169, 253],
  '25-50': [24, 31, 35, 43, 53, 74, 119, 276],
  '12-24': [15, 20, 24, 30, 42, 53, 87, 152],
}

/**
 * The default message latency and write duration. An election takes three messages and one write
 * until the new leader is heard from, which adds up to the paper's broadcast time of 15 ms.
 */
export const DELAY_MS = 3
export const DISK_MS = 6

/** The downtime of every trial for one election timeout range, in milliseconds and sorted. */
export interface Curve {
  readonly timeout: string
  readonly timesMs: readonly number[]
  /** The paper's percentiles, if the paper measured the same timeouts and latencies. */
  readonly paper?: readonly number[]
}

const TRIALS = 1000
/** The number of trials for a timeout range in which elections fail repeatedly, which is slow. */
const MIN_TRIALS = 20

const curveOf = (timing: ElectionTiming, trials: number): Curve => {
  const { least, most } = timing.electionTimeout
  const measure = (from: number, count: number): readonly number[] =>
    Array.from({ length: count }, (_, k) => timeWithoutLeaderMs(timing, from + k))
  const first = measure(1, MIN_TRIALS)
  const isSlow = first.filter((time) => time > 10 * most).length > MIN_TRIALS / 2
  const all = isSlow ? first : [...first, ...measure(MIN_TRIALS + 1, trials - MIN_TRIALS)]
  return { timeout: `${least}-${most}`, timesMs: all.toSorted((a, b) => a - b) }
}

/** Returns a percentile of the downtime in milliseconds, or Infinity if no leader was elected. */
export const percentileMs = ({ timesMs }: Curve, percent: number): number =>
  timesMs[Math.min(timesMs.length - 1, Math.floor((timesMs.length * percent) / 100))] ?? Infinity

/**
 * Simulates leader crashes and returns one curve per election timeout range. Throws if a range is
 * invalid.
 *
 * @param timeouts ranges in milliseconds, such as `150-300`
 * @param delayMs the one-way message latency
 * @param diskMs the duration of a disk write
 * @param trials the number of crashes per range
 */
export const curvesOf = (
  timeouts: readonly string[],
  delayMs: number,
  diskMs: number,
  trials = TRIALS,
): readonly Curve[] =>
  timeouts.map((timeout) => {
    const [, least, most = least] = /^(\d+)(?:-(\d+))?$/.exec(timeout) ?? []
    const electionTimeout = { least: Number(least), most: Number(most) }
    if (!(electionTimeout.least > 0 && electionTimeout.least <= electionTimeout.most))
      throw new Error(`${timeout}: expected an election timeout in milliseconds, such as 150-300`)
    const curve = curveOf(
      {
        electionTimeout,
        delay: { least: delayMs, most: delayMs },
        disk: { least: diskMs, most: diskMs },
      },
      trials,
    )
    const paper = delayMs === DELAY_MS && diskMs === DISK_MS ? published[curve.timeout] : undefined
    return { ...curve, ...(paper && { paper }) }
  })

export const TIMEOUTS: readonly string[] = Object.keys(published)

/** Returns the simulated curves for all of the ranges in Figure 16. */
export const figure16 = (): readonly Curve[] => curvesOf(TIMEOUTS, DELAY_MS, DISK_MS)
