/** A command does not succeed if its write is lost, and every correct command does. */
import { deserialize, serialize } from 'node:v8'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { produce } from 'immer'
import { checkedApply, finishTurn } from '../../../src/node/machine/CommandCheck.ts'
import { withProtectedMachine } from '../../../src/node/machine/MachineCheck.ts'
import { type Json, startNode } from '../../../src/node/Node.ts'
import type { EncodedMachine } from '../../../src/raft/EncodedMachine.ts'
import { defaultConfig, hostSettingsOf } from '../../../src/sim/Config.ts'
import { eventually, ignoreWarning, memoryNetwork, memoryStorage, onLeader } from '../Helpers.ts'
import { startSoleVoter, untypedMachine } from '../SoleVoter.ts'
import {
  type Bank,
  bankOf,
  cloneDeep,
  counted,
  machineOf,
  oldLog,
  set,
  SIZES,
  sloppy,
  type BankUpdate,
} from './Bank.ts'

const deposit = (bank: Bank): Bank => set({ ...bank }, 'account.balance', 1)

const { freeze, isFrozen } = Object

const BALANCE = 'state.account.balance'

const LOST_WRITES: Record<string, readonly [BankUpdate, string]> = {
  "lodash's set": [deposit, BALANCE],
  'an assignment outside strict mode': [sloppy('bank.account.balance++'), BALANCE],
  'a new key': [sloppy('bank.owner = "a"'), 'state.owner'],
  'a deletion': [sloppy('delete bank.rows[3].id'), 'state.rows[3].id'],
  'a caught exception': [sloppy('try { bank.rows.push({}) } catch {}'), 'state.rows[20]'],
  'Reflect.defineProperty': [
    sloppy('Reflect.defineProperty(bank.account, "balance", { value: 1 })'),
    BALANCE,
  ],
  'a new prototype': [sloppy('Reflect.setPrototypeOf(bank, null)'), 'state.__proto__'],
  'a write to a row from a loop': [
    sloppy('for (const row of bank.rows) row.id = 0'),
    'state.rows[1].id',
  ],
  "a write to a callback's array": [
    sloppy('bank.rows.forEach((_, k, rows) => { rows[k] = 0 })'),
    'state.rows[0]',
  ],
  'a write through a descriptor': [
    sloppy('Object.getOwnPropertyDescriptor(bank, "account").value.balance = 1'),
    BALANCE,
  ],
  'a write after Object.freeze': [sloppy('Object.freeze(bank).account.balance = 1'), BALANCE],
  'a write after a saved Object.freeze': [
    (bank) => deposit({ ...bank, account: freeze(bank.account) }),
    BALANCE,
  ],
  'a write after structuredClone': [
    (bank) => deposit({ ...bank, rows: structuredClone(bank.rows) }),
    BALANCE,
  ],
  'a write after v8.serialize': [(bank) => serialize(bank.rows).length && deposit(bank), BALANCE],
  'a write after v8.serialize in a try block': [
    (bank) =>
      E.getOrElseW(() => 'failed')(
        E.tryCatch(
          () => deposit({ ...bank, rows: deserialize(serialize(bank.rows)) as Bank['rows'] }),
          E.toError,
        ),
      ),
    BALANCE,
  ],
  'a named property of an array': [sloppy('bank.rows.total = 1'), 'state.rows.total'],
  'a write after immer': [
    (bank) => deposit(produce(bank, (draft) => void draft.rows.push({ id: 0 }))),
    BALANCE,
  ],
}

for (const [name, [update, path]] of Object.entries(LOST_WRITES))
  test(`a command does not succeed if it loses ${name}`, async (t) => {
    for (const rows of SIZES) {
      const { propose, stopped } = await startSoleVoter(
        t,
        machineOf(update, bankOf(rows)),
        oldLog(),
      )
      t.like(await propose(1), { left: { _tag: 'OutcomeUnknown' } })
      const { message } = await t.throwsAsync(stopped)
      const expected = path.replace('[20]', `[${rows}]`)
      t.is(message.split(' in place.')[0], `apply failed at entry 1002: ${expected} was modified`)
    }
  })

test('in a large state, a correct command is checked without a look at the other parts, and a lost write is found', async (t) => {
  let reads = 0
  const initial = bankOf(60_000)
  Object.defineProperty(initial.rows[0], 'id', { get: () => ++reads && 0, enumerable: true })
  const machine = untypedMachine(initial, (bank, isFaulty: boolean) => ({
    state: isFaulty ? deposit(bank) : withBalance(bank, 5),
    response: 'ok',
  }))
  const { propose, stopped } = await startSoleVoter(t, machine, oldLog())
  reads = 0
  t.deepEqual(await propose(false), E.right('ok'))
  t.is(reads, 0)
  t.true(E.isLeft(await propose(true)))
  await t.throwsAsync(stopped, { message: /entry 1003: state.account.balance was modified/ })
})

test('a lost write is found after an earlier command has frozen that part with a saved function', async (t) => {
  const machine = untypedMachine(bankOf(), (bank, isFaulty: boolean) => ({
    state: isFaulty ? deposit(bank) : { ...bank, account: freeze(bank.account) },
    response: 'ok',
  }))
  const { propose, stopped } = await startSoleVoter(t, machine, oldLog())
  t.deepEqual(await propose(false), E.right('ok'))
  t.true(E.isLeft(await propose(true)))
  await t.throwsAsync(stopped, { message: /entry 1003: state.account.balance was modified/ })
})

for (const [name, last] of Object.entries<BankUpdate>({
  leaves: (bank) => bank,
  copies: (bank) => ({ ...bank, account: { ...bank.account } }),
  replaces: (bank) => ({ ...bank, account: { balance: 7 } }),
  moves: (bank) => ({ rows: bank.rows, archive: [bank.account] }),
}))
  test(`a lost write among concurrent commands is named by its entry, if a later one ${name} that part`, async (t) => {
    const updates = [increment, increment, deposit, last]
    const machine = untypedMachine(bankOf(), (bank, k: number) => ({
      state: updates[k]?.(bank),
      response: 'ok',
    }))
    const { propose, stopped } = await startSoleVoter(t, machine, oldLog())
    const results = await Promise.all(updates.map((_, k) => propose(k)))
    t.like(results[2], { left: { _tag: 'OutcomeUnknown' } })
    await t.throwsAsync(stopped, { message: /entry 1004: state.account.balance was modified/ })
  })

// A server ends its turns by the clock, so only direct calls are certain to share one.
test('a lost write is found if a later command of the same turn replaces that part', (t) => {
  const updates = [deposit, (bank: Bank) => withBalance(bank, 7)]
  const configured = hostSettingsOf(defaultConfig)
  const machine: EncodedMachine = {
    ...configured.constants.machine,
    initial: bankOf(),
    apply: (bank, k) => ({ state: updates[Number(k)]?.(bank as Bank) ?? bank, response: 'ok' }),
  }
  const constants = { ...configured.constants, machine }
  const settings = withProtectedMachine({ ...configured, constants }, () => true)
  const checker = { settings, machine, warn: ignoreWarning }
  let state = settings.constants.machine.initial
  for (const k of updates.keys())
    state = checkedApply(checker, k + 1, 0, t.fail)(state, `${k}`).state
  t.throws(() => finishTurn(checker), { message: /entry 1: state.account.balance was modified/ })
})

/** Proposes commands that take at least a millisecond each, so that the server pauses for I/O between them. */
const proposeBacklog = async (t: ExecutionContext, faulty?: number) => {
  const seen = new Set<number>()
  const machine = untypedMachine(bankOf(5000), (bank, k: number) => {
    seen.add(k)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
    return { state: k === faulty ? deposit(bank) : { ...bank }, response: 'ok' }
  })
  const { propose, stopped } = await startSoleVoter(t, machine, oldLog())
  return { seen, stopped, results: Array.from({ length: 200 }, (_, k) => propose(k)) }
}

test('no reply to a backlog passes a lost write', async (t) => {
  const faulty = 60
  const { results, stopped } = await proposeBacklog(t, faulty)
  t.true((await Promise.all(results)).slice(faulty).every(E.isLeft))
  await t.throwsAsync(stopped, { message: /entry 1062: state.account.balance was modified/ })
})

test('the first replies do not wait for the end of a long backlog', async (t) => {
  const { results, seen } = await proposeBacklog(t)
  t.deepEqual(await results[0], E.right('ok'))
  t.true(seen.size < 100)
  t.true((await Promise.all(results)).every(E.isRight))
})

test('a write to a cached part is found in the first entries', async (t) => {
  let cached: Bank['account'] | undefined
  const update: BankUpdate = (bank) => set((cached ??= bank.account), 'balance', 1)
  const { propose, stopped } = await startSoleVoter(t, machineOf(update))
  t.true(E.isLeft(await propose(1)))
  await t.throwsAsync(stopped, { message: /entry 2: state.account.balance was modified/ })
})

test('the check reuses an index that is cached by identity, and finds a write through it', async (t) => {
  for (const rows of SIZES) {
    const indexes = new WeakMap<object, Map<number, object>>()
    let builds = 0
    const machine = untypedMachine(bankOf(rows), (bank, isFaulty: boolean) => {
      if (!indexes.has(bank.rows)) {
        builds++
        indexes.set(bank.rows, new Map(bank.rows.map((row) => [row.id, row])))
      }
      if (isFaulty) set(indexes.get(bank.rows)?.get(7), 'id', -1)
      return { state: increment(bank), response: 'ok' }
    })
    const { propose, stopped } = await startSoleVoter(t, machine, oldLog())
    for (let k = 0; k < 5; k++) await propose(false)
    t.is(builds, 2)
    t.true(E.isLeft(await propose(true)))
    await t.throwsAsync(stopped, { message: /entry 1007: state.rows\[7\].id was modified/ })
  }
})

const withBalance = (bank: Bank, balance: number): Bank => ({ ...bank, account: { balance } })
const increment = (bank: Bank): Bank => withBalance(bank, bank.account.balance + 1)
const incrementInPlace = (copy: Bank): Bank =>
  set(copy, 'account.balance', copy.account.balance + 1)

const deepFreeze = <A>(value: A): A => {
  if (typeof value === 'object' && value !== null) Object.values(value).forEach(deepFreeze)
  return Object.freeze(value)
}

const EMPTY: unknown = []

const CORRECT: Record<string, BankUpdate> = {
  immer: (bank) => produce(bank, (draft) => void draft.account.balance++),
  structuredClone: (bank) => incrementInPlace(structuredClone(bank)),
  'structuredClone of a new object': (bank) => ({
    ...incrementInPlace(structuredClone({ ...bank, rows: [...bank.rows] })),
  }),
  'v8.serialize': (bank) => incrementInPlace(deserialize(serialize(bank)) as Bank),
  "lodash's cloneDeep": (bank) => incrementInPlace(cloneDeep(bank)),
  'JSON.stringify': (bank) => incrementInPlace(JSON.parse(JSON.stringify(bank)) as Bank),
  'its own freezing': (bank) => deepFreeze(increment(bank)),
  'a saved Object.freeze': (bank) => increment(isFrozen(bank) ? bank : freeze(bank)),
  'Object.isFrozen': (bank) => (Object.isFrozen(bank.rows) ? increment(bank) : bank),
  'identity as an optimization': (bank) =>
    increment(bank.rows === EMPTY ? bank : { ...bank, rows: [...bank.rows] }),
  'the identity of a row': (bank) =>
    bank.rows.indexOf(bank.rows.filter(({ id }) => id === 7)[0] ?? { id: 0 }) === 7 &&
    increment(bank),
  'a write that changes nothing': (bank) =>
    increment(sloppy('bank.rows = bank.rows')(bank) as Bank),
  'an object that inherits from the state': (bank) => {
    const scope = Object.create(bank.account) as { balance: number; amount: number }
    scope.amount = 1
    return withBalance(bank, scope.balance + scope.amount)
  },
  'a date from the command': (bank) => new Date(0) instanceof Date && increment(bank),
}

for (const [name, update] of Object.entries(CORRECT))
  test(`a machine that uses ${name} passes the check`, async (t) => {
    for (const initial of SIZES.map(bankOf)) {
      const { propose, read } = await startSoleVoter(t, machineOf(update, initial), oldLog())
      for (let k = 0; k < 3; k++) t.deepEqual(await propose(1), E.right('ok'))
      const state = await read()
      t.deepEqual(state, withBalance(initial, 3))
      t.notThrows(() => structuredClone(state), 'the state has a view')
    }
  })

test('a correct command takes two calls, also if rows are inserted, removed or sorted', async (t) => {
  const updates: ((rows: Bank['rows']) => Bank['rows'])[] = [
    (rows) => [{ id: -1 }, { id: -2 }, ...rows],
    (rows) => rows.filter(({ id }) => id % 7 !== 3),
    (rows) => rows.toSorted((a, b) => b.id - a.id),
    (rows) => produce(rows, (draft) => void draft.splice(2, 1, { id: 0 })),
    (rows) => structuredClone(rows),
  ]
  for (const size of SIZES) {
    let calls = 0
    const machine = untypedMachine(bankOf(size), (bank, k: number) => {
      calls++
      return { state: { ...bank, rows: updates[k]?.(bank.rows) }, response: bank.rows[2] }
    })
    const { propose } = await startSoleVoter(t, machine, oldLog())
    for (const k of updates.keys()) t.true(E.isRight(await propose(k)))
    t.is(calls, 2 * updates.length)
  }
})

test('the check does not modify a Map in the state a second time', async (t) => {
  const machine = untypedMachine<{ counts?: Map<string, number> }>(
    {},
    ({ counts = new Map<string, number>() }) => ({
      state: { counts: counts.set('a', (counts.get('a') ?? 0) + 1) },
      response: null,
    }),
  )
  const { propose, read } = await startSoleVoter(t, machine)
  for (let k = 0; k < 3; k++) await propose(1)
  t.deepEqual<unknown, unknown>(await read(), { counts: new Map([['a', 3]]) })
})

test('the check restores the built-in functions, even if apply throws', async (t) => {
  const builtIns = () => [Date, Temporal.Now, structuredClone, Object.freeze, Object.isFrozen]
  const before = builtIns()
  const update = counted((calls) => calls === 0 || JSON.parse(''))
  const { propose } = await startSoleVoter(t, machineOf(update, bankOf(3000)), oldLog())
  t.true(E.isLeft(await propose(1)))
  t.true(builtIns().every((each, k) => each === before[k]))
})

test('checkCommands: false calls apply once, and any other value than a boolean is refused', async (t) => {
  const machine = machineOf(counted((calls) => calls))
  const { propose, read } = await startSoleVoter(t, machine, [], { checkCommands: false })
  for (let k = 0; k < 3; k++) await propose(1)
  t.is(await read(), 2)
  await t.throwsAsync(startSoleVoter(t, machine, [], { checkCommands: 'false' as never }), {
    message: "checkCommands is 'false'; expected true or false",
  })
})

test('a journal with a lost write opens, and recovery calls apply once', async (t) => {
  const stored: unknown[] = []
  let calls = 0
  const machine = machineOf((bank) => ++calls && deposit(bank))
  await (await startSoleVoter(t, machine, stored)).propose(1)
  calls = 0
  t.deepEqual(await (await startSoleVoter(t, machine, stored)).read(), bankOf())
  t.is(calls, 1)
})

// If other tests stalled the leader until it stepped down, this follower would never let it be elected again.
test.serial('a follower calls apply once', async (t) => {
  const { transport } = memoryNetwork()
  const calls = { s1: 0, s2: 0 }
  const start = async (id: 's1' | 's2', electionTimeoutMs: number) => {
    const node = await startNode<Json, Json, Json>({
      id,
      machine: machineOf((bank) => ++calls[id] && bank),
      storage: memoryStorage({ cluster: 'c', id, initialVoters: ['s1', 's2'] }),
      transport: transport(id),
      electionTimeoutMs,
      trace: '',
      warn: ignoreWarning,
    })
    t.teardown(node.stop)
    return node
  }
  const [leader] = await Promise.all([start('s1', 200), start('s2', 3_600_000)])
  const clientId = await onLeader([leader], leader.openSession)
  await onLeader([leader], () => leader.propose(1, { clientId, sequenceNum: 1 }))
  await eventually(() => calls.s2 > 0)
  t.is(calls.s2, 1)
  t.true(calls.s1 >= 2)
})

test('after a failover, the retry of a faulty command does not succeed, and that of a correct one does', async (t) => {
  const stored: unknown[] = []
  const machine = untypedMachine(bankOf(), (bank, command: string) => ({
    state: command === 'faulty' ? deposit(bank) : increment(bank),
    response: bank.account.balance,
  }))
  const first = await startSoleVoter(t, machine, stored)
  const open = async () => ({
    clientId: await onLeader([first], first.openSession),
    sequenceNum: 1,
  })
  const [correct, faulty] = [await open(), await open()]
  await first.propose('correct')
  await first.propose('correct', correct)
  await first.propose('correct')
  t.true(E.isLeft(await first.propose('faulty', faulty)))
  const second = await startSoleVoter(t, machine, stored)
  t.deepEqual(await second.propose('correct', correct), E.right(1))
  t.like(await second.propose('faulty', faulty), { left: { _tag: 'OutcomeUnknown' } })
  await t.throwsAsync(second.stopped, { message: /entry 7: state.account.balance was modified/ })
})
