/**
 * Pins the exceptions that "Progress with only a majority" lists in docs/internals/conformance.md.
 * Each run leaves the most up-to-date log of a quorum on s4, which does not campaign.
 */
import test from 'ava'
import { RUNTIME_OPTIONS } from '../../../../src/node/RuntimeSettings.ts'
import type { OptionName, Options } from '../../../../src/raft/Constants.ts'
import { initialServer } from '../../../../src/raft/Disk.ts'
import type { Event } from '../../../../src/raft/Event.ts'
import type { Message } from '../../../../src/raft/Message.ts'
import { defaultPolicy, type Policy } from '../../../../src/raft/Policy.ts'
import type { ServerId } from '../../../../src/raft/Scalars.ts'
import { constantsOf, optionsNamed } from '../../../../src/raft/Server.ts'
import { newRng } from '../../../../src/sim/Rng.ts'
import { type CoreCluster, handle, restart, restrictTo } from '../majority/CoreCluster.ts'
import { runFairly } from '../majority/FairRun.ts'
import { mustMakeProgress } from '../majority/Survivors.ts'

const SERVERS = ['s1', 's2', 's3', 's4']

const timeout: Event = { _tag: 'ElectionTimeout' }
const heartbeat: Event = { _tag: 'HeartbeatTimeout' }
const command: Event = { _tag: 'ClientRequest', value: 'x' }
const addLearner: Event = { _tag: 'AddLearner', server: 's4' }
const changeToAll: Event = { _tag: 'ChangeConfiguration', newVoters: SERVERS }

const all = (): boolean => true
const none = (): boolean => false
const isVote = ({ type }: Message): boolean => type.startsWith('RequestVote')
const involvesS4 = ({ source, dest }: Message): boolean => source === 's4' || dest === 's4'

/** Returns a cluster in which s1 leads the voters s1, s2 and s3. */
const newScript = (options: readonly OptionName[]) => {
  const constants = constantsOf(SERVERS, { options, initialVoters: SERVERS.slice(0, 3) })
  const cluster = {
    constants,
    policy: defaultPolicy,
    rules: undefined,
    servers: new Map(SERVERS.map((id) => [id, initialServer(constants, id)])),
    network: new Array<Message>(),
    mostCommitted: initialServer(constants, 's1'),
  } satisfies CoreCluster
  /** Handles an event and all resulting messages for which `arrives` is true. The others are lost. */
  const run = (
    id: ServerId,
    event: Event,
    arrives: (m: Message) => boolean,
    policy: Partial<Policy> = {},
  ): void => {
    cluster.policy = { ...defaultPolicy, ...policy }
    handle(cluster, id, event)
    for (const message of cluster.network)
      if (arrives(message)) handle(cluster, message.dest, { _tag: 'Receive', message })
    cluster.network.length = 0
    cluster.policy = defaultPolicy
  }
  run('s1', timeout, all)
  return { cluster, run }
}

interface Exception {
  readonly name: string
  readonly appliesTo: (options: Options) => boolean
  readonly options: readonly OptionName[]
  readonly script: (script: ReturnType<typeof newScript>) => void
  /** The leader that fails after the script. */
  readonly down: ServerId
}

const EXCEPTIONS: readonly Exception[] = [
  {
    name: 'membership changes without LeaderNoOp',
    appliesTo: ({ LeaderNoOp }) => !LeaderNoOp,
    options: ['JointConsensus', 'CatchUp'],
    script: ({ cluster, run }) => {
      run('s1', addLearner, all)
      run('s1', { _tag: 'StartRound', server: 's4' }, all)
      run('s1', heartbeat, all)
      run('s1', changeToAll, none)
      run('s2', timeout, isVote)
      run('s2', command, none)
      // In term 3, s2 has no entry of its own to wait for, so it sends s4 the command from term 2.
      restart(cluster, 's2')
      run('s2', timeout, (m) => isVote(m) || involvesS4(m))
    },
    down: 's2',
  },
  {
    name: 'JointConsensus without CatchUp',
    appliesTo: ({ JointConsensus, CatchUp }) => JointConsensus && !CatchUp,
    options: ['JointConsensus', 'LeaderNoOp'],
    script: ({ run }) => {
      run('s1', changeToAll, none)
      run('s2', timeout, isVote)
      // s4 receives the no-op of s2 at index 2, but not the configuration that follows it.
      const carriesConfiguration = (m: Message) =>
        m.type === 'AppendEntriesRequest' && m.prevLogIndex === 2
      run('s2', changeToAll, (m) => involvesS4(m) && !carriesConfiguration(m), { maxEntries: 1 })
    },
    down: 's2',
  },
  {
    name: 'ConfigurationAppliedLate',
    appliesTo: ({ ConfigurationAppliedLate }) => ConfigurationAppliedLate,
    options: ['SingleServerChanges', 'LeaderNoOp', 'CatchUp', 'ConfigurationAppliedLate'],
    script: ({ run }) => {
      run('s1', addLearner, all)
      run('s1', { _tag: 'StartRound', server: 's4' }, all)
      run('s1', heartbeat, all)
      run('s1', { _tag: 'AddServer', server: 's4' }, involvesS4)
      run('s1', command, involvesS4)
      // s2 and s3 receive the promotion at index 3, but not the command. Only they learn of the commit.
      const carriesCommand = (m: Message) =>
        m.type === 'AppendEntriesRequest' && m.prevLogIndex === 3
      run('s1', heartbeat, (m) => !involvesS4(m) && !carriesCommand(m), { maxEntries: 1 })
      run('s1', heartbeat, (m) => !involvesS4(m), { pace: (_s, request) => [{ ...request, n: 0 }] })
    },
    down: 's1',
  },
]

const exceptionsFor = (options: readonly OptionName[]): readonly string[] =>
  EXCEPTIONS.filter(({ appliesTo }) => appliesTo(optionsNamed(options))).map(({ name }) => name)

for (const { name, options, script, down } of EXCEPTIONS)
  test(`${name} can leave a quorum without a leader until the last leader returns`, (t) => {
    t.deepEqual(exceptionsFor(options), [name])
    const { cluster, run } = newScript(options)
    script({ cluster, run })
    restart(cluster, down)
    const survivors = restrictTo(
      cluster,
      SERVERS.filter((id) => id !== down),
    )
    t.true(mustMakeProgress(survivors))
    t.is(runFairly(survivors, newRng(1)), 'no leader is elected')
    t.is(runFairly(cluster, newRng(1)), undefined)
  })

test('no exception to progress applies to the options of the Node runtime', (t) => {
  t.deepEqual(exceptionsFor(RUNTIME_OPTIONS), [])
})
