/** Valid traces of the simulator, corrupted, each with the verdict of `check`. */
import { createChecker, type Verdict } from '../../src/check/Checker.ts'
import { raftMachines } from '../../src/check/RaftMachine.ts'
import type { Constants, Server } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { constantsOf, defaultConfig, type Config } from '../../src/sim/Config.ts'
import { draw, seeded } from '../../src/sim/Random.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import type { Specification } from '../../src/tla/Tla.ts'
import { stateOf } from '../../src/trace/observe.ts'
import { TraceLine, type TraceHeader } from '../../src/trace/RaftTrace.ts'
import { corruptions, type Choose, type JsonRecord } from './corruptions.ts'
import { randomRun, type RandomRun } from './randomRun.ts'

export interface Trace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

interface LoggedStep {
  readonly line: TraceLine
  readonly server: Server
}

/** Some lines say all that a line can say, so that every field of the format occurs. */
const withWholeState =
  (constants: Constants) =>
  ({ line, server }: LoggedStep, k: number): TraceLine => {
    const configuration = configurationOf(constants, server)
    const derived = { lastLogIndex: server.log.length, configuration }
    return k % 4 !== 3
      ? line
      : { ...line, state: { ...line.state, ...stateOf(constants, server), ...derived } }
  }

/** A short run of three servers with every fault, so that every action and field occurs. */
const simulated = (seed: number): Trace => {
  const config: Config = {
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
    lines: [...simulate(config)].map(withWholeState(constantsOf(config))),
  }
}

/** Every option is in one of them. */
export const clusters: readonly Pick<RandomRun, 'options'>[] = [
  { options: ['PreVote', 'CheckQuorum', 'LeadershipTransfer', 'JointConsensus', 'CatchUp'] },
  { options: ['LeaderNoOp', 'CheckQuorum', 'LeadershipTransfer', 'SingleServerChanges'] },
  {
    options: ['PreVote', 'JointConsensus', 'ConfigurationAppliedLate'],
  },
  { options: ['PreVote', 'SingleServerChanges', 'CatchUp', 'ConflictHint', 'AsynchronousStorage'] },
  {
    options: ['Compaction', 'ConflictHint', 'LeaderNoOp', 'JointConsensus'],
  },
  { options: ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeaderNoOp'] },
]

/** A run of two servers and one that may join, with all that changes elections and membership. */
const changing = (seed: number): Trace => {
  const { header, constants, steps } = randomRun({
    servers: ['s1', 's2', 's3'],
    initialVoters: ['s1', 's2'],
    ...(clusters[seed % clusters.length] ?? { options: [] }),
    steps: 100,
    seed,
  })
  return { header, lines: steps.map(withWholeState(constants)) }
}

export const validTrace = (seed: number): Trace =>
  seed % 2 === 0 ? simulated(seed) : changing((seed - 1) / 2)

const choosing = (seed: number): Choose => {
  let rng = seeded(seed)
  return (bound) => {
    const [n, next] = draw(rng, Math.max(1, bound))
    rng = next
    return n
  }
}

/** Checks traces; a machine is compiled once for all that have the same constants. */
export const checking = (specification: Specification) => {
  const machineFor = raftMachines(specification)
  return ({ header, lines }: Trace): Verdict => {
    const checker = createChecker(machineFor(header), header)
    for (const [k, line] of lines.entries()) {
      const verdict = checker.line(line, k + 2)
      if (verdict !== undefined) return verdict
    }
    return { verdict: 'conforms' }
  }
}

export interface CorruptedTrace extends Trace {
  readonly kind: string
  readonly seed: number
}

const decode = (lines: readonly JsonRecord[]): readonly TraceLine[] | undefined => {
  const decoded = lines.map((line) => TraceLine.decode(line))
  const right = decoded.flatMap((each) => (each._tag === 'Right' ? [each.right] : []))
  return right.length === lines.length ? right : undefined
}

/** How much of a valid trace its system logs. */
export type Logged = (trace: Trace, seed: number) => Trace

const whole: Logged = (trace) => trace

/** The trace with one corruption, of which each seed has the next; undefined where it has no such part. */
const withCorruption = ({ header, lines }: Trace, seed: number): CorruptedTrace | undefined => {
  const corruption = corruptions[seed % corruptions.length]
  const changed = corruption?.apply(
    lines.map((line): JsonRecord => ({ ...line })),
    choosing(seed),
  )
  const decoded = changed === undefined ? undefined : decode(changed)
  return corruption === undefined || decoded === undefined
    ? undefined
    : { header, lines: decoded, kind: corruption.kind, seed }
}

/** The trace with one corruption, the first from that of the seed on that it has a part for. */
export const corrupted = (trace: Trace, seed: number): CorruptedTrace =>
  withCorruption(trace, seed) ?? corrupted(trace, seed + 1)

/** The trace of a seed with one corruption, the kinds in turn; undefined where it has no such part. */
export const corruptedTrace = (seed: number, logged = whole): CorruptedTrace | undefined =>
  withCorruption(logged(validTrace(Math.floor(seed / corruptions.length)), seed), seed)

/** The first `count` corrupted traces. */
export const corruptedTraces = (count: number, logged = whole): readonly CorruptedTrace[] => {
  const found: CorruptedTrace[] = []
  for (let seed = 0; found.length < count; seed++) {
    const trace = corruptedTrace(seed, logged)
    if (trace !== undefined) found.push(trace)
  }
  return found
}
