/** Writes the inputs of the benchmark. Each function returns the path of what it wrote. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { runOrThrow } from '../../../scripts/running/Process.ts'
import { type BatchRun, batchText, batchTrace } from '../../check/batches/BatchShapes.ts'
import { CLI } from './Measure.ts'

/** Where and how large to make the input of one measurement. */
export interface Bench {
  /** An empty directory. */
  readonly directory: string
  readonly size: number
  readonly seed: number
  /** The older of the checkouts. It simulates the traces, because a later version reads all that it writes. */
  readonly writer: string
}

const write = ({ writer }: Bench, ...args: readonly string[]): Promise<string> =>
  runOrThrow(process.execPath, [join(writer, CLI), ...args])

/** Simulates `size` steps. */
export const simulatedTrace = async (
  bench: Bench,
  ...flags: readonly string[]
): Promise<string> => {
  const file = join(bench.directory, 'simulated.ndjson')
  await write(
    bench,
    'simulate',
    `--steps=${bench.size}`,
    `--seed=${bench.seed}`,
    '-o',
    file,
    ...flags,
  )
  return file
}

/** Simulates `size` steps, and adds a last line. */
export const traceEndingWith = async (bench: Bench, line: object): Promise<string> => {
  const file = await simulatedTrace(bench)
  appendFileSync(file, `${JSON.stringify(line)}\n`)
  return file
}

/** Generates a behavior of the specification with `size` steps. */
export const generatedTrace = async (bench: Bench): Promise<string> => {
  const file = join(bench.directory, 'generated.ndjson')
  await write(bench, 'generate', `--steps=${bench.size}`, `--seed=${bench.seed}`, '-o', file)
  return file
}

/** Writes a run with a batch of `size` commands. */
export const batchFile = ({ directory, size }: Bench, run: Omit<BatchRun, 'size'>): string => {
  const file = join(directory, 'batch.ndjson')
  writeFileSync(file, batchText(batchTrace({ ...run, size })))
  return file
}

const SUITE_STEPS = 100

/** Generates a directory of `size` short runs. */
export const suite = async (bench: Bench): Promise<string> => {
  const directory = join(bench.directory, 'suite')
  const flags = [`--runs=${bench.size}`, `--steps=${SUITE_STEPS}`, `--seed=${bench.seed}`]
  await write(bench, 'generate', ...flags, '-o', directory)
  return directory
}

/** The lines of the sample's last heartbeat to server 3, counted from its end. */
const ETCD_HEARTBEAT = [-8, -6, -5, -4, -3]

/** Extends etcd's sample log by `size` lines of heartbeats. */
export const etcdLog = ({ directory, size }: Bench): string => {
  const sample = readFileSync('traces/libraries/etcd-3.7.0-trace-log.ndjson', 'utf8')
  const lines = sample.trimEnd().split('\n')
  const heartbeat = ETCD_HEARTBEAT.map((k) => `${lines.at(k)}\n`).join('')
  const file = join(directory, 'etcd.ndjson')
  writeFileSync(file, sample + heartbeat.repeat(size / ETCD_HEARTBEAT.length))
  return file
}

/** A queue whose rounds all have the same states. `Unfinished` fails in the last round. */
const CHANNEL = String.raw`---- MODULE Channel ----
EXTENDS Naturals, Sequences
CONSTANT Rounds
VARIABLES round, queue, received
Init == round = 0 /\ queue = << >> /\ received = [v \in 1..2 |-> 0]
Send(v) == Len(queue) < 2 /\ queue' = Append(queue, v) /\ UNCHANGED <<round, received>>
Receive ==
  /\ queue # << >> /\ received[Head(queue)] < 3
  /\ received' = [received EXCEPT ![Head(queue)] = @ + 1]
  /\ queue' = Tail(queue) /\ UNCHANGED round
NextRound ==
  /\ round < Rounds /\ \A v \in 1..2 : received[v] = 3
  /\ round' = round + 1 /\ received' = [v \in 1..2 |-> 0] /\ UNCHANGED queue
Next == (\E v \in 1..2 : Send(v)) \/ Receive \/ NextRound
Bounded == Len(queue) <= 2
Unfinished == round < Rounds
====
`

const STATES_PER_ROUND = 112

/** Writes a model with about `size` states, which checks one invariant. */
export const channelModel = (
  { directory, size }: Bench,
  invariant: 'Bounded' | 'Unfinished',
): string => {
  const file = join(directory, 'Channel.cfg')
  const rounds = Math.ceil(size / STATES_PER_ROUND)
  writeFileSync(join(directory, 'Channel.tla'), CHANNEL)
  writeFileSync(
    file,
    `INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANT ${invariant} CONSTANT Rounds = ${rounds}\n`,
  )
  return file
}
