/**
 * Checks client histories with Porcupine. Histories from the real Raft core must be linearizable,
 * and histories from selected mutants must not be.
 */
import { readFileSync } from 'node:fs'
import { optionsNamed } from '../../src/raft/Server.ts'
import { defaultConfig } from '../../src/sim/Config.ts'
import type { ClientOperation } from '../../src/sim/History.ts'
import { simulate } from '../../src/sim/Simulation.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { readHistory } from './HistoryFile.ts'
import { buildPorcupine, type LinearizabilityVerdict } from '../../scripts/running/Porcupine.ts'
import type { OracleComparison, Task } from './Task.ts'

interface Case {
  readonly subject: string
  readonly expected: LinearizabilityVerdict
  readonly history: readonly ClientOperation[]
}

/**
 * Returns true if the file name marks a client history. The contents cannot decide this, because a
 * trace without a header would look similar.
 */
export const isHistory = (file: string): boolean => file.endsWith('.history.ndjson')

const completed = (
  client: number,
  [invoke, returned]: readonly [number, number],
  [operation, value]: readonly [ClientOperation['operation'], string?],
  result: string | null,
): ClientOperation => ({
  client,
  invoke,
  return: returned,
  operation,
  key: 'x',
  ...(value !== undefined && { value }),
  result,
})

/** Scripted histories that are small enough to verify by inspection. */
const scripted: readonly Case[] = [
  {
    subject: 'a read concurrent with a write may return the old or the new value',
    expected: 'linearizable',
    history: [
      completed(1, [0, 10], ['set', 'a'], null),
      completed(2, [1, 2], ['get'], null),
      completed(3, [3, 4], ['get'], 'a'),
    ],
  },
  {
    subject: 'a request without a response may take effect later',
    expected: 'linearizable',
    history: [
      { client: 1, invoke: 0, return: null, operation: 'append', key: 'x', value: 'a' },
      completed(2, [1, 2], ['get'], null),
      completed(2, [3, 4], ['get'], 'a'),
    ],
  },
  {
    subject: 'a stale read',
    expected: 'not linearizable',
    history: [completed(1, [0, 1], ['set', 'a'], null), completed(2, [2, 3], ['get'], null)],
  },
  {
    subject: 'a lost write',
    expected: 'not linearizable',
    history: [
      completed(1, [0, 1], ['append', 'a'], null),
      completed(2, [2, 3], ['append', 'b'], null),
      completed(3, [4, 5], ['get'], 'b'),
    ],
  },
  {
    subject: 'a request applied twice',
    expected: 'not linearizable',
    history: [completed(1, [0, 1], ['append', 'a'], null), completed(2, [2, 3], ['get'], 'aa')],
  },
]

/** Simulates a cluster with crashes, message loss, and partitions. Returns the client history. */
const simulateHistory = (
  seed: number,
  options: readonly string[],
  mutant: string | null,
): readonly ClientOperation[] => {
  const history: ClientOperation[] = []
  const faulty = mutants.find(({ name }) => name === mutant)
  if (mutant !== null && faulty === undefined) throw new Error(`unknown mutant: ${mutant}`)
  const config = {
    ...defaultConfig,
    steps: 2500,
    seed,
    loss: 0.03,
    duplicate: 0.05,
    crash: 0.02,
    partition: 0.01,
    requests: 0,
    reads: 0,
    clients: 12,
    heartbeat: 100,
    options: optionsNamed(['ConflictHint', 'ClientSessions', ...options]),
  }
  const run = simulate(config, faulty?.replaces, (operation) => history.push(operation))
  while (run.next().done !== true);
  return history
}

const LEASE = ['PreVote', 'CheckQuorum', 'ReadIndex', 'LeaseRead']

/** The options for each read mechanism, and mutants paired with a seed that exposes their bug. */
const RUNS: readonly {
  readonly options: readonly string[]
  readonly mutants: readonly (readonly [string, number])[]
}[] = [
  {
    options: [],
    mutants: [
      ['RetryAtNewLeaderExecutedTwice', 1],
      ['SequenceNumberUnchecked', 1],
    ],
  },
  {
    options: ['ReadIndex'],
    mutants: [
      ['ReadsConfirmedByHalf', 13],
      ['ReadAcksKeptForNextRound', 6],
    ],
  },
  { options: LEASE, mutants: [] },
]

/** The seeds that are simulated without a mutant for each read mechanism. */
const SEEDS = [1, 2, 3]

const cases = (): readonly Case[] =>
  RUNS.flatMap(({ options, mutants: faulty }): readonly Case[] => [
    ...SEEDS.map((seed): Case => ({
      subject: `clients, ${options.at(-1) ?? 'ClientSessions'}, seed ${String(seed)}`,
      expected: 'linearizable',
      history: simulateHistory(seed, options, null),
    })),
    ...faulty.flatMap(([mutant, seed]): readonly Case[] => [
      {
        subject: `clients, ${mutant}, seed ${String(seed)}`,
        expected: 'not linearizable',
        history: simulateHistory(seed, options, mutant),
      },
      {
        subject: `clients, same seed without ${mutant}`,
        expected: 'linearizable',
        history: simulateHistory(seed, options, null),
      },
    ]),
  ])

const tasksOf = async (cases: readonly Case[]): Promise<readonly Task[]> => {
  const checkHistory = await buildPorcupine()
  return cases.map(({ subject, expected, history }): Task => ({
    name: subject,
    run: async (): Promise<readonly OracleComparison[]> => {
      const verdict = await checkHistory(history)
      const agrees = verdict === expected
      const result = `${agrees ? '' : `expected ${expected}, Porcupine: `}${verdict}`
      return [{ subject, agrees, result: `${result}, ${String(history.length)} operations` }]
    },
  }))
}

/** Returns a task for each scripted history and each simulated history. */
export const historyTasks = (): Promise<readonly Task[]> => tasksOf([...scripted, ...cases()])

/** Returns a task per history file that expects the history to be linearizable. */
export const historyFileTasks = (files: readonly string[]): Promise<readonly Task[]> =>
  tasksOf(
    files.map((file) => ({
      subject: file,
      expected: 'linearizable',
      history: readHistory(file, readFileSync(file, 'utf8')),
    })),
  )
