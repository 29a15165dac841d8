/** Runs of the Raft core have no violation, under any option and however little of them is logged. */
import test, { type ExecutionContext } from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { defaultConfig } from '../../src/sim/Config.ts'
import { completeHeaderOf, headerOf, simulate } from '../../src/sim/Simulation.ts'
import { OPTIONS, type TraceHeader, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { randomRun } from '../check/randomRun.ts'
import { sweep } from '../Sweep.ts'
import { monitorLines } from './ScriptedTraces.ts'

const OPTION_SETS: readonly (readonly OptionName[])[] = [
  [],
  ['PreVote', 'CheckQuorum', 'LeadershipTransfer', 'JointConsensus', 'CatchUp'],
  ['LeaderNoOp', 'CheckQuorum', 'LeadershipTransfer', 'SingleServerChanges', 'ProgressReset'],
  ['PreVote', 'JointConsensus', 'ConfigurationAppliedLate'],
  ['PreVote', 'SingleServerChanges', 'CatchUp', 'ConflictHint', 'AsynchronousStorage'],
  ['Compaction', 'ConflictHint', 'LeaderNoOp', 'JointConsensus'],
  ['Compaction', 'ClientSessions', 'AsynchronousStorage', 'LeaderNoOp'],
  ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeaderNoOp'],
  ['ConflictHint', 'Pipelining', 'Compaction', 'AsynchronousStorage'],
]

/** Omits about a third of the optional fields at every level. `salt` selects the fields. */
const omitFields = (line: TraceLine, salt: number): TraceLine => {
  let random = salt + 1
  const thin = <A extends object>(record: A): A => {
    const kept = Object.entries(record).filter(([key]) => {
      random = (random * 48_271) % 2_147_483_647
      return key === 'server' || key === 'type' || random % 3 > 0
    })
    return Object.fromEntries(kept) as A
  }
  const { state = {}, message, sent = [] } = line
  return thin({
    ...line,
    state: thin(state),
    sent: sent.map(thin),
    ...(message && { message: thin(message) }),
  })
}

const assertNoViolation = (
  t: ExecutionContext,
  header: TraceHeader,
  lines: readonly TraceLine[],
) => {
  const complete = ['changes', 'steps', 'received'] as const
  const byServer = lines.toSorted((a, b) => a.server.localeCompare(b.server))
  const results = {
    undeclared: monitorLines(lines, header),
    declared: monitorLines(lines, { ...header, complete }),
    'one server after another': monitorLines(byServer, {
      ...header,
      complete,
      order: 'per-server',
    }),
    'omitted fields': monitorLines(lines.map(omitFields), { ...header, complete: ['steps'] }),
    'lost lines': monitorLines(
      lines.filter((_, k) => k % 7 > 0),
      { ...header, mayLoseLines: true },
    ),
  }
  for (const [logging, { violations }] of Object.entries(results))
    t.deepEqual(violations, [], logging)
  t.is(results.declared.safety, 'no violation found')
}

const textOf = (header: TraceHeader, lines: readonly TraceLine[]): string =>
  [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('')

test('the option sets include every option', (t) => {
  t.deepEqual(
    OPTIONS.filter((name) => !OPTION_SETS.flat().includes(name)),
    [],
    'add these options to OPTION_SETS in this test',
  )
})

for (const [seed, options] of sweep(OPTION_SETS.entries(), 3)) {
  const name = options.join(', ') || 'no options'
  const changesVoters =
    options.includes('JointConsensus') || options.includes('SingleServerChanges')

  const config = {
    ...defaultConfig,
    ...(changesVoters && { voters: 3, changes: 5 }),
    options: optionsNamed(options),
    clients: options.includes('ClientSessions') ? 2 : 0,
    seed,
    steps: 600,
    loss: 0.05,
    crash: 0.01,
    partition: 0.005,
    snapshotEvery: 3,
  }

  test(`a simulated run with ${name} has every exercised rule fully checked`, async (t) => {
    const lines = Array.from(simulate(config), ({ line }) => line)
    const header = completeHeaderOf(config, { name: 'simulator' })
    const files = header.servers.map(
      (id) =>
        [
          id,
          textOf(
            header,
            lines.filter(({ server }) => server === id),
          ),
        ] as const,
    )
    // Only real-time order can show that the last lease reads of a deposed leader were fresh.
    const traces = [
      textOf(header, lines),
      ...(options.includes('LeaseRead') ? [] : [Object.fromEntries(files)]),
    ]
    for (const trace of traces) {
      const { explanation } = await checkTrace(trace, { safetyOnly: true })
      t.regex(
        explanation,
        /^[^\n]*: safety: no violation found in 600 events\n( {2}To check more.*\n)?Reached/,
      )
    }
  })

  test(`a simulated run with ${name} has no violation`, (t) => {
    assertNoViolation(
      t,
      headerOf(config, { name: 'simulator' }),
      Array.from(simulate(config), ({ line }) => line),
    )
  })

  test(`a random run with ${name} has no violation`, (t) => {
    const servers = ['s1', 's2', 's3']
    const initialVoters = changesVoters ? ['s1', 's2'] : servers
    const { header, steps } = randomRun({ servers, initialVoters, options, steps: 400, seed })
    assertNoViolation(
      t,
      header,
      steps.map(({ line }) => line),
    )
  })
}
