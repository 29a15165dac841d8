/** Collects correct and buggy runs from the simulator, the scenarios, the mutants and the trace files. */
import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isLeft } from 'fp-ts/lib/Either.js'
import {
  counterexampleOf,
  isActionMoment,
} from '../../../../docs/site/playground/Counterexample.ts'
import { runScenario } from '../../../../src/sim/scenario/Scenario.ts'
import type { Constants } from '../../../../src/raft/Constants.ts'
import { optionsNamed, type Server } from '../../../../src/raft/Server.ts'
import { configurationOf } from '../../../../src/raft/ServerConfiguration.ts'
import { completeHeaderOf, simulate } from '../../../../src/sim/Simulation.ts'
import { digestOf } from '../../../../src/trace/Digest.ts'
import { headerWith, observedMessage, stateOf } from '../../../../src/trace/Observe.ts'
import type { ObservedState } from '../../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../../src/trace/RaftTrace.ts'
import { variables } from '../../../../src/trace/Variables.ts'
import { configOf } from '../../../mutants/killByCheck.ts'
import { faultyRuns } from '../../verdicts/mutantRuns.ts'
import { type HeaderAndLines, readLines, without } from '../Removals.ts'
import { expand } from './expand.ts'
import type { LoggedRun } from './LoggedRun.ts'

export interface CorpusRun {
  readonly name: string
  readonly isBuggy: boolean
  readonly run: LoggedRun
}

const OPTION_SETS = [
  [],
  ['Pipelining', 'ConflictHint'],
  ['PreVote'],
  ['CheckQuorum'],
  ['PreVote', 'CheckQuorum', 'LeadershipTransfer'],
  ['Compaction'],
  ['JointConsensus', 'Compaction'],
  ['SingleServerChanges', 'Compaction', 'CatchUp'],
  ['SingleServerChanges', 'ConfigurationAppliedLate'],
  ['ReadIndex'],
  ['ReadIndex', 'CheckQuorum', 'LeaseRead'],
  ['ClientSessions', 'Compaction'],
  ['AsynchronousStorage'],
]

/** An even seed has a busy cluster, and an odd one a quiet cluster. The sets of options alternate in which comes first. */
const seedsOf = (position: number): readonly number[] =>
  position % 2 === 0 ? [2, 1, 3] : [1, 2, 3]

const simulated = (names: readonly string[], seed: number): HeaderAndLines => {
  const options = Object.fromEntries(Object.entries(optionsNamed(names)).filter(([, isOn]) => isOn))
  const isBusy = seed % 2 === 0
  const config = {
    ...configOf(seed, { options }),
    steps: 200,
    snapshotEvery: 5,
    crash: 0.015,
    requests: isBusy ? 150 : 20,
    disk: { least: 0, most: isBusy ? 8 : 0 },
    clients: names.includes('ClientSessions') ? 2 : 0,
  }
  const lines = Array.from(simulate(config), ({ line }) => line)
  return [completeHeaderOf(config, { name: 'simulator' }), ...lines]
}

/** Returns the variables that an implementation with these options has. */
const stateWithOptions = (constants: Constants, server: Server): ObservedState => {
  const { options } = constants
  const unused = [
    ...Object.entries(variables).flatMap(([name, { option }]) =>
      option === undefined || options[option] ? [] : [name],
    ),
    ...(options.Compaction ? [] : ['snapshot']),
    ...(options.JointConsensus || options.SingleServerChanges ? [] : ['configuration']),
    ...(options.PreVote || options.CheckQuorum ? [] : ['heardFromLeader']),
  ]
  const configuration = configurationOf(constants, server)
  return without({ ...stateOf(constants, server), configuration }, ...unused)
}

/** Replays a counterexample of a mutated specification, and logs each step of a server. */
const replayed = (file: string): HeaderAndLines => {
  const moments = counterexampleOf(file, readFileSync(file, 'utf8'))
  const { constants } = moments[0].cluster
  const lines = moments.flatMap((moment, k): readonly TraceLine[] => {
    if (!isActionMoment(moment)) return []
    const { action: bound, cluster } = moment
    if (bound.action === 'DropMessage' || bound.action === 'DuplicateMessage') return []
    const { server } = cluster.nodes['m' in bound ? bound.m.dest : bound.i] ?? {}
    if (server === undefined) throw new Error(`${file} names a server that is not in the cluster`)
    const consumed = bound.action.startsWith('Handle') ? 1 : 0
    const earlier = (moments[k - 1]?.cluster.inFlight.length ?? 0) - consumed
    const args = without<object>(bound, 'action', 'i', 'm')
    const line = {
      server: server.id,
      action: bound.action,
      ...(Object.keys(args).length > 0 && { args }),
      ...('m' in bound && { message: observedMessage(bound.m) }),
      state: stateWithOptions(constants, server),
      sent: cluster.inFlight.slice(earlier).map(observedMessage),
      digest: digestOf(server.machine),
    }
    return [line]
  })
  return [headerWith(constants), ...lines]
}

const filesIn = (directory: string, suffix = '.ndjson'): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(suffix))
    .map((name) => join(directory, name))
    .sort()

const nameOf = (file: string): string => basename(file).replace(/\.\w+$/, '')

/** The styles split and join steps, and none of them says where the results of commands belong. */
const withoutResults = ({ results: _results, ...line }: TraceLine): TraceLine => line

const generated = (
  name: string,
  isBuggy: boolean,
  [header, ...lines]: HeaderAndLines,
): CorpusRun => ({
  name,
  isBuggy,
  run: expand([header, ...lines.map(withoutResults)], true),
})

const scenario = (file: string): CorpusRun => {
  const text = readFileSync(file, 'utf8')
  const result = runScenario(text)
  if (isLeft(result)) throw new Error(`${file} does not run`)
  const { header, lines } = result.right
  return generated(`scenario ${nameOf(file)}`, /^strike/m.test(text), [header, ...lines])
}

/** Matches a file that has only one server's lines. */
const SERVER_FILE = /^([a-z]|[a-z]?\d+)$/

const scripted = (directory: string, isBuggy: boolean): readonly CorpusRun[] =>
  filesIn(directory)
    .filter((file) => !SERVER_FILE.test(nameOf(file)))
    .map((file) => ({ name: nameOf(file), isBuggy, run: expand(readLines(file), false) }))

/**
 * Returns every run, with all the fields that are known for it.
 *
 * @param seeds the number of simulations for each set of options, at most 3
 */
export const corpus = (seeds = 3): readonly CorpusRun[] => [
  ...OPTION_SETS.flatMap((names, position) =>
    seedsOf(position)
      .slice(0, seeds)
      .map((seed) =>
        generated(['simulation', seed, ...names].join(' '), false, simulated(names, seed)),
      ),
  ),
  ...filesIn('traces/golden').map((file) =>
    generated(`golden ${nameOf(file)}`, false, readLines(file)),
  ),
  ...filesIn('traces/scenarios', '.scenario').map(scenario),
  ...Array.from(faultyRuns(), ({ name, header, steps }) =>
    generated(`mutant ${name}`, true, [header, ...steps.map(({ line }) => line)]),
  ),
  ...filesIn('docs/site/counterexamples').map((file) =>
    generated(`counterexample ${nameOf(file)}`, true, replayed(file)),
  ),
  ...scripted('traces/monitor/unsafe', true),
  ...['traces/monitor/safe', 'traces/deviations', 'test/check/principles'].flatMap((directory) =>
    scripted(directory, false),
  ),
]
