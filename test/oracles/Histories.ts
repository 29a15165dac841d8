/** Histories of clients: Porcupine accepts those of right rules, and refuses the others. */
import { readFileSync } from 'node:fs'
import { optionsNamed } from '../../src/raft/Server.ts'
import { defaultConfig } from '../../src/sim/Config.ts'
import type { Operation } from '../../src/sim/History.ts'
import { simulate } from '../../src/sim/Simulation.ts'
import { mutants } from '../mutants/mutants.ts'
import { readHistory } from './HistoryFile.ts'
import { porcupine, type Verdict } from './Porcupine.ts'
import type { Judgement, Task } from './Task.ts'

interface Case {
  readonly subject: string
  readonly expected: Verdict
  readonly history: readonly Operation[]
}

/** By its name, since its lines alone might be those of a trace without a header. */
export const isHistory = (file: string): boolean => file.endsWith('.history.ndjson')

const said = (
  client: number,
  [invoke, returned]: readonly [number, number],
  [operation, value]: readonly [Operation['operation'], string?],
  result: string | null,
): Operation => ({
  client,
  invoke,
  return: returned,
  operation,
  key: 'x',
  ...(value !== undefined && { value }),
  result,
})

/** Small enough to be judged by eye. */
const known: readonly Case[] = [
  {
    subject: 'a read during a write may see it or not',
    expected: 'linearizable',
    history: [
      said(1, [0, 10], ['set', 'a'], null),
      said(2, [1, 2], ['get'], null),
      said(3, [3, 4], ['get'], 'a'),
    ],
  },
  {
    subject: 'a request without an answer may take effect late',
    expected: 'linearizable',
    history: [
      { client: 1, invoke: 0, return: null, operation: 'append', key: 'x', value: 'a' },
      said(2, [1, 2], ['get'], null),
      said(2, [3, 4], ['get'], 'a'),
    ],
  },
  {
    subject: 'a stale read',
    expected: 'not linearizable',
    history: [said(1, [0, 1], ['set', 'a'], null), said(2, [2, 3], ['get'], null)],
  },
  {
    subject: 'a lost write',
    expected: 'not linearizable',
    history: [
      said(1, [0, 1], ['append', 'a'], null),
      said(2, [2, 3], ['append', 'b'], null),
      said(3, [4, 5], ['get'], 'b'),
    ],
  },
  {
    subject: 'a request applied twice',
    expected: 'not linearizable',
    history: [said(1, [0, 1], ['append', 'a'], null), said(2, [2, 3], ['get'], 'aa')],
  },
]

/** What clients of a cluster saw in which servers crash, messages get lost, and leaders are cut off. */
const simulated = (
  seed: number,
  options: readonly string[],
  mutant: string | null,
): readonly Operation[] => {
  const history: Operation[] = []
  const wrong = mutants.find(({ name }) => name === mutant)
  if (mutant !== null && wrong === undefined) throw new Error(`there is no mutant ${mutant}`)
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
  const run = simulate(config, wrong?.replaces, (operation) => history.push(operation))
  while (run.next().done !== true);
  return history
}

const LEASE = ['PreVote', 'CheckQuorum', 'ReadIndex', 'LeaseRead']

/** How clients read, and with what seeds a wrong rule shows. */
const RUNS: readonly {
  readonly options: readonly string[]
  readonly mutants: readonly (readonly [string, number])[]
}[] = [
  {
    options: [],
    mutants: [
      ['NewLeaderExecutesAgain', 1],
      ['ExecutesWhateverComes', 1],
    ],
  },
  {
    options: ['ReadIndex'],
    mutants: [
      ['ReadsBeforeItsTermIsCommitted', 5],
      ['AcksKeptForTheNextRound', 4],
    ],
  },
  { options: LEASE, mutants: [] },
]

/** Of the right rules, for each way to read. */
const SEEDS = [1, 2, 3]

const cases = (): readonly Case[] =>
  RUNS.flatMap(({ options, mutants: wrong }): readonly Case[] => [
    ...SEEDS.map((seed): Case => ({
      subject: `clients, ${options.at(-1) ?? 'ClientSessions'}, seed ${String(seed)}`,
      expected: 'linearizable',
      history: simulated(seed, options, null),
    })),
    ...wrong.flatMap(([mutant, seed]): readonly Case[] => [
      {
        subject: `clients, ${mutant}, seed ${String(seed)}`,
        expected: 'not linearizable',
        history: simulated(seed, options, mutant),
      },
      {
        subject: `the same without ${mutant}`,
        expected: 'linearizable',
        history: simulated(seed, options, null),
      },
    ]),
  ])

const tasksOf = async (cases: readonly Case[]): Promise<readonly Task[]> => {
  const judge = await porcupine()
  return cases.map(({ subject, expected, history }): Task => ({
    name: subject,
    run: async (): Promise<readonly Judgement[]> => {
      const verdict = await judge(history)
      const agrees = verdict === expected
      const answer = `${agrees ? '' : `expected ${expected}, Porcupine: `}${verdict}`
      return [{ subject, agrees, answer: `${answer}, ${String(history.length)} operations` }]
    },
  }))
}

/** Histories that are known to be linearisable, or not, and those of simulated clients. */
export const historyTasks = (): Promise<readonly Task[]> => tasksOf([...known, ...cases()])

/** Histories in files, of which each is to be linearisable. */
export const historyFileTasks = (files: readonly string[]): Promise<readonly Task[]> =>
  tasksOf(
    files.map((file) => ({
      subject: file,
      expected: 'linearizable',
      history: readHistory(file, readFileSync(file, 'utf8')),
    })),
  )
