import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { produce } from 'immer'
import { store, type StoreWrite } from '../../../examples/store/Store.ts'
import { printTableHeader, printTableRow } from '../../../scripts/running/CommandLine.ts'
import { createJournal, type Json, startNode, type StateMachine } from '../../../src/node/Node.ts'
import { count } from '../../../src/report/Format.ts'
import { ignoreWarning, memoryNetwork, onLeader } from '../../node/Helpers.ts'
import { untypedMachine } from '../../node/SoleVoter.ts'

const CLIENTS = 500
const ROUNDS = 3
const ROUND_MS = 1000

const listOf = <A>(length: number, each: (k: number) => A): A[] =>
  Array.from({ length }, (_, k) => each(k))

const cpuMs = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** Returns the commands per CPU second of a sole voter with a journal, after a warm-up. */
const measure = async <S extends Json, C extends Json, R extends Json>(
  machine: StateMachine<S, C, R>,
  commandOf: (k: number) => C,
  checkCommands: boolean,
): Promise<number> => {
  const storage = mkdtempSync(join(tmpdir(), 'raft-checking-'))
  createJournal(storage, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  const transport = memoryNetwork().transport('s1')
  const settings = { id: 's1', storage, transport, trace: '', warn: ignoreWarning }
  const node = await startNode({ ...settings, machine, checkCommands })
  const run = async (): Promise<number> => {
    const startMs = cpuMs()
    let done = 0
    for (; done < 3 * CLIENTS || cpuMs() - startMs < ROUND_MS; done += CLIENTS) {
      const results = await Promise.all(listOf(CLIENTS, (k) => node.propose(commandOf(done + k))))
      if (results.some(E.isLeft)) throw new Error('a command failed')
    }
    return (1000 * done) / (cpuMs() - startMs)
  }
  try {
    await onLeader([node], node.read)
    await run()
    return await run()
  } finally {
    await node.stop()
    rmSync(storage, { recursive: true })
  }
}

type Measure = (checkCommands: boolean) => Promise<number>

const measureUpdate =
  <S>(initial: () => S, update: (state: S, k: number) => S): Measure =>
  (checkCommands) =>
    measure(
      untypedMachine(initial(), (state, k: number) => ({
        state: update(state, k),
        response: null,
      })),
      (k) => k,
      checkCommands,
    )

const MACHINES: Readonly<Record<string, Measure>> = {
  'The example store': (checkCommands) =>
    measure(store, (k): StoreWrite[] => [['set', `key${k % 5000}`, `value${k}`]], checkCommands),
  '256 buckets of 40 rows': measureUpdate(
    () => listOf(256, () => listOf(40, (k) => [`k${k}`, 0])),
    (table, k) =>
      table.with(k % 256, [...(table[k % 256] ?? []).filter(([key]) => key !== 'k1'), ['k1', k]]),
  ),
  '100 lists of 100, with immer': measureUpdate(
    () => listOf(100, () => listOf(100, () => ({ value: 0 }))),
    (table, k) =>
      produce(table, (draft) => void Object.assign(draft[k % 100]?.[7] ?? {}, { value: k })),
  ),
  'One object with 1,000 keys': measureUpdate(
    () => Object.fromEntries(listOf(1000, (k) => [`k${k}`, 0])),
    (table, k) => ({ ...table, [`k${k % 1000}`]: k }),
  ),
}

/** V8 optimizes `apply` for the objects that it has seen, so a checked run would slow a later unchecked one. */
const measureInProcess = (name: string, checkCommands: boolean): number =>
  Number(execFileSync(process.execPath, [import.meta.filename, name, String(checkCommands)]))

/** Prints the throughput of some typical machines, without and with `checkCommands`. */
export const compareChecking = (): void => {
  printTableHeader(`Commands per CPU second, ${CLIENTS} clients`, 'Not checked', 'Checked', 'Ratio')
  for (const name of Object.keys(MACHINES)) {
    const rounds = listOf(ROUNDS, () => ({
      off: measureInProcess(name, false),
      on: measureInProcess(name, true),
    }))
    const median = rounds.toSorted((a, b) => a.on / a.off - b.on / b.off)[ROUNDS >> 1]
    if (median === undefined) return
    const { off, on } = median
    printTableRow(name, count(Math.round(off)), count(Math.round(on)), (on / off).toFixed(2))
  }
}

if (import.meta.main) {
  const [name = '', checkCommands] = process.argv.slice(2)
  process.stdout.write(String(await MACHINES[name]?.(checkCommands === 'true')))
}
