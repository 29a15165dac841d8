/** JSON changes neither a command nor a state in silence. */
import { runInNewContext } from 'node:vm'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { produce } from 'immer'
import * as io from 'io-ts'
import { asStored, freeze } from '../../../src/node/machine/freeze.ts'
import type { Json } from '../../../src/node/Node.ts'
import { piecesOf } from '../../../src/node/storage/Pieces.ts'
import { eventually } from '../Helpers.ts'
import { startSoleVoter, untypedMachine } from '../SoleVoter.ts'

const echo = untypedMachine<unknown>(null, (_, command) => ({ state: command, response: command }))

test('a command is Invalid if JSON would lose a part of it', async (t) => {
  const { propose, read } = await startSoleVoter(t, echo)
  for (const [value, problem] of [
    [NaN, ' is NaN'],
    [Infinity, ' is Infinity'],
    [[-Infinity], '[0] is -Infinity'],
    [new Map([['a', 1]]), ' is an instance of Map'],
    [new Set([1]), ' is an instance of Set'],
    [runInNewContext('new Set([1])'), ' is an instance of Set'],
    [new Error('a'), ' is an instance of Error'],
    [new Date(NaN), ' is an instance of Date'],
    [
      runInNewContext('new (class Money { #n = 1; get n() { return this.#n } })()'),
      ' is an instance of Money',
    ],
    [Object.create({ a: 1 }), ' is an instance of Object'],
    [[undefined], '[0] is undefined'],
    [() => 1, ' is a function'],
    [{ toJSON: () => NaN }, ' is NaN'],
    [runInNewContext('new (class { limit = NaN })()'), '.limit is NaN'],
  ] as [Json, string][]) {
    const result = await propose({ value })
    t.like(result, { left: { _tag: 'Invalid' } })
    t.true(JSON.stringify(result).includes(`command.value${problem}, which JSON cannot`), problem)
  }
  t.is(await read(), null)
})

test('a command is accepted if JSON keeps all of its data', async (t) => {
  const { propose } = await startSoleVoter(t, echo)
  for (const [command, received] of [
    [{ a: 1, b: undefined }, { a: 1 }],
    [{ at: new Date(0) }, { at: '1970-01-01T00:00:00.000Z' }],
    [runInNewContext('new (class { a = 1 })()'), { a: 1 }],
    [runInNewContext('({ a: [{}] })'), { a: [{}] }],
  ] as [Json, Json][])
    t.deepEqual(await propose(command), E.right(received))
})

type Table = Record<string, unknown>

const UPDATES: Record<string, (table: Table) => Table> = {
  'a spread': (table) => ({ ...table, a: undefined, b: [{ c: undefined, d: -0 }] }),
  immer: (table) =>
    produce(
      table,
      (draft) => void Object.assign(draft, { a: undefined, b: [{ c: undefined, d: -0 }] }),
    ),
}

for (const [name, update] of Object.entries(UPDATES))
  test(`a state that gets undefined and -0 from ${name} is the same after a checkpoint`, async (t) => {
    const stored: unknown[] = []
    const machine = untypedMachine<Table>({ first: undefined, a: 1 }, (table, command: string) => ({
      state: command === 'clear' ? update(table) : table,
      response: Object.keys(table),
    }))
    const before = await startSoleVoter(t, machine, stored, { snapshotEvery: 1 })
    t.deepEqual(await before.propose('clear'), E.right(['a']))
    t.deepEqual(await before.propose('keys'), E.right(['b']))
    t.deepEqual(await before.read(), { b: [{ d: 0 }] })
    await eventually(() => !JSON.stringify(stored).includes('clear'))
    await before.stop()
    t.deepEqual(await (await startSoleVoter(t, machine, stored)).read(), { b: [{ d: 0 }] })
  })

const throughJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

test('a state is reduced to JSON wherever its losses are', (t) => {
  const nested = (depth: number): object =>
    depth === 0 ? { a: undefined } : { next: nested(depth - 1) }
  const large = { rows: Array.from({ length: 5000 }, () => 0), last: { a: undefined } }
  const deepAndLarge = [large.rows.slice(), nested(100)].flat()
  let old = freeze<unknown>({})
  // A constant of the application can return to the state after it has been reduced.
  for (const part of [-0, nested(200), large, [large], deepAndLarge, [deepAndLarge]])
    for (const state of [part, { part }]) {
      old = asStored(freeze(state, old))
      t.deepEqual(old, throughJson(state))
    }
})

test('a loss that an earlier state kept is removed from a later one', (t) => {
  const old = freeze({ rows: [{ a: undefined }] })
  t.deepEqual<unknown, unknown>(asStored(freeze({ ...old, b: 1 }, old)), { rows: [{}], b: 1 })
})

test('reducing a state keeps its shared parts, and the parts that JSON cannot store', (t) => {
  const [row, other] = [{ a: undefined }, { b: 1 }]
  const cycle: Table = { a: undefined }
  cycle['self'] = cycle
  const named = Object.assign([{ a: undefined }], { owner: 'a' })
  const dictionary = Object.assign(Object.create(null) as object, { a: undefined })
  const stored = asStored(freeze({ one: row, two: [row], other, cycle, named, dictionary }))
  t.true(stored.one === stored.two[0] && Object.isFrozen(stored.one))
  t.true(stored.other === other && stored.named === named && stored.cycle['self'] === cycle)
  t.false('constructor' in stored.dictionary)
})

test("a checkpoint divides another realm's large object like one of this realm", (t) => {
  const code = 'Object.fromEntries([1, 2, 3].map((k) => [k, "x".repeat(1 << 20)]))'
  const foreign: unknown = runInNewContext(code)
  const sizesOf = (value: unknown) => Array.from(piecesOf([value]), ({ size }) => size)
  t.deepEqual(sizesOf(foreign), sizesOf(throughJson(foreign)))
  t.is(sizesOf(foreign).length, 4)
})

test('a codec that needs an undefined property fails the checkpoint, with advice', async (t) => {
  const untyped = untypedMachine({ email: '' }, () => ({
    state: { email: undefined },
    response: null,
  }))
  const state: unknown = io.type({ email: io.union([io.string, io.undefined]) })
  const machine = { ...untyped, codecs: { ...untyped.codecs, state: state as io.Type<Json> } }
  const { propose, warnings } = await startSoleVoter(t, machine, [], { snapshotEvery: 2 })
  await propose(1)
  t.regex(
    await eventually(() => warnings.find((each) => each.includes('codecs'))),
    /so use t.partial/,
  )
})
