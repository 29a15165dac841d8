/** A server whose snapshot fails warns, keeps serving from its log, and tries again. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { type StableStorage, startNode } from '../../../src/node/Node.ts'
import { openTrace } from '../../../src/node/Trace.ts'
import { stable } from '../../../src/raft/Configuration.ts'
import { initialServer } from '../../../src/raft/Disk.ts'
import { constantsOf } from '../../../src/raft/Server.ts'
import { step } from '../../../src/raft/step.ts'
import type { StateMachine } from '../../../src/raft/TypedMachine.ts'
import { memoryIo } from '../../cli/memoryIo.ts'
import { sweep } from '../../Sweep.ts'
import {
  eventually,
  ignoreWarning,
  memoryNetwork,
  memoryStorage,
  onLeader,
  scratchDirectory,
} from '../Helpers.ts'

type State = string | number | readonly State[]
const state: io.Type<State> = io.recursion('State', () =>
  io.union([io.string, io.number, io.readonlyArray(state)]),
)
const nested = (depth: number): State => (depth === 0 ? 0 : [nested(depth - 1)])
const STATES: Readonly<Record<string, State>> = { deep: nested(520) }

const machine: StateMachine<State, string, null> = {
  codecs: { state, command: io.string, response: io.null },
  initial: '',
  apply: (_, command) => ({ state: STATES[command] ?? command, response: null }),
}

/** Returns a storage that has no space for a snapshot of the state "huge". */
const smallStorage = (initialVoters: readonly string[]): StableStorage => {
  const storage = memoryStorage({ cluster: 'c', id: 's1', initialVoters })
  const replace: StableStorage['replace'] = (changes) =>
    changes.some((change) => 'snapshot' in change && change.snapshot.machine.state === 'huge')
      ? Promise.resolve(E.left(new Error('ENOSPC')))
      : storage.replace(changes)
  return { ...storage, replace }
}

for (const [command, warning] of [
  ['deep', /nested more than 512 levels/],
  ['huge', /ENOSPC/],
] as const)
  test.serial(`a state that is ${command} is not written, and the trace stays valid`, async (t) => {
    const [storage, trace] = [smallStorage(['s1']), scratchDirectory(t)]
    const warnings: string[] = []
    const warn = (text: string) => warnings.push(text)
    const settings = {
      id: 's1',
      machine,
      storage,
      trace,
      warn,
      electionTimeoutMs: 10,
      snapshotEvery: 2,
    }
    const start = () => startNode({ ...settings, transport: memoryNetwork().transport('s1') })
    const first = await start()
    await onLeader([first], (node) => node.read())
    await first.propose(command)
    await eventually(() => warnings.length > 0)
    t.regex(warnings.join(), warning)
    t.notRegex(JSON.stringify(storage.recover()), /"snapshot"/)
    await first.stop()
    const second = await start()
    t.is(
      JSON.stringify(await onLeader([second], (node) => node.read())),
      JSON.stringify(STATES[command] ?? command),
    )
    for (const next of ['a', 'b']) await second.propose(next)
    await eventually(() => /"state":"[ab]"/.test(JSON.stringify(storage.recover())))
    await second.stop()
    const { openFile, isFile, listDirectory } = nodeIo()
    const cli = memoryIo({}, { openFile, isFile, listDirectory })
    t.is(await main(['check', '--strict', trace], cli.io), 0, cli.stdout() + cli.stderr())
  })

test('a read that would have begun in an abandoned step begins in the next one', (t) => {
  const [directory, constants] = [scratchDirectory(t), constantsOf(['s1'])]
  const [before, event] = [initialServer(constants, 's1'), { _tag: 'ElectionTimeout' } as const]
  const { server: after, effects, labels } = step(constants, before, event)
  const record = { _tag: 'Record', step: { event, before, after, effects, labels } } as const
  const tracer = openTrace(directory, constants, before, assert.ifError)
  tracer.observe({ _tag: 'Submit', submissions: [{ id: 1, request: { _tag: 'Read' } }] }, [])
  tracer.observe({ _tag: 'Tick' }, [record])
  tracer.abandon()
  tracer.observe({ _tag: 'Tick' }, [record])
  tracer.record(record.step)
  t.regex(fs.readFileSync(join(directory, 's1.ndjson'), 'utf8'), /"begun":\["r1"\]/)
})

test("a follower that cannot store the leader's snapshot stops without acknowledging it", async (t) => {
  const { transport, receive, sent } = memoryNetwork()
  const voters = ['s1', 's2']
  const settings = {
    id: 's1',
    machine,
    trace: '',
    warn: ignoreWarning,
    electionTimeoutMs: 3_600_000,
  }
  const node = await startNode({
    ...settings,
    storage: smallStorage(voters),
    transport: transport('s1'),
  })
  receive({
    type: 'InstallSnapshotRequest',
    source: 's2',
    dest: 's1',
    term: 1,
    lastIncludedIndex: 1,
    lastIncludedTerm: 1,
    configuration: stable(voters),
    offset: 0,
    done: true,
    data: [{ sessions: [] }, { state: 'huge' }],
  })
  await t.throwsAsync(node.stopped, { message: 'ENOSPC' })
  t.deepEqual(sent, [])
})

for (const fault of sweep(['fail', 'hang', 'are invalid'] as const, 1))
  test.serial(
    `the storage is bounded while snapshots ${fault}, and commands resume afterward`,
    async (t) => {
      const disk = memoryStorage({ cluster: 'c', id: 's1', initialVoters: ['s1'] })
      let isHealthy = false
      const isState = (value: unknown): value is State =>
        state.is(value) && (value !== 'x' || isHealthy || fault !== 'are invalid')
      const replace: StableStorage['replace'] = async (changes) => {
        if (isHealthy) return disk.replace(changes)
        if (fault === 'hang') await eventually(() => isHealthy)
        return E.left(new Error('ENOSPC'))
      }
      const node = await startNode({
        id: 's1',
        machine: {
          ...machine,
          codecs: {
            ...machine.codecs,
            state: new io.Type<State>('State', isState, io.failure, io.identity),
          },
          apply: (_, command) => ({ state: command.charAt(0), response: null }),
        },
        storage: { ...disk, replace },
        transport: memoryNetwork().transport('s1'),
        warn: ignoreWarning,
        electionTimeoutMs: 10,
        maxLogBytes: 1000,
        trace: '',
      })
      t.teardown(node.stop)
      await onLeader([node], node.read)
      const command = 'x'.repeat(250_000)
      let accepted = 0
      while (accepted < 200 && E.isRight(await node.propose(command))) {
        accepted++
        await node.read()
      }
      t.is(accepted, 136) // These make up 32 MiB of compacted entries, and a full log.
      t.like(await node.propose('y'), { left: { _tag: 'Rejected', reason: 'LogFull' } })
      isHealthy = true
      await onLeader([node], () => node.propose('z'))
      t.deepEqual(await node.read(), E.right('z'))
      t.true(JSON.stringify(disk.recover()).length < 3 * command.length)
    },
  )
