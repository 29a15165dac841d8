/**
 * Gives a healthy trace from each of our writers to each command that reads traces. A pair either passes
 * or says why it cannot. The recorders need other toolchains, so their own suites cover them.
 */
import { join } from 'node:path'
import test from 'ava'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main } from '../../src/cli/program.ts'
import { startNode } from '../../src/node/Node.ts'
import { coreAdapter, inMemoryAdapter } from '../fuzz/coreAdapter.ts'
import {
  ignoreWarning,
  memoryNetwork,
  memoryStorage,
  onLeader,
  scratchDirectory,
} from '../node/Helpers.ts'
import { counter } from '../raft/counter.ts'
import { memoryIo } from './memoryIo.ts'

/** Runs a command on real files. Any adapter is the core, which crashes on a request that matches `crashOn`. */
const run = async (args: readonly string[], crashOn?: RegExp) => {
  const { io, stdout, stderr } = memoryIo()
  const spawnAdapter = () => {
    const core = coreAdapter({ grain: 'step' })
    return inMemoryAdapter((request) => {
      if (crashOn?.test(request)) throw new Error('injected crash')
      return core(request)
    })
  }
  const code = await main(args, { ...nodeIo(), stdout: io.stdout, stderr: io.stderr, spawnAdapter })
  return { code, output: stdout() + stderr() }
}

/** Runs a cluster of one server, whose trace is healthy however slow the machine is. */
const runNode = async (trace: string): Promise<void> => {
  const storage = memoryStorage({ cluster: 'test', id: 's1', initialVoters: ['s1'] })
  const transport = memoryNetwork().transport('s1')
  const node = await startNode({
    id: 's1',
    machine: counter,
    storage,
    transport,
    trace,
    warn: ignoreWarning,
  })
  await onLeader([node], ({ propose }) => propose(1))
  await node.stop()
}

const READERS = {
  check: ['check'],
  progress: ['progress'],
  conform: ['conform'],
  fuzz: ['fuzz', '--adapter', 'core'],
}

type Refusal = readonly [exitCode: number, reason: RegExp]

interface Writer {
  readonly write: (directory: string) => Promise<unknown>
  /** The readers that cannot pass this writer's trace. */
  readonly refusals: Readonly<Record<string, Refusal>>
}

const NOT_GENERATED: Refusal = [2, /not a trace of the specification[^]*raft-conformance check/]
const SIMULATE = 'simulate --servers 3 --steps 200 --crash 0 --loss 0 --duplicate 0'.split(' ')
const into = (directory: string) => ['--out', join(directory, 'run.ndjson')]

const WRITERS: Readonly<Record<string, Writer>> = {
  generate: {
    write: (directory) => run(['generate', '--goal', 'commitIndex["s1"] > 0', ...into(directory)]),
    refusals: {},
  },
  simulate: {
    write: (directory) => run([...SIMULATE, ...into(directory)]),
    refusals: { conform: NOT_GENERATED },
  },
  'simulate --per-server': {
    write: (directory) => run([...SIMULATE, '--per-server', ...into(directory)]),
    refusals: { conform: NOT_GENERATED, fuzz: [3, /needs the steps of all servers in one file/] },
  },
  // Only a finding is saved, but the steps before a crash of the adapter are correct.
  fuzz: {
    write: (directory) =>
      run(
        [...READERS.fuzz, '--only', 'search', '--runs', '20', '--fail-fast', '--save', directory],
        /"leaderCommit":[1-9]/,
      ),
    refusals: { conform: NOT_GENERATED },
  },
  init: { write: (directory) => run(['init', directory]), refusals: { conform: NOT_GENERATED } },
  'the Node runtime': { write: runNode, refusals: { conform: NOT_GENERATED } },
}

for (const [writer, { write, refusals }] of Object.entries(WRITERS))
  test.serial(`every command passes a trace from ${writer}, or says why it cannot`, async (t) => {
    const directory = scratchDirectory(t)
    await write(directory)
    for (const [reader, args] of Object.entries(READERS)) {
      const { code, output } = await run([...args, directory])
      const [expected, reason] = refusals[reader] ?? [0]
      t.is(code, expected, `${reader}: ${output}`)
      if (reason !== undefined) t.regex(output, reason)
      t.notRegex(output, /ignored \d+ file/)
    }
  })
