/** The contestant that runs etcd-io/raft in a child process, with one line of JSON per turn. */
import { spawn } from 'node:child_process'
import { resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { runOrThrow } from '../../../scripts/running/Process.ts'
import { defaultTuning, type FlowControl } from '../../../src/host/Host.ts'
import {
  type Contestant,
  ELECTION_TIMEOUT_MS,
  ENTRY_OVERHEAD_BYTES,
  HEARTBEAT_MS,
  TICK_MS,
  type TurnOutput,
} from './Contestant.ts'

/** Compiles the Go program, whose requests and window will hold as many entries as a host's. */
export const etcdContestant = async (limits: FlowControl): Promise<Contestant> => {
  const program = resolve('build', 'etcd-network')
  await runOrThrow('go', ['-C', 'test/benchmarks/etcd', 'build', '-o', program, './network'])
  return (commandBytes) => {
    const entryBytes = ENTRY_OVERHEAD_BYTES + commandBytes
    const settings = {
      entryBytes,
      entriesPerRequest: Math.min(
        Math.ceil(limits.maxRequestBytes / entryBytes),
        defaultTuning.policy.maxEntries,
      ),
      maxBytesInFlight: limits.maxBytesInFlight,
      heartbeatTicks: HEARTBEAT_MS / TICK_MS,
      electionTicks: ELECTION_TIMEOUT_MS / TICK_MS,
    }
    const child = spawn(program, [JSON.stringify(settings)], { stdio: ['pipe', 'pipe', 'inherit'] })
    // If the program exits, `turn` reports the missing response instead of EPIPE.
    child.stdin.on('error', () => undefined)
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
    return {
      turn: async (input) => {
        child.stdin.write(`${JSON.stringify(input)}\n`)
        const line = await lines.next()
        if (line.done === true) throw new Error(`${program} exited in the middle of a trial`)
        return JSON.parse(line.value) as TurnOutput
      },
      stop: () => void child.stdin.end(),
    }
  }
}
