import { runInNewContext } from 'node:vm'
import test from 'ava'
import { clearSuspicion, freeze, isSuspect } from '../../../src/node/machine/freeze.ts'

const isDeeplyFrozen = (value: unknown): boolean =>
  typeof value !== 'object' ||
  value === null ||
  (Object.isFrozen(value) && Object.values(value).every(isDeeplyFrozen))

test('new parts are frozen wherever they are, even inside a shallowly frozen object', (t) => {
  const row = () => Object.freeze({ tags: [{}] })
  const old = freeze(Array.from({ length: 100 }, row))
  for (const state of [
    [row(), ...old],
    Object.freeze([...old.slice(5), row()]),
    old.with(50, row()),
    old.toReversed().flatMap((each) => [each, row()]),
    Object.assign([], { 4_000_000_000: row() }),
    { old, constructor: row() },
    JSON.parse('{"__proto__":{"a":[]}}'),
    runInNewContext('({ a: [{}] })'),
  ] as unknown[])
    t.true(isDeeplyFrozen(freeze(state, old)))
})

test('a part is frozen when it moves out of a class instance', (t) => {
  const cause = {}
  const old = freeze(Object.assign(new Error(), { cause }))
  t.false(Object.isFrozen(cause))
  t.true(isDeeplyFrozen(freeze({ cause }, old)))
})

test('prototypes, functions and class instances stay as they are', (t) => {
  const prototypes = runInNewContext('[{}, [], ""].map((each) => each.__proto__)') as unknown[]
  const values = [...prototypes, () => 0, Buffer.from('a'), new Date(0), new Map()]
  t.deepEqual(freeze(values).filter(Object.isFrozen), [])
})

test('cycles, long lists and parts with many paths to them are frozen', (t) => {
  const cycle: unknown[] = []
  const end = { cycle }
  cycle.push(cycle, cycle, end)
  let list: object = end
  for (let k = 0; k < 20_000; k++) list = Object.freeze({ left: list, right: list })
  freeze(list)
  t.true([end, cycle].every(Object.isFrozen))
})

test('rows that move within their table are not visited again, and a table that keeps moving only once', (t) => {
  let visits = 0
  const row = () => ({
    get id() {
      return visits++
    },
  })
  const rows = Array.from({ length: 200 }, row)
  const old = freeze({ rows })
  freeze({ rows: [{}, ...rows.slice(100), ...rows.slice(10, 100)] }, old)
  t.is(visits, 200)
  freeze({ trash: rows }, freeze({ archive: [rows] }, old))
  t.is(visits, 400)
})

test('a value that is not JSON makes later states suspect until one is cleared', (t) => {
  for (const value of [NaN, undefined, new Map(), { a: Infinity }, { a: Object }, 1n]) {
    const rows = [...Array<number>(5000).fill(0), value]
    const next = freeze({ rows }, freeze({ rows }))
    t.true(isSuspect(next))
    const valid = rows.slice(0, -1)
    const corrected = freeze({ valid }, next)
    clearSuspicion(corrected)
    t.false(isSuspect(freeze({ a: undefined, b: [null, '', 1, true] }, corrected)))
    t.false(isSuspect(freeze({ moved: valid }, corrected)))
    t.true(isSuspect(freeze({ rows }, corrected)))
  }
})

test('a row can move in an array that has lost its methods', (t) => {
  const row = {}
  const old: unknown = freeze(Object.setPrototypeOf([0, row], null))
  t.true(isDeeplyFrozen(freeze([row], old)))
})
