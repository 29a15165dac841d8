/**
 * Generates valid traces and corrupted copies of them, and runs the checker on in-memory traces.
 */
import { isLeft } from 'fp-ts/lib/Either.js'
import { type CheckedLine, type Checker, createChecker } from '../../src/check/Checker.ts'
import type { ConformanceResult, DeviationGroup } from '../../src/check/ConformanceResult.ts'
import { createSpecCache } from '../../src/check/RaftModel.ts'
import type { CheckedRun } from '../../src/check/runs/checkRun.ts'
import { checkRuns, type CheckRunsOptions } from '../../src/check/runs/checkRuns.ts'
import { textSource } from '../../src/check/runs/TraceSources.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { optionsNamed, type Server } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { constantsOf, defaultConfig, type SimulationConfig } from '../../src/sim/Config.ts'
import { newRng } from '../../src/sim/Rng.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import type { Specification } from '../../src/tla/Tla.ts'
import { stateOf } from '../../src/trace/Observe.ts'
import { TraceLine, type TraceHeader } from '../../src/trace/RaftTrace.ts'
import { deepFreeze } from '../raft/deepFreeze.ts'
import { corruptions, type Choose, type JsonRecord } from './corruptions.ts'
import { randomRun, type RandomRun } from './randomRun.ts'

export interface InMemoryTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

interface LoggedStep {
  readonly line: TraceLine
  readonly server: Server
}

/** Adds the server's full state to every fourth line, so that every state field occurs. */
const withFullState =
  (constants: Constants) =>
  ({ line, server }: LoggedStep, k: number): TraceLine => {
    const configuration = configurationOf(constants, server)
    const derived = { lastLogIndex: server.log.length, configuration }
    return k % 4 !== 3
      ? line
      : { ...line, state: { ...line.state, ...stateOf(constants, server), ...derived } }
  }

/** Returns a short simulated run of three servers with message loss, duplication, and crashes. */
const simulated = (seed: number): InMemoryTrace => {
  const config: SimulationConfig = {
    ...defaultConfig,
    servers: 3,
    steps: 60,
    seed,
    loss: 0.1,
    duplicate: 0.1,
    crash: 0.03,
    requests: 60,
    options: {
      ...defaultConfig.options,
      ConflictHint: seed % 4 === 0,
      LeaderNoOp: seed % 3 === 0,
    },
  }
  return {
    header: headerOf(config, { name: 'simulator' }),
    // Conformance ignores digests, and a digest is invalid once a test has removed lastApplied.
    lines: [...simulate(config)]
      .map(withFullState(constantsOf(config)))
      .map(({ digest: _, earlierDigests: _earlier, ...line }) => line),
  }
}

/** Option combinations for random runs. They cover every option except ClientSessions and Pipelining. */
export const clusters: readonly Pick<RandomRun, 'options'>[] = [
  { options: ['PreVote', 'CheckQuorum', 'LeadershipTransfer', 'JointConsensus', 'CatchUp'] },
  {
    options: [
      'LeaderNoOp',
      'CheckQuorum',
      'LeadershipTransfer',
      'SingleServerChanges',
      'ProgressReset',
    ],
  },
  {
    options: ['PreVote', 'JointConsensus', 'ConfigurationAppliedLate'],
  },
  { options: ['PreVote', 'SingleServerChanges', 'CatchUp', 'ConflictHint', 'AsynchronousStorage'] },
  {
    options: ['Compaction', 'ConflictHint', 'LeaderNoOp', 'JointConsensus'],
  },
  { options: ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeaderNoOp'] },
]

/** Returns a random run with membership changes. It starts with two voters and one spare server. */
const membershipTrace = (seed: number): InMemoryTrace => {
  const { header, constants, steps } = randomRun({
    servers: ['s1', 's2', 's3'],
    initialVoters: ['s1', 's2'],
    ...(clusters[seed % clusters.length] ?? { options: [] }),
    steps: 100,
    seed,
  })
  return { header, lines: steps.map(withFullState(constants)) }
}

/** Returns a simulated run with Pipelining whose lines do not log their sends. */
export const pipelinedWithoutSends = (seed: number, steps: number): InMemoryTrace => {
  const more = seed % 2 === 0 ? [] : ['Compaction', 'AsynchronousStorage']
  const config: SimulationConfig = {
    ...defaultConfig,
    servers: 3,
    steps,
    seed,
    loss: 0.15,
    requests: 60,
    snapshotEvery: 3,
    options: optionsNamed(['ConflictHint', 'LeaderNoOp', 'Pipelining', ...more]),
  }
  return {
    header: headerOf(config, { name: 'simulator' }),
    lines: [...simulate(config)]
      .map(withFullState(constantsOf(config)))
      .map(({ sent: _sent, digest: _, earlierDigests: _earlier, ...line }) => line),
  }
}

const validTraces = new Map<number, InMemoryTrace>()

/** Returns the valid trace for a seed. The trace is frozen, because all callers share it. */
export const validTrace = (seed: number): InMemoryTrace => {
  const trace =
    validTraces.get(seed) ??
    deepFreeze(seed % 2 === 0 ? simulated(seed) : membershipTrace((seed - 1) / 2))
  validTraces.set(seed, trace)
  return trace
}

const seededChooser = (seed: number): Choose => {
  const rng = newRng(seed)
  return (bound) => rng.below(Math.max(1, bound))
}

/** The conformance of a trace to the specification alone. Benign deviations count as deviations. */
export interface FirstFinding {
  readonly conformance: ConformanceResult['conformance']
  /** The first line that does not conform. */
  readonly checked?: CheckedLine
}

/** Checks lines up to the first one that does not conform. The first line has the number 2. */
export const firstFinding = (checker: Checker, lines: Iterable<TraceLine>): FirstFinding => {
  let number = 1
  for (const line of lines) {
    const checked = checker.advance({ line, number: ++number })
    if (checked.divergence !== undefined || checked.benign.length > 0)
      return { conformance: 'deviates', checked }
    if (checked.stop !== undefined) return { conformance: 'inconclusive', checked }
  }
  return { conformance: 'conforms' }
}

/** Returns a function that checks a trace, reusing the compiled specification where possible. */
export const createTraceChecker = (specification: Specification) => {
  const specFor = createSpecCache(specification)
  return ({ header, lines }: InMemoryTrace): FirstFinding =>
    firstFinding(createChecker(specFor(header), header), lines)
}

/**
 * Returns null if the trace conforms, and the line number if its first finding is a suspicious or
 * unexplained deviation. Describes a benign deviation or a stop in words, so that it equals neither.
 */
export const unexplainedLine = ({ checked }: FirstFinding): number | string | null => {
  if (checked === undefined) return null
  const { divergence, stop, benign, number } = checked
  return divergence?.line ?? `${stop?.reason ?? benign.join(', ')} at line ${number}`
}

/** Checks lines until they end or the checker stops. The first line has the number 2. */
export const checkLines = (
  checker: Checker,
  lines: readonly TraceLine[],
): readonly CheckedLine[] => {
  const results: CheckedLine[] = []
  for (const [k, line] of lines.entries())
    if (results.at(-1)?.stop === undefined) results.push(checker.advance({ line, number: k + 2 }))
  return results
}

/** Returns the names of a line's deviations of every kind. */
export const deviationsOf = ({
  benign,
  suspicious,
  divergence,
}: CheckedLine): readonly string[] => [
  ...benign,
  ...suspicious,
  ...(divergence?.unexplained ?? []).map(({ name }) => name),
]

/** Checks a trace, given as text or as its header and lines, in the same way as the command. */
export const checkedRunOf = async (
  trace: string | readonly object[],
  options?: CheckRunsOptions,
): Promise<CheckedRun> => {
  const text =
    typeof trace === 'string' ? trace : trace.map((line) => JSON.stringify(line)).join('\n')
  const runs = await checkRuns([textSource('trace', text)], options)
  const checked = isLeft(runs) ? runs : await runs.right[0]?.check()
  if (checked === undefined || isLeft(checked))
    throw new Error(`the trace is unusable: ${JSON.stringify(checked?.left)}`)
  return checked.right
}

const deviationsIn = (run: CheckedRun, ...kinds: readonly DeviationGroup['kind'][]) =>
  (run.conformance?.deviations ?? [])
    .filter(({ kind }) => kinds.includes(kind))
    .map(({ name, first }) => `${name} at ${first.line}`)

/** Lists a run's suspicious and unexplained deviations, each as its name and its first line. */
export const failuresOf = (run: CheckedRun): readonly string[] =>
  deviationsIn(run, 'suspicious', 'unexplained')

/**
 * Lists a run's violations and deviations, each as its name and its first line. `suspicious` is
 * absent if there are none.
 */
export const findingsOf = (run: CheckedRun) => {
  const suspicious = deviationsIn(run, 'suspicious')
  return {
    violations: run.safety.violations.map(
      ({ rule, witness }) => `${rule} at ${witness.at(-1)?.line}`,
    ),
    unexplained: deviationsIn(run, 'unexplained'),
    ...(suspicious.length > 0 && { suspicious }),
    benign: deviationsIn(run, 'benign'),
  }
}

export interface CorruptedTrace extends InMemoryTrace {
  readonly kind: string
  readonly seed: number
}

const decode = (lines: readonly JsonRecord[]): readonly TraceLine[] | undefined => {
  const decoded = lines.map((line) => TraceLine.decode(line))
  const right = decoded.flatMap((each) => (each._tag === 'Right' ? [each.right] : []))
  return right.length === lines.length ? right : undefined
}

/** Reduces a complete trace to the fields that some implementation would log. */
export type LoggingFilter = (trace: InMemoryTrace, seed: number) => InMemoryTrace

const logEverything: LoggingFilter = (trace) => trace

/**
 * Applies the corruption that `seed` selects. Returns undefined if the trace has nothing to corrupt
 * in that way or the result cannot be decoded.
 */
const withCorruption = (
  { header, lines }: InMemoryTrace,
  seed: number,
): CorruptedTrace | undefined => {
  const corruption = corruptions[seed % corruptions.length]
  const changed = corruption?.apply(
    lines.map((line): JsonRecord => ({ ...line })),
    seededChooser(seed),
  )
  const decoded = changed === undefined ? undefined : decode(changed)
  return corruption === undefined || decoded === undefined
    ? undefined
    : { header, lines: decoded, kind: corruption.kind, seed }
}

/**
 * Returns a corrupted copy of the trace. Tries the corruption that `seed` selects, and then those
 * of later seeds until one applies.
 */
export const corrupted = (trace: InMemoryTrace, seed: number): CorruptedTrace =>
  withCorruption(trace, seed) ?? corrupted(trace, seed + 1)

/**
 * Returns the corrupted trace for `seed`, or undefined if the corruption that `seed` selects does
 * not apply. Consecutive seeds cycle through the kinds of corruption.
 */
export const corruptedTrace = (seed: number, logged = logEverything): CorruptedTrace | undefined =>
  withCorruption(logged(validTrace(Math.floor(seed / corruptions.length)), seed), seed)

/** Returns the first `count` corrupted traces, in order of seed. */
export const corruptedTraces = (
  count: number,
  logged = logEverything,
): readonly CorruptedTrace[] => {
  const found: CorruptedTrace[] = []
  for (let seed = 0; found.length < count; seed++) {
    const trace = corruptedTrace(seed, logged)
    if (trace !== undefined) found.push(trace)
  }
  return found
}
