/** A command does not succeed if its result can differ on another server or after a restart. */
import { randomUUID } from 'node:crypto'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { onLeader } from '../Helpers.ts'
import { startSoleVoter, untypedMachine } from '../SoleVoter.ts'
import { bankOf, counted, machineOf, set, sloppy, oldLog, SIZES, type BankUpdate } from './Bank.ts'

const DEADLINE = Date.now() + 365 * 86_400_000

const DISAGREEMENTS: Record<string, readonly [BankUpdate, RegExp]> = {
  randomUUID: [() => ({ id: randomUUID() }), /state.id is a string in one, and another string in/],
  'a random key': [
    () => ({ [randomUUID()]: 1 }),
    /state\S+ is 1 in one, and undefined in the other/,
  ],
  'Date.now': [() => Math.floor(Date.now() / 1000), /state is \d+ in one, and \d+ in the other/],
  'new Date': [() => [new Date().toISOString()], /state\[0\] is a string in one/],
  'a Date': [() => [new Date()], /state\[0\] is an instance of Date in one/],
  'Date()': [() => Date(), /state is a string in one, and another string/],
  'a deadline': [() => Date.now() < DEADLINE, /state is true in one, and false in/],
  'Temporal.Now.instant': [
    () => Math.floor(Temporal.Now.instant().epochMilliseconds / 1000),
    /state is \d+ in one/,
  ],
  'the date from Temporal.Now': [() => Temporal.Now.plainDateISO('UTC').year, /state is \d+ in/],
  'the time from Temporal.Now': [() => Temporal.Now.plainTimeISO().hour, /state is \d+ in/],
  'both from Temporal.Now': [() => Temporal.Now.plainDateTimeISO().year, /state is \d+ in/],
  'a write that an inherited member blocks': [
    sloppy('const scope = Object.create(bank.account); scope.balance = 1; return scope.balance'),
    /state is 0 in one, and 1 in/,
  ],
  'the order of keys': [
    counted((calls) => (calls % 2 ? { a: 1, b: 1 } : { b: 1, a: 1 })),
    /state has its keys in another order/,
  ],
  'an alternating value': [counted((calls) => calls % 2), /state is 0 in one, and 1 in/],
  'its first call': [counted((calls) => calls === 0), /state is true in one, and false in/],
  'an exception': [
    counted((calls) => calls === 0 || JSON.parse('')),
    /only one of them threw ".*JSON/,
  ],
}

for (const [name, [update, pattern]] of Object.entries(DISAGREEMENTS))
  test(`a command does not succeed if its state depends on ${name}`, async (t) => {
    const { propose, stopped } = await startSoleVoter(t, machineOf(update), oldLog())
    t.like(await propose(1), { left: { _tag: 'OutcomeUnknown' } })
    const { message } = await t.throwsAsync(stopped, { message: pattern })
    t.regex(message, /^apply failed at entry 1002: two calls .* disagree: .* in the command\./)
  })

const [EMPTY, DEFAULT_ROW] = [[], { balance: 0 }]
type Table = Record<string, unknown>

/** The first command prepares the mistake in the second, which a restart or a snapshot between them would reveal. */
const SEQUENCES: Record<string, readonly [Table, (table: Table) => Table, RegExp]> = {
  'a lease': [
    { until: DEADLINE, owner: 'a' },
    (table) => (Date.now() < Number(table['until']) ? table : { ...table, owner: 'b' }),
    /state.owner is a string in one, and another string/,
  ],
  'a dictionary without a prototype': [
    { byName: Object.groupBy(['ann'], String) },
    (table) => ({ ...table, isFree: !('constructor' in (table['byName'] as object)) }),
    /state.isFree is true in one, and false .* Object.hasOwn/,
  ],
  'the identity of a constant': [
    { queue: EMPTY },
    (table) => ({ ...table, isIdle: table['queue'] === EMPTY }),
    /state.isIdle is true in one, and false .* by identity/,
  ],
  'the identity of a shared row': [
    { first: DEFAULT_ROW, all: [DEFAULT_ROW] },
    (table) => ({ ...table, position: (table['all'] as unknown[]).indexOf(table['first']) }),
    /state.position is 0 in one, and -1/,
  ],
  'a write to a constant in the state': [
    { ann: DEFAULT_ROW },
    (table) => set({ ...table }, 'ann.balance', 100),
    /state.ann.balance was modified/,
  ],
}

for (const [name, [added, update, message]] of Object.entries(SEQUENCES))
  test(`a command does not succeed if it depends on ${name}, even from the same turn`, async (t) => {
    for (const rows of SIZES) {
      const machine = untypedMachine<Table>(bankOf(rows), (table, isSecond: boolean) => ({
        state: isSecond ? update(table) : { ...table, ...added },
        response: 'ok',
      }))
      const { propose, stopped } = await startSoleVoter(t, machine, oldLog())
      const [, second] = await Promise.all([propose(false), propose(true)])
      t.like(second, { left: { _tag: 'OutcomeUnknown' } })
      t.regex((await t.throwsAsync(stopped, { message })).message, /^apply failed at entry 1003:/)
    }
  })

test('if only a response differs, its command and the retries fail, and no server stops', async (t) => {
  const stored: unknown[] = []
  const machine = untypedMachine(0, (count, isFaulty: boolean) => ({
    state: count + 1,
    response: { at: isFaulty ? Date.now() : 0 },
  }))
  const assertNamed = (result: unknown): void => {
    t.like(result, { left: { _tag: 'ResponseNotSaved' } })
    t.regex(JSON.stringify(result), /"message":"two calls .* disagree: response.at is \d+ in one/)
  }
  const first = await startSoleVoter(t, machine, stored)
  const session = { clientId: await onLeader([first], first.openSession), sequenceNum: 1 }
  const [before, faulty, after] = await Promise.all(
    [false, true, false].map((c) => first.propose(c)),
  )
  assertNamed(faulty)
  t.deepEqual([before, after], [E.right({ at: 0 }), E.right({ at: 0 })])
  t.regex(first.warnings[0] ?? '', /^at entry 4, two calls/)
  for (let k = 0; k < 3; k++) assertNamed(await first.propose(true, session))
  await first.stop()
  const second = await startSoleVoter(t, machine, stored)
  assertNamed(await second.propose(true, session))
  t.deepEqual(await second.propose(false, { ...session, sequenceNum: 2 }), E.right({ at: 0 }))
  t.is(await second.read(), 5)
})
