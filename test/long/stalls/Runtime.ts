/** Records a healthy cluster of the Node runtime. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { isRight } from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { createJournal, startNode } from '../../../src/node/Node.ts'
import type { StateMachine } from '../../../src/raft/TypedMachine.ts'

const counter: StateMachine<number, number, null> = {
  codecs: { state: io.number, command: io.number, response: io.null },
  initial: 0,
  apply: (total, n) => ({ state: total + n, response: null }),
}

/** Runs three servers that write, read, idle and then stop one after another. Returns their trace files. */
export const recordRuntime = async (firstPort: number): Promise<Record<string, string>> => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-stalls-'))
  const trace = join(directory, 'trace')
  const initialVoters = [0, 1, 2].map((k) => `s${k + 1}@127.0.0.1:${firstPort + k}`)
  const nodes = await Promise.all(
    initialVoters.map((id, k) => {
      const storage = join(directory, String(k))
      createJournal(storage, { cluster: 'counter', id, initialVoters })
      return startNode({ id, storage, machine: counter, trace })
    }),
  )
  while (!(await Promise.all(nodes.map((node) => node.propose(1)))).some(isRight))
    await setTimeout(100)
  await setTimeout(500)
  await Promise.all(nodes.map((node) => node.read()))
  await setTimeout(3000)
  for (const node of nodes) await node.stop()
  const files = readdirSync(trace)
    .filter((name) => name.endsWith('.ndjson'))
    .map((name) => [name, readFileSync(join(trace, name), 'utf8')] as const)
  rmSync(directory, { recursive: true })
  return Object.fromEntries(files)
}
