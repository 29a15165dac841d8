/** Tests that `fuzz` passes a Raft only if it has seen each requested service work. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import {
  createWitness,
  type ServiceTallies,
  findUnseenServices,
} from '../../../src/fuzz/Evidence.ts'
import type { ActionName } from '../../../src/raft/Actions.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { without } from '../../check/runs/Removals.ts'
import type { CoreAdapterOptions } from '../../fuzz/coreAdapter.ts'
import { heartbeatLease } from '../../fuzz/heartbeatLease.ts'
import { slowTest, sweep } from '../../Sweep.ts'
import { basic, fuzzOn, type FuzzOutput, type Responder, searchOnly } from './fuzzOn.ts'

/** Hides the variables that would show the fault to the checker, which then fails the run by itself. */
const show: CoreAdapterOptions['show'] = (state) =>
  without(state, 'readIndex', 'readAcks', 'readRound')

const never = (action: ActionName, config: Partial<CoreAdapterOptions>): Responder =>
  basic({ rules: { [action]: () => none }, show, ...config })

const declining = (actions: readonly ActionName[], options: readonly OptionName[]): Responder => {
  const core = basic({ options })
  return (line) =>
    actions.some((action) => line.includes(`"action":"${action}"`))
      ? '{"refused":"not implemented"}'
      : core(line).replace('"ready":true', `$&,"mayDecline":${JSON.stringify(actions)}`)
}

const dropping = (type: RegExp, options: readonly OptionName[] = []): Responder => {
  const core = basic({ options })
  return (line) =>
    line.includes('"message"') && type.test(line) ? '{"lost":"dropped"}' : core(line)
}

const verdictOf = async (respond: Responder, flags: readonly string[]) => {
  const traces = flags.filter((flag) => flag.endsWith('.ndjson'))
  const files = Object.fromEntries(traces.map((file) => [file, readFileSync(file, 'utf8')]))
  const { stdout } = await fuzzOn(respond, [...flags, '--json'], files)
  const { verdict, why } = JSON.parse(stdout) as FuzzOutput
  return why ?? verdict
}

const SEARCH = searchOnly(15)
const READS = ['traces/golden/reads/deposed-leader-read.ndjson']
const TRANSFER = ['traces/golden/elections/transfer.ndjson']
const LEASES = ['CheckQuorum', 'ReadIndex', 'LeaseRead', 'SingleServerChanges'] as const
const CHANGES = ['AddServer', 'RemoveServer', 'AddLearner', 'RemoveLearner'] as const

const IDLE_RAFTS: readonly (readonly [string, () => Responder, readonly string[], string])[] = [
  ['drops every message', () => dropping(/./), ['--only', 'gallery'], 'election'],
  [
    'drops every acknowledgment',
    () => dropping(/AppendEntriesResponse/),
    ['--only', 'gallery'],
    'commit',
  ],
  [
    'never applies an entry, and hides lastApplied',
    () => never('ApplyEntry', { show: (state) => without(state, 'lastApplied') }),
    ['--only', 'crashes'],
    'application of an entry',
  ],
  ['never serves a read', () => never('ServeRead', { options: ['ReadIndex'] }), SEARCH, 'read'],
  [
    'reports reads, but serves none in a replay',
    () => never('ServeRead', { options: ['ReadIndex'], reportsReads: true }),
    READS,
    'read',
  ],
  [
    'steps down on every read',
    () => heartbeatLease({ options: LEASES, stepsDownOnRead: true }, 'is never used'),
    ['--only', 'gallery'],
    'read',
  ],
  ['declines every read', () => declining(['BeginReadRound'], ['ReadIndex']), SEARCH, 'read'],
  [
    'never sends TimeoutNow',
    () => never('TimeoutNow', { options: ['LeadershipTransfer'] }),
    SEARCH,
    'leadership transfer',
  ],
  [
    'drops TimeoutNow',
    () => dropping(/TimeoutNow/, ['LeadershipTransfer']),
    SEARCH,
    'leadership transfer',
  ],
  [
    'declines every membership change',
    () => declining(CHANGES, ['SingleServerChanges']),
    SEARCH,
    'membership change',
  ],
  [
    'removes servers, but declines every addition',
    () => declining(['AddServer'], ['SingleServerChanges']),
    ['--only', 'gallery'],
    'addition of a voter',
  ],
  [
    'declines every snapshot',
    () => declining(['TakeSnapshot'], ['Compaction']),
    SEARCH,
    'snapshot',
  ],
  [
    'takes snapshots, but never sends one',
    () => never('InstallSnapshot', { options: ['Compaction'] }),
    ['--only', 'gallery'],
    'snapshot',
  ],
]

for (const [fault, create, flags, service] of sweep(IDLE_RAFTS, 1))
  test(`a Raft that ${fault} is inconclusive`, async (t) => {
    t.regex(await verdictOf(create(), flags), new RegExp(`^no ${service} was seen to work; \\w`))
  })

slowTest('a correct Raft passes, whether it shows a read in "reads" or in readIndex', async (t) => {
  const options = ['ReadIndex', 'LeadershipTransfer'] as const
  for (const config of [{ show, reportsReads: true } as const, {}])
    for (const flags of [SEARCH, [...READS, ...TRANSFER]])
      t.is(await verdictOf(basic({ options, ...config }), flags), 'passed')
})

test('a transfer that waits to be asked for TimeoutNow is not yet a request', (t) => {
  const unseenAfter = (action: ActionName, does: readonly ActionName[]) => {
    const evidence = {}
    const witness = createWitness(evidence, { servers: ['s1', 's2'], options: [] })
    for (let k = 0; k < 100; k++)
      witness({ server: 's1', action }, { state: {}, sent: [] }, { does, reportsReads: false })
    return findUnseenServices(evidence, false).length
  }
  t.is(unseenAfter('TransferLeadership', ['TimeoutNow']), 1)
  t.is(unseenAfter('TransferLeadership', []), 0)
  t.is(unseenAfter('TimeoutNow', []), 1)
})

test('a sole voter that serves a read, and a candidate that ignores TimeoutNow, show nothing', (t) => {
  const evidence: ServiceTallies = {}
  const witness = createWitness(evidence, { servers: ['s1', 's2'], options: [] })
  const response = {
    state: { role: 'Candidate', currentTerm: 2, configuration: { voters: ['s1'] } },
    sent: [],
  } as const
  for (const action of ['Timeout', 'HandleTimeoutNowRequest', 'ServeRead'] as const)
    witness({ server: 's1', action }, response, { does: [], reportsReads: false })
  t.falsy(evidence.read?.hasWorked)
  t.falsy(evidence['leadership transfer']?.hasWorked)
})

test('a few requests that fail do not make a search inconclusive', async (t) => {
  t.is(await verdictOf(never('ServeRead', { options: ['ReadIndex'] }), searchOnly(2)), 'passed')
})
