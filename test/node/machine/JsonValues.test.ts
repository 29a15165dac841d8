import { runInNewContext } from 'node:vm'
import test from 'ava'
import {
  copyJson,
  findDifference,
  findNonJson,
  type Members,
} from '../../../src/node/machine/JsonValues.ts'
import { runAtOnce } from '../../../src/node/machine/Steps.ts'

const mistakeIn = (state: unknown) => runAtOnce(findNonJson({ state })).found
const differenceOf = (roots: Members, other: Members) =>
  runAtOnce(findDifference(roots, other)).found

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
    t.is(mistakeIn([0, { 'a b': value }])?.split(',')[0], `state[1]["a b"]${problem}`)
  }
})

test('deep nesting is told apart from a cycle, and does not overflow the stack', (t) => {
  t.is(mistakeIn(nested(512)), undefined)
  let list: unknown = null
  for (let k = 0; k < 100_000; k++) list = { next: list }
  for (const state of [nested(513), list])
    t.regex(mistakeIn(state) ?? '', /is nested more than 512 levels deep$/)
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
    t.is(mistakeIn(state), undefined)
    const original = { state }
    const copy = copyJson(original)
    t.is(JSON.stringify(copy), JSON.stringify(original))
    t.is(differenceOf(copy, original), undefined)
  }
  t.is(differenceOf({ a: 0, b: 1 }, { b: 1, a: -0 }), undefined)
})

test('a copy of an object without a prototype inherits nothing', (t) => {
  t.false('constructor' in copyJson(Object.create(null) as object))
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

test('a prototype from a request makes no check throw', (t) => {
  for (const constructor of ['null', '{"name":{"toString":null}}']) {
    const request = JSON.parse(`{"__proto__":{"constructor":${constructor}}}`) as object
    t.regex(
      mistakeIn(Object.assign({}, request)) ?? '',
      /^state is an object with a custom prototype/,
    )
    t.deepEqual(copyJson(Object.assign([1], request)), [1])
  }
})
