import { runInNewContext } from 'node:vm'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { type Copied, copyJson, findDifference } from '../../src/node/JsonCopy.ts'

const copied = <A>(state: A, previous?: Copied<{ state: A }>) => {
  const result = copyJson({ state }, previous)
  if (E.isLeft(result)) throw new Error(result.left.message)
  return result.right
}

const differenceOf = (copy: object, other: object, successor?: object) => {
  const steps = findDifference(copy, other, successor)
  for (;;) {
    const next = steps.next()
    if (next.done === true) return next.value
  }
}

const nested = (depth: number): unknown => (depth === 0 ? 0 : [nested(depth - 1)])

test('a value that JSON cannot store is named with its path', (t) => {
  const cycle: Record<string, unknown> = {}
  cycle['next'] = [cycle]
  for (const [value, problem] of [
    [new Map(), ' is an instance of Map'],
    [new Set(), ' is an instance of Set'],
    [new Date(0), ' is an instance of Date'],
    [Buffer.from('a'), ' is an instance of Buffer'],
    [NaN, ' is NaN'],
    [-Infinity, ' is -Infinity'],
    [1n, ' is a bigint'],
    [{ toJSON: () => 1 }, '.toJSON is a function'],
    [[1, undefined], '[1] is undefined'],
    [new Array(1), '[0] is undefined'],
    [Object.assign([], { alice: 1 }), ' is an array with named properties'],
    [cycle, '.next[0] is a circular reference'],
  ] as const) {
    const error = t.throws(() => copied([0, { 'a b': value }]))
    t.is(error.message.split(',')[0], `state[1]["a b"]${problem}`)
  }
})

test('deep nesting is told apart from a cycle, and does not overflow the stack', (t) => {
  t.true(E.isRight(copyJson({ state: nested(512) })))
  let list: unknown = null
  for (let k = 0; k < 100_000; k++) list = { next: list }
  for (const state of [nested(513), list])
    t.like(copyJson({ state }), { left: { isTooDeep: true } })
})

test('a copy has the JSON text of its original, and does not differ from it', (t) => {
  const shared = { a: [1] }
  for (const state of [
    { b: 1, a: undefined, 2: -0 },
    [shared, shared],
    Object.assign(Object.create(null) as object, { constructor: [1] }),
    JSON.parse('{"__proto__":{"a":1}}'),
    runInNewContext('({ a: [{}] })'),
    /(a)-b/.exec('a-b'),
    Object.defineProperty({ [Symbol('cache')]: new Map() }, 'cache', { value: new Map() }),
  ] as unknown[]) {
    const { original, copy } = copied(state)
    t.is(JSON.stringify(copy), JSON.stringify(original))
    t.is(differenceOf(copy, original), undefined)
  }
  t.is(differenceOf({ a: 0, b: 1 }, { b: 1, a: -0 }), undefined)
})

test('a difference is named with its path', (t) => {
  for (const [before, after, path, expected, actual] of [
    [[1, 2], [1, 3], 'a[1]', '2', '3'],
    [[1], [1, 2], 'a', 'an array of length 1', 'an array of length 2'],
    [{ b: 'x' }, { b: 'y' }, 'a.b', 'a string', 'another string'],
    [{ b: null }, {}, 'a.b', 'null', 'undefined'],
    [{}, { constructor: true }, 'a.constructor', 'undefined', 'true'],
    [{}, [], 'a', 'an object', 'an array of length 0'],
    [{}, new Map(), 'a', 'an object', 'an instance of Map'],
  ] as const)
    t.deepEqual(differenceOf({ a: before }, { a: after }), { path, expected, actual })
})

test('a copy reuses the unchanged parts of the previous one, even rows that have moved', (t) => {
  const rows = Array.from({ length: 200 }, (_, id) => ({ id }))
  const first = copied({ rows, other: [1] })
  const moved = [{ id: -1 }, ...rows.slice(100), ...rows.slice(1, 100)]
  const second = copied({ ...first.original.state, rows: moved }, first)
  t.deepEqual(second.copy, second.original)
  t.is(second.copy.state.other, first.copy.state.other)
  t.is(new Set([...first.copy.state.rows, ...second.copy.state.rows]).size, 201)
})

test('a copy reuses rows however many of them have moved', (t) => {
  const first = copied(Array.from({ length: 200 }, (_, id) => ({ id })))
  const second = copied(first.original.state.toReversed(), first)
  t.deepEqual(second.copy, second.original)
  t.is(new Set([...first.copy.state, ...second.copy.state]).size, 200)
})

test('a modification is found before the next copy, or else remains visible in it', (t) => {
  type Row = { readonly tags: number[] }
  const edits: readonly ((a: Row, b: Row, c: Row) => readonly Row[])[] = [
    (a, b, c) => [a, b, c],
    (a, b, c) => [a, { ...b }, c],
    (a, b, c) => [a, { tags: [...b.tags] }, c],
    (_a, b, c) => [b, c],
    (a, b, c) => [c, { ...b }, a],
  ]
  for (const edit of edits) {
    const [a, b, c] = [{ tags: [1] }, { tags: [2] }, { tags: [3] }]
    const first = copied<readonly Row[]>([a, b, c])
    b.tags.pop()
    const second = copied(edit(a, b, c), first)
    const before = differenceOf(first.copy, first.original, second.original)
    t.truthy(before ?? differenceOf(second.copy, second.original), String(edit))
  }
})
