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

const machineOf = <S>(initial: S, update: (state: S, k: number) => S) =>
  untypedMachine(initial, (state, k: number) => ({ state: update(state, k), response: null }))

/** Returns the commands per second of a sole voter with a journal, after a warm-up. */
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
    const startMs = performance.now()
    let done = 0
    for (; done < 3 * CLIENTS || performance.now() - startMs < ROUND_MS; done += CLIENTS) {
      const results = await Promise.all(listOf(CLIENTS, (k) => node.propose(commandOf(done + k))))
      if (results.some(E.isLeft)) throw new Error('a command failed')
    }
    return (1000 * done) / (performance.now() - startMs)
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

const compare = async <S extends Json, C extends Json, R extends Json>(
  name: string,
  machine: StateMachine<S, C, R>,
  commandOf: (k: number) => C,
): Promise<void> => {
  const rounds = []
  for (let k = 0; k < ROUNDS; k++) {
    const off = await measure(machine, commandOf, false)
    const on = await measure(machine, commandOf, true)
    rounds.push({ off, on, ratio: on / off })
  }
  const median = rounds.toSorted((a, b) => a.ratio - b.ratio)[ROUNDS >> 1]
  if (median === undefined) return
  const { off, on, ratio } = median
  printTableRow(name, count(Math.round(off)), count(Math.round(on)), ratio.toFixed(2))
}

/** Prints the throughput of some typical machines, without and with `checkCommands`. */
export const compareChecking = async (): Promise<void> => {
  printTableHeader(`Commands per second, ${CLIENTS} clients`, 'Not checked', 'Checked', 'Ratio')
  await compare('The example store', store, (k): StoreWrite[] => [
    ['set', `key${k % 5000}`, `value${k}`],
  ])
  const buckets = listOf(256, () => listOf(40, (k) => [`k${k}`, 0]))
  const replaceRow = (table: typeof buckets, k: number) =>
    table.with(k % 256, [...(table[k % 256] ?? []).filter(([key]) => key !== 'k1'), ['k1', k]])
  await compare('256 buckets of 40 rows', machineOf(buckets, replaceRow), (k) => k)
  const pages = listOf(100, () => listOf(100, () => ({ value: 0 })))
  const editRow = (table: typeof pages, k: number) =>
    produce(table, (draft) => void Object.assign(draft[k % 100]?.[7] ?? {}, { value: k }))
  await compare('100 lists of 100, with immer', machineOf(pages, editRow), (k) => k)
  const flat = Object.fromEntries(listOf(1000, (k) => [`k${k}`, 0]))
  const setKey = (table: typeof flat, k: number) => ({ ...table, [`k${k % 1000}`]: k })
  await compare('One object with 1,000 keys', machineOf(flat, setKey), (k) => k)
}
