/** The rows of the benchmark: every command and library function, on passing and on failing input. */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { shellQuote } from '../../../src/cli/shellQuote.ts'
import { GROUP_COMMIT, MANY_REQUESTS } from '../../check/batches/BatchShapes.ts'
import {
  batchFile,
  type Bench,
  channelModel,
  etcdLog,
  generatedTrace,
  simulatedTrace,
  suite,
  traceEndingWith,
} from './Inputs.ts'
import { CLI } from './Measure.ts'
import { type Variant, variants, writeVariant } from './Variants.ts'

/** Returns the arguments with which Node does the work in a checkout. It may write to the new path `out`. */
export type Invocation = (checkout: string, out: string) => readonly string[]

export interface BenchWorkload {
  readonly name: string
  /** The usual size. Absent if the work has only one. */
  readonly size?: readonly [amount: number, unit: string]
  /** The exit code that the work must have (default: 0). */
  readonly code?: number
  /** Writes the input. */
  readonly prepare: (bench: Bench) => Invocation | Promise<Invocation>
}

const command =
  (...args: readonly string[]): Invocation =>
  (checkout) => [join(checkout, CLI), ...args]

/** Like `command`, but appends the path of the output. */
const writing =
  (...args: readonly string[]): Invocation =>
  (checkout, out) => [join(checkout, CLI), ...args, out]

const CALL_LIBRARY = fileURLToPath(new URL('callLibrary.js', import.meta.url))

const library =
  (name: 'checkTrace' | 'explore', file: string): Invocation =>
  (checkout) => [CALL_LIBRARY, checkout, name, file]

const LINES = [5000, 'lines'] as const
const STATES = [200_000, 'states'] as const

const FORGOTTEN_TERM = { server: 's1', state: { currentTerm: 0 } }
const MISSPELLED_FIELD = { server: 's1', state: { curentTerm: 1 } }

const EXTENSIONS = [
  '--options=PreVote,CheckQuorum,LeaderNoOp,Compaction,ClientSessions,ReadIndex,JointConsensus',
  '--clients=5',
  '--reconfig-rate=1',
]

/** A variant that limits its lines has one size, because ten times the lines would be a hundred times the input. */
const variantWorkload = (variant: Variant): BenchWorkload => ({
  name: `check, simulated, ${variant.name}`,
  ...(variant.maxLines === undefined && { size: LINES }),
  prepare: async (bench) => {
    const trace = await simulatedTrace({ ...bench, size: variant.maxLines ?? bench.size })
    return command('check', '--strict', ...(await writeVariant(trace, bench.directory, variant)))
  },
})

const checkWorkloads: readonly BenchWorkload[] = [
  {
    name: 'check, short',
    size: [25, 'lines'],
    prepare: async (bench) => command('check', await simulatedTrace(bench, '--servers=3')),
  },
  ...variants.map(variantWorkload),
  {
    name: 'check, extensions',
    size: LINES,
    prepare: async (bench) => command('check', await simulatedTrace(bench, ...EXTENSIONS)),
  },
  {
    name: 'check --safety-only',
    size: LINES,
    prepare: async (bench) => command('check', '--safety-only', await simulatedTrace(bench)),
  },
  { name: 'check, etcd log', size: LINES, prepare: (bench) => command('check', etcdLog(bench)) },
  ...[false, true].map((isFaulty): BenchWorkload => ({
    name: isFaulty ? 'check, batch, failing' : 'check, batch',
    size: [500, 'commands per step'],
    code: Number(isFaulty),
    prepare: (bench) =>
      command(
        'check',
        batchFile(bench, { shape: GROUP_COMMIT, options: [], omitted: [], isFaulty }),
      ),
  })),
  {
    name: 'check, pending writes without actions',
    size: [300, 'writes'],
    prepare: (bench) =>
      command(
        'check',
        batchFile(bench, {
          shape: MANY_REQUESTS,
          options: ['Compaction'],
          omitted: ['action'],
          isFaulty: false,
        }),
      ),
  },
  {
    name: 'check, suite',
    size: [30, 'runs'],
    prepare: async (bench) => command('check', await suite(bench)),
  },
  {
    name: 'check, benign deviations',
    prepare: () => command('check', 'test/check/cases/benign-backtracking'),
  },
  {
    name: 'check --html, failing',
    size: LINES,
    code: 1,
    prepare: async (bench) =>
      writing('check', await traceEndingWith(bench, FORGOTTEN_TERM), '--html'),
  },
  {
    name: 'check, invalid',
    size: LINES,
    code: 2,
    prepare: async (bench) => command('check', await traceEndingWith(bench, MISSPELLED_FIELD)),
  },
  {
    name: 'checkTrace()',
    size: LINES,
    prepare: async (bench) => library('checkTrace', await simulatedTrace(bench)),
  },
  {
    name: 'checkTrace(), failing',
    size: LINES,
    code: 1,
    prepare: async (bench) => library('checkTrace', await traceEndingWith(bench, FORGOTTEN_TERM)),
  },
  {
    name: 'progress',
    size: LINES,
    prepare: async (bench) =>
      command('progress', await simulatedTrace(bench, '--crash=0', '--loss=0')),
  },
  {
    name: 'progress, stuck',
    size: LINES,
    code: 1,
    prepare: async (bench) => command('progress', await simulatedTrace(bench, '--loss=1')),
  },
]

/** All checkouts drive the same adapter, which is the older one's. */
const fuzzing = ({ writer, seed }: Bench, bug: string, ...args: readonly string[]): Invocation => {
  const adapter = `RAFT_BUG=${bug} python3 ${shellQuote(join(writer, 'examples/adapters/raft.py'))}`
  return writing('fuzz', `--adapter=${adapter}`, `--seed=${seed}`, ...args, '--save')
}

const fuzzWorkloads: readonly BenchWorkload[] = [
  {
    name: 'fuzz, search',
    size: [4, 'runs'],
    prepare: (bench) => fuzzing(bench, '', '--only=search', `--runs=${bench.size}`),
  },
  {
    name: 'fuzz, failing',
    size: [4, 'runs'],
    code: 1,
    prepare: (bench) =>
      fuzzing(bench, 'VotesTwice', '--only=gallery,search', `--runs=${bench.size}`),
  },
  {
    name: 'fuzz --jobs 2, gallery and crashes',
    // The example adapter cannot crash during a step, so the result is inconclusive.
    code: 3,
    prepare: (bench) => fuzzing(bench, '', '--jobs=2', '--only=gallery,crashes'),
  },
  {
    name: 'fuzz --jobs 2, golden replay',
    prepare: (bench) => fuzzing(bench, '', '--jobs=2', join(bench.writer, 'traces/golden')),
  },
]

const specificationWorkloads: readonly BenchWorkload[] = [
  {
    name: 'explore',
    size: STATES,
    prepare: (bench) => command('explore', channelModel(bench, 'Bounded')),
  },
  {
    name: 'explore, failing',
    size: STATES,
    code: 1,
    prepare: (bench) => command('explore', channelModel(bench, 'Unfinished')),
  },
  {
    name: 'explore()',
    size: STATES,
    prepare: (bench) => library('explore', channelModel(bench, 'Bounded')),
  },
  {
    name: 'explore(), failing',
    size: STATES,
    code: 1,
    prepare: (bench) => library('explore', channelModel(bench, 'Unfinished')),
  },
  { name: 'conform', prepare: () => command('conform') },
  {
    name: 'conform, trace',
    size: [500, 'lines'],
    prepare: async (bench) => command('conform', await generatedTrace(bench)),
  },
  {
    name: 'simulate',
    size: [10_000, 'steps'],
    prepare: ({ size, seed }) => writing('simulate', `--steps=${size}`, `--seed=${seed}`, '-o'),
  },
  {
    name: 'generate',
    size: [3, 'runs'],
    prepare: ({ size, seed }) => writing('generate', `--runs=${size}`, `--seed=${seed}`, '-o'),
  },
  { name: 'init', prepare: () => writing('init', '--adapter=python') },
]

/** Explores Ongaro's raft.tla, of which `clone` is a clone, until it reaches a limit. */
export const canonicalWorkload = (clone: string): BenchWorkload => ({
  name: 'explore, raft.tla',
  size: [60_000, 'states'],
  code: 3,
  prepare: ({ size }) =>
    command(
      'explore',
      'spec/models/canonical/R2d.cfg',
      `--library=${clone}`,
      `--max-states=${size}`,
    ),
})

export const workloads: readonly BenchWorkload[] = [
  ...checkWorkloads,
  ...fuzzWorkloads,
  ...specificationWorkloads,
]
