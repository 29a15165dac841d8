/** A small state machine for the tests of the check of commands. */
import { createRequire } from 'node:module'
import { runInThisContext } from 'node:vm'
import { FIRST_ENTRIES } from '../../../src/node/machine/EntryChecks.ts'
import { untypedMachine } from '../SoleVoter.ts'

export const bankOf = (rows = 20) => ({
  account: { balance: 0 },
  rows: Array.from({ length: rows }, (_, id) => ({ id })),
})
export type Bank = ReturnType<typeof bankOf>
export type BankUpdate = (bank: Bank) => unknown

/** The numbers of rows for which a single command's trial gets a copy of the state, and a view. */
export const SIZES = [20, 3000]

export const machineOf = (update: BankUpdate, initial = bankOf()) =>
  untypedMachine(initial, (bank) => ({ state: update(bank), response: 'ok' }))

/** Returns the stored changes of a server that is past its first entries. */
export const oldLog = (): unknown[] => {
  const append = Array.from({ length: FIRST_ENTRIES }, () => ({ term: 1, value: null }))
  return [{ currentTerm: 1, log: { keep: 0, append } }]
}

export const { cloneDeep, set } = createRequire(import.meta.url)('lodash') as {
  cloneDeep: <A>(value: A) => A
  set: <A>(object: A, path: string, value: unknown) => A
}

/** Compiles statements outside strict mode, where a write to a frozen object is ignored. */
export const sloppy = (statements: string) =>
  runInThisContext(`(bank) => { ${statements}; return bank }`) as BankUpdate

export const counted = (result: (calls: number) => unknown): BankUpdate => {
  let calls = 0
  return () => result(calls++)
}
