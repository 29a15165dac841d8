import { produce } from 'immer'
import { printTableHeader, printTableRow } from '../../../scripts/running/CommandLine.ts'
import { freeze } from '../../../src/node/machine/freeze.ts'

const rows = (length: number) => Array.from({ length }, (_, id) => ({ id }))
const rowsById = (length: number) => Object.fromEntries(rows(length).entries())

const cpuUs = (): number => {
  const { user, system } = process.cpuUsage()
  return user + system
}

/** Returns the CPU time per command in microseconds, after a warm-up. */
const measure = <S>(initial: S, apply: (state: S, id: number) => S): number => {
  let state = initial
  const run = (): number => {
    const startUs = cpuUs()
    let commands = 0
    for (; cpuUs() - startUs < 500_000; commands += 100)
      for (let id = 0; id < 100; id++) state = apply(state, id)
    return (cpuUs() - startUs) / commands
  }
  run()
  return run()
}

const compare = <S>(name: string, initial: S, apply: (state: S, id: number) => S): void => {
  const plain = measure(initial, apply)
  const frozen = measure(freeze(initial), (state, id) => freeze(apply(state, id), state))
  printTableRow(name, ...[plain, frozen, frozen / plain].map((figure) => figure.toFixed(1)))
}

/** Prints the cost of changing one of 10,000 rows, without and with the runtime's freezing. */
export const compareFreezing = (): void => {
  printTableHeader('CPU µs per command, 10,000 rows', 'Not frozen', 'Frozen', 'Ratio')
  compare('Queue', rows(10_000), (queue, id) =>
    id % 2 === 0 ? [...queue, { id }] : queue.slice(1),
  )
  compare('Array with immer', rows(10_000), (list, id) =>
    produce(list, (draft) => {
      draft[id] = { id }
    }),
  )
  compare('Integer keys', rowsById(10_000), (table, id) => ({ ...table, [id]: { id } }))
  const buckets = Array.from({ length: 100 }, () => rowsById(100))
  compare('100 buckets', buckets, (table, id) => table.with(id, { ...table[id], [id]: { id } }))
}
