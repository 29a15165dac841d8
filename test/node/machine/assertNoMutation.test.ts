/** The guide's unit test finds the writes that a frozen state loses without an error. */
import { createRequire } from 'node:module'
import { runInThisContext } from 'node:vm'
import test from 'ava'
import { produce } from 'immer'
import * as io from 'io-ts'
import { assertNoMutation } from '../../../examples/assertNoMutation.ts'
import { freeze } from '../../../src/node/machine/freeze.ts'
import type { StateMachine } from '../../../src/node/Node.ts'

const require = createRequire(import.meta.url)
const { set } = require('lodash') as { set: <A>(object: A, path: string, value: unknown) => A }

const bankCodec = io.type({ account: io.type({ balance: io.number }) })
type Bank = io.TypeOf<typeof bankCodec>
type Deposit = (bank: Bank) => Bank

const machineOf = (deposit: Deposit): StateMachine<Bank, boolean, null> => ({
  codecs: { state: bankCodec, command: io.boolean, response: io.null },
  initial: freeze({ account: { balance: 0 } }),
  apply: (bank, isDeposit) => ({ state: isDeposit ? deposit(bank) : bank, response: null }),
})

const COMMANDS = [false, true, false, true]

const depositInPlace: Deposit = (bank) => set(bank, 'account.balance', bank.account.balance + 1)

const depositWithImmer: Deposit = (bank) =>
  produce(bank, (draft) => {
    draft.account.balance++
  })

/** Returns the balance that a server would have after two deposits. */
const frozenBalance = ({ initial, apply }: ReturnType<typeof machineOf>): number =>
  COMMANDS.reduce((bank, command) => freeze(apply(bank, command).state), initial).account.balance

const FAULTY: Record<string, Deposit> = {
  "lodash's set on a shallow copy": (bank) => depositInPlace({ ...bank }),
  'an assignment outside strict mode': runInThisContext(
    '(bank) => { const next = { ...bank }; next.account.balance += 1; return next }',
  ) as Deposit,
  'a write to the result of an earlier command': (bank) =>
    bank.account.balance === 0 ? depositWithImmer(bank) : depositInPlace(bank),
}

const CORRECT: Record<string, Deposit> = {
  "lodash's set on a deep copy": (bank) => depositInPlace(structuredClone(bank)),
  immer: depositWithImmer,
  'a state without a prototype': ({ account }) =>
    Object.setPrototypeOf({ account: { balance: account.balance + 1 } }, null) as Bank,
}

for (const [name, deposit] of Object.entries(FAULTY))
  test(`the tutorial's unit test fails for ${name}`, (t) => {
    t.true(frozenBalance(machineOf(deposit)) < 2)
    t.throws(() => assertNoMutation(machineOf(deposit), COMMANDS), {
      code: 'ERR_ASSERTION',
      message: /balance/,
    })
  })

for (const [name, deposit] of Object.entries(CORRECT))
  test(`the tutorial's unit test passes for ${name}`, (t) => {
    t.is(frozenBalance(machineOf(deposit)), 2)
    t.notThrows(() => assertNoMutation(machineOf(deposit), COMMANDS))
  })

test("the tutorial's unit test fails for a write to a constant that is part of the state", (t) => {
  const sharingDefaults = () => {
    const defaults = { account: { balance: 0 } }
    return machineOf(({ account }) => set({ ...defaults }, 'account.balance', account.balance + 1))
  }
  t.is(frozenBalance(sharingDefaults()), 1)
  t.throws(() => assertNoMutation(sharingDefaults(), COMMANDS), { message: /balance/ })
})

test("the tutorial's unit test fails for a result without a state", (t) => {
  const machine = { initial: 0, apply: () => ({ state: undefined }) }
  t.throws(() => assertNoMutation<unknown, boolean>(machine, COMMANDS), { message: /no state/ })
})
